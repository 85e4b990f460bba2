// The members' warnings and outages, and how old the copies of the cluster's data are. `status`,
// `doctor` and the metrics all show this.
import { firstNames } from '../../../shared/text/first-names.ts'
import { utcText } from '../../identity/dates.ts'
import { isPresent, type MemberView } from '../../node/member-view.ts'
import type { Protection, Warning } from '../../node/published.ts'
import type { OperatorBody } from '../../protocol/admission.ts'

export interface Risk extends Warning {
  /** A role, or `disk`, `keys` or `quorum`. */
  readonly source: string
}

export interface LastGood {
  readonly role: string
  /** The kind of copy, such as `snapshot` or `dump`. */
  readonly kind: string
  /** Seconds since 1970; 0 while the copy is up to date. */
  readonly atS: number
}

type Operator = Pick<OperatorBody, 'name' | 'operatorKey' | 'notBefore' | 'notAfter'>

const NOTICE_S = 30 * 86_400
/** Restricted, because these names become metric labels. */
const NAME = /^[a-z][a-z0-9_-]{0,31}$/

function reportsOf({ details }: MemberView): (Protection & { role: string })[] {
  return Object.entries(details?.cluster?.roles ?? {})
    .filter(([role]) => NAME.test(role))
    .flatMap(([role, report]) => [report, report.snapshots].map((each) => ({ ...each, role })))
}

/** A role's warning that starts with this is about the node that gives it. */
const OWN_NODE = 'NODE: '
const NAMES_SHOWN = 5

function outagesOf({ details }: MemberView): (Protection & { role: string })[] {
  return Object.entries(details?.cluster?.roles ?? {})
    .filter(([role, { state, isOutage }]) => NAME.test(role) && state === 'ok' && isOutage)
    .map(([role, { message = 'not ready' }]) => {
      const fix = `it is being retried; see: cluster-os logs ${role}`
      return { role, warnings: [{ what: OWN_NODE + message, fix }] }
    })
}

/** A warning that several nodes give is listed once. */
export function memberRisks(members: readonly MemberView[]): Risk[] {
  const present = members.filter(isPresent)
  const given = present.flatMap((member) =>
    [...outagesOf(member), ...reportsOf(member)].flatMap(({ role, warnings = [] }) =>
      warnings.map((each) => ({ ...each, role, node: member.name ?? member.hostname })),
    ),
  )
  const ofRoles = [...Map.groupBy(given, ({ role, what }) => `${role}: ${what}`).values()]
  const ofDisks = present.flatMap(({ name, hostname, details }) =>
    (details?.failingDisks ?? []).map((disk) => ({
      source: 'disk',
      what: `${name ?? hostname}: SMART reports that the disk ${disk} is failing`,
      fix: 'make a backup, take the node out with cluster-os remove, and replace the disk',
    })),
  )
  return [...ofRoles.flatMap(asOne), ...ofDisks]
}

function asOne(same: readonly (Warning & { role: string; node: string })[]): Risk[] {
  return same.slice(0, 1).map(({ role, what, fix, node }) => {
    if (!what.startsWith(OWN_NODE)) return { source: role, what: `${role}: ${what}`, fix }
    const names = firstNames([...new Set(same.map((each) => each.node))], NAMES_SHOWN)
    const own = `${role}: ${names}: ${what.slice(OWN_NODE.length)}`
    return { source: role, what: own, fix: fix.replaceAll('NODE', () => node) }
  })
}

/** `status` derives these from the members itself. */
export function lowSpace(members: readonly MemberView[]): Risk[] {
  return members
    .filter((member) => isPresent(member) && member.health.includes('short of disk'))
    .map(({ name, hostname }) => ({
      source: 'disk',
      what: `${name ?? hostname}: the disk is full, or nearly`,
      fix: 'free space in /var there',
    }))
}

/** Where nodes disagree, the newest counts. */
export function lastGoodOf(members: readonly MemberView[]): LastGood[] {
  const all = members
    .filter(isPresent)
    .flatMap(reportsOf)
    .flatMap(({ role, lastGood = {} }) =>
      Object.entries(lastGood).map(([kind, atS]) => ({ role, kind, atS })),
    )
    .filter(({ kind, atS }) => NAME.test(kind) && atS >= 0 && atS < 2 ** 36)
    .toSorted((a, b) => (a.atS || 2 ** 36) - (b.atS || 2 ** 36))
  return [...new Map(all.map((each) => [`${each.role} ${each.kind}`, each])).values()]
}

/** A key that was meant to be short-lived, or has expired, matters only if no other outlasts it. */
export function keyRisks(operators: readonly Operator[], nowS: number): Risk[] {
  const inOrder = operators.toSorted((a, b) => a.notAfter - b.notAfter)
  const newest = new Map(inOrder.map((each) => [each.operatorKey.join(), each]))
  return [...newest.values()].flatMap((each) => {
    const { name, notBefore, notAfter } = each
    const isInUse = notAfter >= nowS && notAfter - notBefore > 2 * NOTICE_S
    if (notAfter - nowS > NOTICE_S || !(isInUse || each === inOrder.at(-1))) return []
    const ends = notAfter < nowS ? 'expired' : 'expires'
    return {
      source: 'keys',
      what: `the key of the operator ${name} ${ends} on ${utcText(notAfter)}`,
      fix: 'on the machine that has it, and with the root key: cluster-os operator renew',
    }
  })
}
