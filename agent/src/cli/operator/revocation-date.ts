// The date of a revocation. It is irreversible and members rely on its date, so the clock is
// checked before signing.

import { utcText } from '../../cluster/identity/dates.ts'
import type { Cluster } from '../../cluster/identity/files/cluster-file.ts'
import type { OperatorFolder } from '../../cluster/identity/files/operator-store.ts'
import { ClusterError } from '../../shared/errors.ts'
import { CLOCK_SLACK_S, nowS, type OperatingFlags } from '../common/operator-keys.ts'

/** The root is used some times a year; beyond this a person compares the date with a calendar. */
const MAX_ROOT_S = 30 * 86_400

/** The current time. Throws ADMISSION if the folder's statements show that the clock is wrong. */
export function revocationDate(
  by: 'operator' | 'root',
  folder: OperatorFolder,
  cluster: Cluster,
  flags: OperatingFlags,
): number {
  const now = nowS()
  if (flags.force === true) return now
  const newest = newestOf(folder, cluster)
  if (now < newest - CLOCK_SLACK_S) throw wrong(now, `a statement was signed on ${utcText(newest)}`)
  const { notAfter } = cluster.operator.body
  if (by === 'operator' && now > notAfter) {
    throw wrong(now, `the operator key expires on ${utcText(notAfter)}`)
  }
  if (by === 'root' && now > newest + MAX_ROOT_S) {
    throw wrong(now, `the newest statement in this folder is dated ${utcText(newest)}`)
  }
  return now
}

/** When the newest statement in the folder was signed. */
function newestOf(folder: OperatorFolder, { operator }: Cluster): number {
  const statements = [operator, ...folder.operators(), ...folder.seeds()]
  const made = statements.map(({ body }) => body.notBefore + CLOCK_SLACK_S)
  return Math.max(...made, ...folder.revocations().map(({ body }) => body.date))
}

function wrong(now: number, other: string): ClusterError {
  return new ClusterError('ADMISSION', `the local time is ${utcText(now)}, but ${other}`, {
    hint: 'set the clock of this machine; if the date is right, add --force',
  })
}
