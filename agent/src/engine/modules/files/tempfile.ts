// tempfile: a new empty file or folder under a name that nobody else has.
import * as z from 'zod'
import { Unknown } from '../../../shared/value/value.ts'
import { quoteWord } from '../../connection/quote.ts'
import { attributeFields } from '../common/file-attributes.ts'
import { defineModule, known } from '../common/module.ts'
import { choice, path, text } from '../common/params.ts'

export const tempfile = defineModule({
  name: 'tempfile',
  summary: 'Create a temporary file or folder.',
  params: z.object({
    state: choice(['file', 'directory']).default('file').describe('file or directory'),
    path: path().optional().describe('the parent folder, instead of TMPDIR or /tmp'),
    prefix: text().default('ansible.').describe('how the name begins'),
    suffix: text().default('').describe('how the name ends'),
  }),
  effect: 'runs',
  returns: {
    path: 'the path that was created',
    state: 'file or directory',
    mode: 'its permission bits',
  },
  examples: `- tempfile:
    state: directory
    suffix: .build
  register: work
- unarchive:
    src: tool.tar.gz
    dest: "{{ work.path }}"`,
  probe: async (params, { host }) => {
    if (`${params.prefix}${params.suffix}`.includes('/')) {
      return { failure: 'prefix and suffix must not contain a slash' }
    }
    if (params.path !== undefined) {
      const folder = known(await host.stat(params.path, { follow: true }))
      if (folder?.type !== 'directory') return { failure: `there is no folder ${params.path}` }
    }
    const folder = params.path === undefined ? '"${TMPDIR:-/tmp}"' : quoteWord(params.path)
    const words = [
      params.state === 'directory' ? '-d ' : '',
      `-p ${folder} `,
      params.suffix === '' ? '' : `--suffix=${quoteWord(params.suffix)} `,
      `-- ${quoteWord(`${params.prefix}XXXXXXXX`)}`,
    ].join('')
    const later = new Unknown('named when it is made', host.name)
    return {
      changes: [
        { summary: `make a temporary ${params.state}`, script: `mktemp ${words}`, effects: [] },
      ],
      result: host.isOverlay ? { path: later, state: params.state } : { state: params.state },
      finish: async ([ran]) => {
        const made = ran?.stdout.toString('utf8').replace(/\n$/, '') ?? ''
        const state = known(await host.stat(made))
        return { result: { path: made, ...(state === null ? {} : attributeFields(state)) } }
      },
    }
  },
})
