// service and systemd: units of the host.
import * as z from 'zod'
import { Unknown } from '../../../shared/value/value.ts'
import { quoteWords } from '../../connection/quote.ts'
import type { Change } from '../../host/change.ts'
import type { Host, UnitState } from '../../host/host.ts'
import {
  type Diff,
  defineModule,
  known,
  type ModuleContext,
  type Outcome,
} from '../common/module.ts'
import { bool, choice, text } from '../common/params.ts'

/** What an unmasked unit is only the machine knows. */
const NOT_KNOWN = 'not known'

const STATES = ['started', 'stopped', 'restarted', 'reloaded'] as const

const systemdSchema = z.object({
  name: text().optional().describe('the unit; .service may be left out'),
  state: choice(STATES).optional().describe('desired state of the unit'),
  enabled: bool().optional().describe('whether it starts at boot'),
  masked: bool().optional().describe('whether it cannot be started at all'),
  daemon_reload: bool().default(false).describe('have systemd read unit files first'),
  daemon_reexec: bool().default(false).describe('re-execute systemd first'),
  no_block: bool().default(false).describe('do not wait until it has started or stopped'),
  force: bool().default(false).describe('replace links when enabling'),
  scope: choice(['system', 'user', 'global'])
    .default('system')
    .describe('the systemd instance that has the unit'),
})

type Params = z.output<typeof systemdSchema>

const returns = {
  name: 'the unit',
  state: 'started or stopped',
  enabled: 'whether it starts at boot',
  status: 'the properties from systemctl show',
}

const units = {
  params: systemdSchema,
  aliases: {
    service: 'name',
    unit: 'name',
    'daemon-reload': 'daemon_reload',
    'daemon-reexec': 'daemon_reexec',
  },
  effect: 'changes',
  returns,
  probe: planUnit,
} as const

export const systemd = defineModule({
  ...units,
  name: 'systemd',
  summary: 'Start, stop, enable and mask systemd units.',
  examples: `- systemd:
    name: chrony
    state: started
    enabled: true
    daemon_reload: true`,
})

export const systemdService = defineModule({
  ...units,
  name: 'systemd_service',
  summary: 'Alias of systemd.',
  examples: `- systemd_service:
    name: chrony
    state: restarted`,
})

export const service = defineModule({
  name: 'service',
  summary: 'Start, stop and enable services.',
  params: z.object({
    name: text().optional().describe('the service; not needed for daemon_reload alone'),
    state: choice(STATES).optional().describe('desired state of the service'),
    enabled: bool().optional().describe('whether it starts at boot'),
    daemon_reload: bool().default(false).describe('have systemd read unit files first'),
    daemon_reexec: bool().default(false).describe('have systemd re-execute itself first'),
    masked: bool().optional().describe('whether it cannot be started at all'),
    no_block: bool().default(false).describe('do not wait until it has started or stopped'),
    use: choice(['auto', 'systemd']).default('auto').describe('the service manager'),
    pattern: text().optional().describe('ignored; systemd knows its processes'),
    sleep: text().optional().describe('ignored; systemd waits by itself'),
    arguments: text().optional().describe('ignored; units hold their arguments'),
    runlevel: text().optional().describe('ignored; systemd has no runlevels'),
  }),
  aliases: { args: 'arguments', 'daemon-reload': 'daemon_reload' },
  effect: 'changes',
  returns,
  examples: `- service:
    name: ssh
    state: reloaded`,
  notes: ['Supports systemd only.'],
  probe: async (params, context) => {
    return planUnit(systemdSchema.parse(params), context)
  },
})

async function planUnit(params: Params, context: ModuleContext): Promise<Outcome> {
  const { host } = context
  if (params.scope !== 'system')
    return { failure: `scope ${params.scope} is not supported; use system` }
  const system = await host.ask('[ -d /run/systemd/system ]')
  if (system.rc !== 0) return { failure: `${host.name} was not started by systemd` }
  const changes: Change[] = []
  if (params.daemon_reexec) changes.push(systemctl(['daemon-reexec']))
  if (params.daemon_reload) changes.push(RELOAD)
  const name = params.name
  if (name === undefined) {
    if (params.state !== undefined || params.enabled !== undefined || params.masked !== undefined) {
      return { failure: 'name is required with state, enabled or masked' }
    }
    if (changes.length === 0) return { failure: 'nothing to do: give state, enabled or masked' }
    // Reading unit files again is no change of the host.
    return { changes, isChanged: false, result: {} }
  }
  const before = known(await host.unit(name))
  const isMasking = params.masked === true
  if (before.load === 'not-found' && !isMasking && !(params.daemon_reload && !host.isOverlay)) {
    const hint = 'check the name, or install its package first; systemctl list-unit-files'
    return { failure: `Could not find the requested service ${name}: host`, result: { hint } }
  }
  if (before.enabled === NOT_KNOWN && params.enabled !== undefined) {
    return { isChanged: new Unknown(`${name} is unmasked by this run`, host.name) }
  }
  const isEnabled = params.enabled !== undefined && (await startsAtBoot(name, before, host))
  return planStates(params, name, before, changes, isEnabled)
}

