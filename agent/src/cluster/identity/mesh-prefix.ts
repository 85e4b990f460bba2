// The IPv4 network of a cluster's overlay, 10.A.0.0/16: from the cluster id unless its operator has
// said another. Not here: which address of it a node claims.
import { suite } from '../protocol/crypto/suite.ts'

/** What k3s takes for pods and services unless set otherwise. */
const TAKEN: readonly number[] = [42, 43]

/** The A of 10.A.0.0/16; undefined for any other text. */
export function parsePrefix(text: string): number | undefined {
  const [, digits] = /^10\.(0|[1-9][0-9]{0,2})\.0\.0\/16$/.exec(text) ?? []
  const second = Number(digits)
  return digits !== undefined && isPrefix(second) ? second : undefined
}

function isPrefix(second: number): boolean {
  return Number.isInteger(second) && second >= 0 && second <= 255 && !TAKEN.includes(second)
}

export function prefixText(second: number): string {
  return `10.${second}.0.0/16`
}

/** Clear of what homes, clouds, VPNs and container runtimes take by default. */
const FIRST_CHOICE = 100
const CHOICES = 128

/** From the cluster id, or the next that is not in use; where all are, the id's own. */
export function prefixOf(clusterId: Uint8Array, inUse: ReadonlySet<number> = new Set()): number {
  const [drawn = 0] = suite.digest(Buffer.concat([Buffer.from('cluster-os/1 ipv4'), clusterId]))
  const choiceAt = (step: number): number => FIRST_CHOICE + ((drawn + step) % CHOICES)
  const choices = Array.from({ length: CHOICES }, (_, step) => choiceAt(step))
  return choices.find((second) => !inUse.has(second)) ?? choiceAt(0)
}
