// ping: whether the host answers.
import * as z from 'zod'
import { defineModule } from '../common/module.ts'
import { text } from '../common/params.ts'

export const ping = defineModule({
  name: 'ping',
  summary: 'Check that the host can be reached.',
  params: z.object({ data: text().default('pong').describe('the value to return; crash fails') }),
  effect: 'reads',
  returns: { ping: 'the data' },
  examples: '- ping:',
  probe: async (params, { host }) => {
    await host.identity()
    if (params.data === 'crash') return { failure: 'boom' }
    return { result: { ping: params.data } }
  },
})
