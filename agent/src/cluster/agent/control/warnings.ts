// Warnings for `cluster-os status`: problems that do not stop the agent.
import { join } from 'node:path'
import { fileKind } from '../../../shared/sys/files.ts'
import type { Member } from '../../gossip/state/member-table.ts'
import { isCompatible, PROTOCOL } from '../../gossip/state/version.ts'
import type { RecordBody } from '../../protocol/record.ts'
import { readRunHistory } from '../../reconciler/backoff.ts'

export interface WarningInputs {
  readonly record: RecordBody
  /** Other members are expected, but none responds. */
  readonly isCutOff: boolean
  /** The path of the seed file. */
  readonly seed: string
  /** Why an existing seed file is not used. */
  readonly seedFailure: string | undefined
  readonly figuresFailure: string | undefined
  readonly gateFailure: string | undefined
  readonly configWarning: string | undefined
  readonly versionWarnings: readonly string[]
  readonly roleWarnings: readonly string[]
}

/** Warnings for roles whose last run failed on this node. `folder` holds their run histories. */
export function failuresOf(folder: string, roles: readonly string[]): string[] {
  return roles.flatMap((role) =>
    Object.values(readRunHistory(join(folder, role)).failing).map(({ count, reason }) => {
      const times = count === 1 ? '' : `, ${count} times so far`
      const [first] = reason.split('\n')
      return `the role ${role} has failed here${times}: ${first}; see: cluster-os logs ${role}`
    }),
  )
}

/** Warnings for members that share no protocol version with this agent. */
export function versionWarnings(members: Iterable<Member>): string[] {
  return [...members].flatMap(({ id, record: { body } }) => {
    if (isCompatible(body)) return []
    const theirs = `${body.hostname ?? id} speaks ${versions(body.protocol)} of the protocol`
    return [`${theirs}, and this agent ${versions(PROTOCOL)}: install the newer package on both`]
  })
}

const versions = ({ lowest, highest }: RecordBody['protocol']): string =>
  lowest === highest ? `version ${lowest}` : `versions ${lowest} to ${highest}`

export function warningsOf(inputs: WarningInputs): string[] {
  const { record, seed, seedFailure, roleWarnings } = inputs
  const { figuresFailure, gateFailure, configWarning } = inputs
  const { addresses, status } = record
  const cutOff = 'no other member answers any more; why: cluster-os doctor'
  const isOfSeed =
    seedFailure === undefined
      ? 'could admit other machines: remove it'
      : `is not used: ${seedFailure}`
  return [
    ...(addresses.length === 0 ? ['no network address that others could use'] : []),
    ...(inputs.isCutOff ? [cutOff] : []),
    ...(status === 'conflict' ? ['this identity is in use on another machine'] : []),
    ...(fileKind(seed) === 'file' ? [`the seed ${seed} is still there, and ${isOfSeed}`] : []),
    ...(figuresFailure === undefined ? [] : [`metrics are not served: ${figuresFailure}`]),
    ...(gateFailure === undefined ? [] : [`members cannot connect over SSH: ${gateFailure}`]),
    ...(configWarning === undefined ? [] : [configWarning]),
    ...inputs.versionWarnings,
    ...roleWarnings,
  ]
}
