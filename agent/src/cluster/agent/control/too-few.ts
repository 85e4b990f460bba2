// Says which machines to switch on when too few of the voters, or of a role's servers, are up.
import { isPresent, type MemberView } from '../../node/member-view.ts'
import { nameOf, type RolesView } from '../../node/role-view.ts'
import type { Risk } from './protection.ts'

/** The source of these risks. They cause other problems, so they are shown first. */
export const TOO_FEW = 'quorum'

/** Undefined if at least half of `all` are up. `down`: the names of those that are not. */
function toSwitchOn(down: readonly string[], all: number): string | undefined {
  const needed = Math.ceil(all / 2) - (all - down.length)
  if (needed <= 0) return undefined
  const names = down.toSorted().join(', ')
  return needed === down.length ? names : `${needed === 1 ? 'one' : needed} of ${names}`
}

function ofVoters({ voters }: RolesView): Risk[] {
  const down = voters.filter(({ isHere }) => !isHere).map(nameOf)
  const machines = toSwitchOn(down, voters.length)
  if (machines === undefined) return []
  // A revoked node is not notified: to it, all the others appear to be down.
  const isAlone = voters.length > 2 && down.length >= voters.length - 1
  const check = isAlone ? 'if they are on, this machine is cut off or revoked; ' : ''
  return [
    {
      source: TOO_FEW,
      what: `too few machines are on: switch on ${machines}`,
      fix:
        `${down.length} of ${voters.length} voters are gone, so nobody can be elected; ${check}` +
        'if they are lost for good: cluster-os voters reset --to NODE',
    },
  ]
}

function ofServers(members: readonly MemberView[]): Risk[] {
  const reports = members.find(({ isSelf }) => isSelf)?.details?.cluster?.roles ?? {}
  return Object.entries(reports).flatMap(([role, { servers }]) => {
    const ids = servers?.founded === true ? servers.members : []
    const down = members
      .filter((each) => ids.includes(each.id) && !isPresent(each))
      .map((each) => each.name ?? nameOf(each))
    const machines = toSwitchOn(down, ids.length)
    if (machines === undefined) return []
    const fix = `${down.length} of its ${ids.length} servers are down, and they hold its data`
    return {
      source: TOO_FEW,
      what: `too few machines are on for ${role}: switch on ${machines}`,
      fix,
    }
  })
}

const machinesOf = ({ what }: Risk): string | undefined => what.split(': ')[1]

/** `members` includes those that gossip has forgotten. The same machines are named once. */
export function tooFewRisks(roles: RolesView, members: readonly MemberView[]): Risk[] {
  const all = [...ofVoters(roles), ...ofServers(members)]
  return all.filter((risk) => all.find((each) => machinesOf(each) === machinesOf(risk)) === risk)
}
