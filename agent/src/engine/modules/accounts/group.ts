// group: groups of the host.
import * as z from 'zod'
import { Unknown } from '../../../shared/value/value.ts'
import { quoteWords } from '../../connection/quote.ts'
import type { Change } from '../../host/change.ts'
import type { GroupState, Host } from '../../host/host.ts'
import { defineModule, known } from '../common/module.ts'
import { bool, choice, int, text } from '../common/params.ts'
import { splitLines } from '../common/split-lines.ts'
import { holderOf } from './id-holder.ts'

const schema = z.object({
  name: text().describe('name of the group'),
  state: choice(['present', 'absent']).default('present').describe('desired state of the group'),
  gid: int().optional().describe('its number'),
  system: bool().default(false).describe('create a system group'),
  non_unique: bool().default(false).describe('allow a gid that is already in use'),
  gid_min: int().optional().describe('lowest gid for a new group'),
  gid_max: int().optional().describe('highest gid for a new group'),
  force: bool().default(false).describe('remove it even if it is the primary group of an account'),
  local: bool().default(false).describe('ignored; groups are always local'),
})

export const group = defineModule({
  name: 'group',
  summary: 'Create or remove groups.',
  params: schema,
  effect: 'changes',
  returns: { name: 'the group', gid: 'its number', state: 'present or absent', system: 'as given' },
  examples: `- group:
    name: builders
    system: true`,
  probe: async (params, { host }) => {
    const { name, gid } = params
    const refused = refuse(params)
    if (refused !== undefined) return { failure: refused }
    const state = known(await host.group(name))
    const base = { name, state: params.state }
    if (params.state === 'absent') {
      if (state === null) return { result: base }
      const user = host.isOverlay && !params.force ? await primaryUser(state, host) : undefined
      if (user !== undefined) return { failure: `${name} is the primary group of ${user}` }
      const effects = [{ kind: 'group', name, state: null } as const]
      const script = quoteWords(['groupdel', ...(params.force ? ['-f'] : []), '--', name])
      return { changes: [{ summary: `remove the group ${name}`, script, effects }], result: base }
    }
    const result = { ...base, system: params.system }
    if (state !== null && (gid === undefined || known(state.gid) === gid)) {
      return { result: { ...result, gid: state.gid } }
    }
    const other = params.non_unique ? undefined : await holderOf('group', gid, host)
    if (other !== undefined) return { failure: `the group ${other} has the gid ${gid} already` }
    const change = state === null ? create(params, host.name) : renumber(params, state)
    return {
      changes: [change],
      result,
      finish: async () => {
        const after = known(await host.group(name))
        return { result: { gid: after?.gid ?? null } }
      },
    }
  },
})

type Params = z.output<typeof schema>

function refuse({ local, non_unique, gid, gid_min, gid_max }: Params): string | undefined {
  if (non_unique && gid === undefined) return 'non_unique needs a gid'
  if (local && (gid_min ?? gid_max) !== undefined) {
    return "'gid_min' and 'gid_max' can not be used with 'local'"
  }
  return undefined
}

/** An account for whose sake groupdel will refuse. */
async function primaryUser({ gid }: GroupState, host: Host): Promise<string | undefined> {
  if (gid instanceof Unknown) return undefined
  const { stdout } = await host.ask(`getent passwd | awk -F: '$4 == ${gid} { print $1 }'`)
  // The run may have planned to remove them, or to give them another group.
  const users = await Promise.all(
    splitLines(stdout.toString('utf8')).map((name) => host.user(name)),
  )
  return users.map(known).find((user) => user?.gid === gid)?.name
}

function create(params: Params, host: string): Change {
  const words = ['groupadd']
  if (params.gid !== undefined) words.push('-g', String(params.gid))
  if (params.non_unique) words.push('-o')
  if (params.system) words.push('-r')
  if (params.gid_min !== undefined) words.push('-K', `GID_MIN=${params.gid_min}`)
  if (params.gid_max !== undefined) words.push('-K', `GID_MAX=${params.gid_max}`)
  const later = new Unknown('the host numbers new groups', host)
  const state: GroupState = { name: params.name, gid: params.gid ?? later, members: [] }
  return {
    summary: `make the group ${params.name}`,
    script: quoteWords([...words, '--', params.name]),
    effects: [{ kind: 'group', name: params.name, state }],
  }
}

function renumber(params: Params, state: GroupState): Change {
  const gid = params.gid as number
  const unique = params.non_unique ? ['-o'] : []
  return {
    summary: `number the group ${params.name} ${gid}`,
    script: quoteWords(['groupmod', '-g', String(gid), ...unique, '--', params.name]),
    effects: [{ kind: 'group', name: params.name, state: { ...state, gid } }],
  }
}
