// What `status` concludes from the agent's answers: the cluster's health, and what to do about each
// problem.

import type { Status } from '../../cluster/agent/control/server.ts'
import { TOO_FEW } from '../../cluster/agent/control/too-few.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import { compareReleases, neededFirst, releaseIn } from '../../cluster/node/release.ts'
import type { ServiceStatus } from '../../cluster/rollout/summary.ts'
import { DID_NOT_WAKE } from '../../cluster/sleep/sleepers.ts'
import { firstNames } from '../../shared/text/first-names.ts'

export interface Problem {
  readonly what: string
  readonly fix: string
}

export interface Health {
  readonly health: 'healthy' | 'converging' | 'degraded'
  readonly problems: readonly Problem[]
}

const NAMES_SHOWN = 5

export const memberName = ({ name, hostname, id }: MemberView): string =>
  name ?? (hostname || id.slice(0, 20))

export function healthOf(status: Status, members: readonly MemberView[]): Health {
  const { services = [], warnings, risks = [] } = status
  const tooFew = risks.filter(({ source }) => source === TOO_FEW)
  // Without enough machines a missing leader is no fault of the role.
  const isExplained = ({ failed }: ServiceStatus): boolean =>
    tooFew.length > 0 && failed.every(({ code }) => code === 'no-leader')
  const problems = [
    ...tooFew,
    ...nodeProblems(members, services),
    ...services.filter((each) => !isExplained(each)).flatMap(roleProblems),
    ...risks.filter((each) => !tooFew.includes(each)),
  ].map(({ what, fix }) => ({ what, fix }))
  problems.push(...packageProblems(members, services))
  if (problems.length > 0 || warnings.length > 0) return { health: 'degraded', problems }
  const isBusy = status.stage !== 'serve' || services.some(({ health }) => health === 'converging')
  return { health: isBusy ? 'converging' : 'healthy', problems }
}

function packageProblems(
  members: readonly MemberView[],
  services: readonly ServiceStatus[],
): Problem[] {
  const present = members.filter(isPresent)
  const releases = present.flatMap(({ details }) => releaseIn(details) ?? [])
  const newest = releases.toSorted(compareReleases).at(-1) ?? ''
  const needed = ({ details }: MemberView) => neededFirst(releaseIn(details) ?? newest, newest)
  const first = present.map(needed).find((release) => release !== undefined)
  if (first !== undefined) {
    const names = listed(present.filter((member) => needed(member) === first).map(memberName))
    return [
      {
        what: `${names}: too old for release ${newest}, so no role is applied`,
        fix: `cluster-os upgrade cluster-os_${first}.0_amd64.deb, and then: cluster-os upgrade`,
      },
    ]
  }
  if (!services.some(({ pending }) => pending.some(({ code }) => code === 'other-package')))
    return []
  const what = 'the nodes have different packages, so no role is applied'
  return [{ what, fix: 'cluster-os upgrade' }]
}

const has =
  (word: string) =>
  (member: MemberView): boolean =>
    isPresent(member) && member.health.includes(word)

const isOverslept = ({ health }: MemberView): boolean => health.includes(DID_NOT_WAKE)

function nodeProblems(
  members: readonly MemberView[],
  services: readonly ServiceStatus[],
): Problem[] {
  const full = services.flatMap(({ failed }) =>
    failed.filter(({ code }) => code === 'disk-full').map(({ node }) => node),
  )
  const isFull = (member: MemberView): boolean => full.includes(memberName(member))
  const rules: [applies: (member: MemberView) => boolean, what: string, fix: string][] = [
    [isOverslept, DID_NOT_WAKE, 'switch it on, and enable wake-on-LAN in its firmware'],
    [
      (member) => member.state === 'dead' && !isOverslept(member),
      'down',
      'switch it on, or: cluster-os remove NODE',
    ],
    [
      ({ state }) => !['alive', 'suspect', 'dead', 'left', 'asleep'].includes(state),
      'shut out',
      'cluster-os member NODE, and cluster-os doctor on that node',
    ],
    [has('in maintenance'), 'in maintenance', 'when it is done: cluster-os maintenance NODE --end'],
    [isFull, 'the disk is full', 'free space there; its roles are then retried'],
    [
      (member) => has('short of disk')(member) && !isFull(member),
      'the disk is full, or nearly',
      'free space in /var there; a node that cannot write applies no role',
    ],
    [has('short of memory'), 'short of memory', 'end the jobs or programs that use it'],
  ]
  return rules.flatMap(([applies, what, fix]) => {
    const names = members.filter(applies).map(memberName)
    const [first] = names
    if (first === undefined) return []
    return [{ what: `${listed(names)}: ${what}`, fix: fix.replace('NODE', () => first) }]
  })
}

function roleProblems({ role, health, failed }: ServiceStatus): Problem[] {
  if (health !== 'failed') return []
  const names = listed([...new Set(failed.map(({ node }) => node))])
  const what = `${role} has failed on ${names}: ${failed[0]?.reason}`
  return [
    { what, fix: `read cluster-os logs ${role}, fix the cause, then: cluster-os resume ${role}` },
  ]
}

const listed = (names: readonly string[]): string => firstNames(names, NAMES_SHOWN)
