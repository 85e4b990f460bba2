// Verifies that the certificates in a file chain to its cluster's root, by the rules that members
// use (chains.ts). Dates and revocations are ignored.

import { suite } from '../../protocol/crypto/suite.ts'
import type { OperatorStatement, RotationStatement } from '../../protocol/statement.ts'
import { isStrictKey } from '../keys.ts'
import type { Fields } from '../strict-yaml.ts'
import { type ChainStatement, Chains } from './chains.ts'

/** The chain from the root to an operator, as a file gives it. */
export interface CertificateChain {
  readonly clusterId: Uint8Array
  readonly rotations: readonly RotationStatement[]
  readonly operator: OperatorStatement
}

/** Verifies `cluster`, `rotations`, `operator` and then `more`. Throws at the first bad field. */
export function verifyChain(
  fields: Fields,
  { clusterId, rotations, operator }: CertificateChain,
  more: Readonly<Record<string, ChainStatement>> = {},
): void {
  if (!isStrictKey(clusterId)) throw fields.fail('cluster', 'cluster is not a valid cluster key')
  const chains = new Chains({ clusterId, suite, isKey: isStrictKey })
  const check = (name: string, statement: ChainStatement) => {
    const verdict = chains.add(statement)
    if (verdict.kind === 'new') return
    const reason =
      verdict.kind === 'missing' ? 'a statement that it depends on is missing' : verdict.reason
    throw fields.fail(name, `${name} does not lead to the cluster: ${reason}`)
  }
  for (const rotation of rotations) check('rotations', rotation)
  check('operator', operator)
  for (const [name, statement] of Object.entries(more)) check(name, statement)
}
