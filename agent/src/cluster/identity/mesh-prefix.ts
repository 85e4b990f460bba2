// The mesh's IPv4 network, 10.A.0.0/16. A is derived from the cluster id unless the operator sets
// it.
import { suite } from '../protocol/crypto/suite.ts'

/** The default pod and service networks of k3s. */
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

/** The range avoids the defaults of home routers, clouds, VPNs and container runtimes. */
const FIRST_CHOICE = 100
const CHOICES = 128

/** Derives A from the cluster id, skipping values in use. If all are in use, skips none. */
export function prefixOf(clusterId: Uint8Array, inUse: ReadonlySet<number> = new Set()): number {
  const [drawn = 0] = suite.digest(Buffer.concat([Buffer.from('cluster-os/1 ipv4'), clusterId]))
  const choiceAt = (step: number): number => FIRST_CHOICE + ((drawn + step) % CHOICES)
  const choices = Array.from({ length: CHOICES }, (_, step) => choiceAt(step))
  return choices.find((second) => !inUse.has(second)) ?? choiceAt(0)
}
