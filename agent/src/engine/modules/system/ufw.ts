// ufw: the state, policies and rules of the Uncomplicated Firewall. `ufw --dry-run` says whether a
// rule would change anything.
import * as z from 'zod'
import { quoteWords } from '../../connection/quote.ts'
import type { Change } from '../../host/change.ts'
import type { Host } from '../../host/host.ts'
import { defineModule } from '../common/module.ts'
import { bool, choice, int, text } from '../common/params.ts'
import { findProgram, missingProgram } from '../common/require-program.ts'
import { readTextFile } from '../common/text-file.ts'

const schema = z.object({
  state: choice(['enabled', 'disabled', 'reloaded', 'reset'])
    .optional()
    .describe('of the firewall'),
  default: choice(['allow', 'deny', 'reject']).optional().describe('the policy of a direction'),
  direction: choice(['in', 'incoming', 'out', 'outgoing', 'routed'])
    .optional()
    .describe('of the policy or rule'),
  logging: z
    .preprocess(
      (value) => (typeof value === 'boolean' ? (value ? 'on' : 'off') : value),
      z.enum(['on', 'off', 'low', 'medium', 'high', 'full']),
    )
    .meta({ type: 'str', choices: ['on', 'off', 'low', 'medium', 'high', 'full'] })
    .optional()
    .describe('how much is logged'),
  rule: choice(['allow', 'deny', 'limit', 'reject']).optional().describe('what a rule does'),
  delete: bool().default(false).describe('remove the rule'),
  insert: int().optional().describe('the position of the rule, from 1'),
  route: bool().default(false).describe('the rule is for forwarded packets'),
  log: bool().default(false).describe('log new connections that match'),
  from_ip: text().default('any').describe('the source address'),
  from_port: text().optional().describe('the source port'),
  to_ip: text().default('any').describe('the destination address'),
  to_port: text().optional().describe('the destination port, or a range as 6000:6007'),
  proto: choice(['any', 'tcp', 'udp', 'ipv6', 'esp', 'ah', 'gre', 'igmp', 'vrrp'])
    .optional()
    .describe('the protocol'),
  name: text().optional().describe('an application profile of /etc/ufw/applications.d'),
  interface: text().optional().describe('the interface; needs direction'),
  interface_in: text().optional().describe('the interface that packets arrive on'),
  interface_out: text().optional().describe('the interface that packets leave by'),
  comment: text().optional().describe('kept with the rule'),
})

type Params = z.output<typeof schema>

export const ufw = defineModule({
  name: 'ufw',
  summary: 'Enable the firewall ufw, and set its policies and rules.',
  params: schema,
  aliases: {
    policy: 'default',
    from: 'from_ip',
    src: 'from_ip',
    to: 'to_ip',
    dest: 'to_ip',
    port: 'to_port',
    protocol: 'proto',
    app: 'name',
    if: 'interface',
    if_in: 'interface_in',
    if_out: 'interface_out',
  },
  effect: 'changes',
  returns: { commands: 'the calls of ufw that change something' },
  examples: `- ufw:
    rule: allow
    port: "22"
    proto: tcp
- ufw:
    state: enabled
    policy: deny`,
  probe: async (params, { host }) => {
    if ([params.state, params.default, params.rule, params.logging].every((is) => !is)) {
      return { failure: 'one of the following is required: state, default, rule, logging' }
    }
    if (params.interface !== undefined && params.direction === undefined) {
      return { failure: 'interface needs a direction' }
    }
    if ((await findProgram(host, ['ufw', '/usr/sbin/ufw'])) === undefined)
      return missingProgram('ufw')
    const rule = await planRule(params, host)
    if (typeof rule === 'string') return { failure: rule }
    const state = await planState(params, host)
    const rest = [
      ...(await planPolicy(params, host)),
      ...rule,
      ...(await planLogging(params, host)),
    ]
    // The firewall comes up last, so that a rule of the same task can keep SSH open.
    const changes = params.state === 'reset' ? [...state, ...rest] : [...rest, ...state]
    return { changes, result: { commands: changes.map(({ summary }) => summary) } }
  },
})

function call(words: readonly string[], key: string, value: string): Change {
  const script = quoteWords(['ufw', ...words])
  return { summary: script, script, effects: [{ kind: 'state', key: `ufw ${key}`, value }] }
}

/** A setting as this run has planned it, or as a file of ufw has it. */
async function setting(host: Host, file: string, name: string): Promise<string | undefined> {
  const content = (await readTextFile(host, file)) ?? ''
  return host.planned(`ufw ${name}`) ?? new RegExp(`^${name}="?(\\w+)`, 'm').exec(content)?.[1]
}

