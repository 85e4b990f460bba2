// group: groups of the host.
import * as z from 'zod'
import { Unknown } from '../../../shared/value/value.ts'
import { quoteWords } from '../../connection/quote.ts'
import type { Change } from '../../host/change.ts'
import type { GroupState } from '../../host/host.ts'
import { defineModule, known } from '../common/module.ts'
import { bool, choice, int, text } from '../common/params.ts'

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
    const state = known(await host.group(name))
    const base = { name, state: params.state }
    if (params.state === 'absent') {
      if (state === null) return { result: base }
      const effects = [{ kind: 'group', name, state: null } as const]
      const script = quoteWords(['groupdel', ...(params.force ? ['-f'] : []), '--', name])
      return { changes: [{ summary: `remove the group ${name}`, script, effects }], result: base }
    }
    const result = { ...base, system: params.system }
    if (state !== null && (gid === undefined || known(state.gid) === gid)) {
      return { result: { ...result, gid: state.gid } }
    }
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
