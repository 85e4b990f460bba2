// dpkg_selections: holds and releases Debian packages.
import * as z from 'zod'
import { quoteWord } from '../../connection/quote.ts'
import { defineModule, known } from '../common/module.ts'
import { choice, text } from '../common/params.ts'

export const dpkgSelections = defineModule({
  name: 'dpkg_selections',
  summary: 'Set the selection of a Debian package, for instance to hold its version.',
  params: z.object({
    name: text().describe('the package'),
    selection: choice(['install', 'hold', 'deinstall', 'purge']).describe('its selection'),
  }),
  effect: 'changes',
  returns: { before: 'the selection as it was', after: 'the selection as it is now' },
  examples: `- dpkg_selections:
    name: nginx
    selection: hold`,
  probe: async ({ name, selection }, { host }) => {
    if (!/^[a-z0-9][\w+.:-]*$/i.test(name)) return { failure: `${name} is not a package name` }
    const key = `dpkg selection ${name}`
    const { stdout } = await host.ask(`LC_ALL=C dpkg --get-selections ${quoteWord(name)}`)
    const listed = /^\S+\s+(\S+)/.exec(stdout.toString('utf8'))?.[1]
    // In check mode an earlier task may have planned to install it.
    const isInstalled =
      listed === undefined && host.isOverlay && known(await host.packages()).has(name)
    const before = host.planned(key) ?? listed ?? (isInstalled ? 'install' : undefined)
    if (before === undefined) {
      return { failure: `Failed to find package '${name}' to perform selection '${selection}'.` }
    }
    const result = { before, after: selection }
    if (before === selection) return { result }
    const change = {
      summary: `select ${selection} for ${name}`,
      script: `echo ${quoteWord(`${name} ${selection}`)} | dpkg --set-selections`,
      effects: [{ kind: 'state', key, value: selection } as const],
    }
    return { changes: [change], result }
  },
})