/** `enabled-runtime` lasts only until the next boot. An `indirect` unit enables others. */
async function startsAtBoot(name: string, { enabled }: UnitState, host: Host): Promise<boolean> {
  if (enabled !== 'indirect') return /^(enabled|alias|static|generated)$/.test(enabled)
  // The lines after the first are the links that exist.
  const { stdout } = await host.ask(quoteWords(['systemctl', 'is-enabled', '--full', '--', name]))
  return stdout.toString('utf8').trim().includes('\n')
}

function planStates(
  params: Params,
  name: string,
  before: UnitState,
  first: readonly Change[],
  isEnabled: boolean,
): Outcome {
  let readings = first
  const changes: Change[] = []
  const verbs: string[] = []
  let now = before
  const act = (verb: string, after: Partial<UnitState>, flags: readonly string[] = []): void => {
    now = { ...now, ...after }
    verbs.push(verb)
    changes.push({
      ...systemctl([verb, ...flags, '--', name]),
      effects: [{ kind: 'unit', name, state: now }],
    })
  }
  const isMasked = before.load === 'masked' || before.enabled.startsWith('masked')
  if (params.masked !== undefined && params.masked !== isMasked) {
    const after = params.masked
      ? { load: 'masked', enabled: 'masked' }
      : { load: 'loaded', enabled: NOT_KNOWN }
    act(params.masked ? 'mask' : 'unmask', after)
  }
  if (params.enabled !== undefined && params.enabled !== isEnabled) {
    const flags = params.force ? ['--force'] : []
    act(
      params.enabled ? 'enable' : 'disable',
      { enabled: params.enabled ? 'enabled' : 'disabled' },
      flags,
    )
    // These make systemd reload its units anyway, and a reload is the slowest step here.
    readings = first.filter((change) => change !== RELOAD)
  }
  const block = params.no_block ? ['--no-block'] : []
  const isRunning = before.active === 'active' || before.active === 'activating'
  const started = { active: 'active', sub: 'running' }
  if (params.state === 'started' && !isRunning) act('start', started, block)
  if (params.state === 'stopped' && (isRunning || before.active === 'deactivating')) {
    act('stop', { active: 'inactive', sub: 'dead' }, block)
  }
  if (params.state === 'restarted') act('restart', started, block)
  if (params.state === 'reloaded') act(isRunning ? 'reload' : 'start', started, block)
  return {
    changes: [...readings, ...changes],
    isChanged: changes.length > 0,
    diffs: diffsOf(name, verbs),
    result: {
      name,
      ...(params.state === undefined
        ? {}
        : { state: params.state === 'stopped' ? 'stopped' : 'started' }),
      ...(params.enabled === undefined ? {} : { enabled: params.enabled }),
      status: statusFields(now),
    },
  }
}

/** What each verb of systemctl changes, in the words of a task; a restart leaves all as it was. */
const MOVES: Readonly<Record<string, readonly [before: string, after: string]>> = {
  start: ['state: stopped', 'state: started'],
  stop: ['state: started', 'state: stopped'],
  enable: ['enabled: false', 'enabled: true'],
  disable: ['enabled: true', 'enabled: false'],
  mask: ['masked: false', 'masked: true'],
  unmask: ['masked: true', 'masked: false'],
}

function diffsOf(name: string, verbs: readonly string[]): Diff[] {
  const moves = verbs.map((verb) => MOVES[verb]).filter((move) => move !== undefined)
  if (moves.length === 0) return []
  const side = (at: 0 | 1): string => moves.map((move) => `${move[at]}\n`).join('')
  return [{ before: side(0), after: side(1), beforeHeader: name, afterHeader: name }]
}

function statusFields(unit: UnitState): Record<string, unknown> {
  return {
    Id: unit.name,
    LoadState: unit.load,
    ActiveState: unit.active,
    SubState: unit.sub,
    UnitFileState: unit.enabled,
  }
}

function systemctl(words: readonly string[]): Change {
  return {
    summary: `systemctl ${words.join(' ')}`,
    script: quoteWords(['systemctl', ...words]),
    effects: [],
  }
}

const RELOAD = systemctl(['daemon-reload'])