async function planState({ state }: Params, host: Host): Promise<Change[]> {
  if (state === undefined) return []
  if (state === 'reset') return [call(['--force', 'reset'], 'state', 'disabled')]
  if (state === 'reloaded') return [call(['reload'], 'reloaded', 'yes')]
  const { stdout } = await host.ask('LC_ALL=C ufw status')
  const now =
    host.planned('ufw state') ?? (stdout.includes('Status: active') ? 'enabled' : 'disabled')
  return now === state ? [] : [call(['--force', state.slice(0, -1)], 'state', state)]
}

const TARGETS = { allow: 'ACCEPT', deny: 'DROP', reject: 'REJECT' } as const
const CHAINS = {
  in: ['incoming', 'INPUT'],
  incoming: ['incoming', 'INPUT'],
  out: ['outgoing', 'OUTPUT'],
  outgoing: ['outgoing', 'OUTPUT'],
  routed: ['routed', 'FORWARD'],
} as const

async function planPolicy(params: Params, host: Host): Promise<Change[]> {
  if (params.default === undefined) return []
  const [direction, chain] = CHAINS[params.direction ?? 'incoming']
  const [name, target] = [`DEFAULT_${chain}_POLICY`, TARGETS[params.default]]
  if ((await setting(host, '/etc/default/ufw', name)) === target) return []
  return [call(['default', params.default, direction], name, target)]
}

async function planLogging({ logging }: Params, host: Host): Promise<Change[]> {
  if (logging === undefined) return []
  const now = await setting(host, '/etc/ufw/ufw.conf', 'LOGLEVEL')
  if (now === logging || (logging === 'on' && now !== 'off')) return []
  return [call(['logging', logging], 'LOGLEVEL', logging === 'on' ? 'low' : logging)]
}

const pair = (word: string, value: string | undefined): string[] => (value ? [word, value] : [])

/** The rule in the order of ufw(8), without `route`, `delete` and `insert`. */
function ruleWords(params: Params, rule: string): string[] {
  return [
    rule,
    ...(params.direction === undefined ? [] : [params.direction.replace(/coming|going/, '')]),
    ...pair('on', params.interface),
    ...(params.interface_in ? ['in', 'on', params.interface_in] : []),
    ...(params.interface_out ? ['out', 'on', params.interface_out] : []),
    ...(params.log ? ['log'] : []),
    ...pair('from', params.from_ip),
    ...pair('port', params.from_port),
    ...pair('to', params.to_ip),
    ...pair('port', params.to_port),
    ...pair('proto', params.proto),
    ...pair('app', params.name),
    ...pair('comment', params.comment),
  ]
}

/** The change of a rule, or ufw's complaint about it. */
async function planRule(params: Params, host: Host): Promise<Change[] | string> {
  if (params.rule === undefined) return []
  const route = params.route ? ['route'] : []
  const rule = ruleWords(params, params.rule)
  const [key, wanted] = [[...route, ...rule].join(' '), params.delete ? 'absent' : 'present']
  const { stdout } = await host.ask("grep -h '^### tuple' /etc/ufw/user.rules /etc/ufw/user6.rules")
  const before = new Set(tuplesIn(stdout))
  // ufw refuses a position behind the last rule.
  const position = params.insert !== undefined && params.insert <= before.size ? params.insert : 0
  const verb = params.delete ? ['delete'] : pair('insert', position > 0 ? String(position) : '')
  const words = [...route, ...verb, ...rule]
  const planned = host.planned(`ufw ${key}`)
  if (planned !== undefined) return planned === wanted ? [] : [call(words, key, wanted)]
  // A dry run of `delete` says the same whether or not the rule is there; one that adds it does not.
  const tried = await host.ask(`LC_ALL=C ${quoteWords(['ufw', '--dry-run', ...route, ...rule])}`)
  // In check mode ufw itself may be still to come.
  if (tried.rc === 127 && host.isOverlay) return params.delete ? [] : [call(words, key, wanted)]
  if (tried.rc !== 0) return tried.stderr.toString('utf8').trim()
  const identity = (tuple: string): string =>
    params.delete ? tuple.replace(/ comment=.*/, '') : tuple
  const known = new Set([...before].map(identity))
  const isThere = tuplesIn(tried.stdout).every((tuple) => known.has(identity(tuple)))
  return isThere === params.delete ? [call(words, key, wanted)] : []
}

function tuplesIn(output: Buffer): string[] {
  return output.toString('utf8').match(/^### tuple.*/gm) ?? []
}
