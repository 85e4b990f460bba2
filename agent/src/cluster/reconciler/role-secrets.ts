// Stores the secrets that a role's nodes share: random values for passwords and keys. The
// coordinator sends them with each apply request, and reads them back in its next round. No other
// node receives them.

import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { makePrivateFolder, readIfThere, writeDurable } from '../../shared/sys/durable-write.ts'
import type { Calls } from '../gate/handlers.ts'
import { GateRefusal } from '../gate/stream.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { SECRET_NAME } from '../services/service-keys.ts'

export interface RoleSecret {
  /** 64 hexadecimal digits. */
  readonly value: string
  /** The digest of the revocations when the secret was made. If they change, it is rotated. */
  readonly without: string
}

export interface Secrecy {
  /** Undefined until a coordinator has sent it. */
  readonly secret?: RoleSecret
  /** Previous values. Files may still contain them, so they are redacted too. */
  readonly earlier: readonly string[]
  /** The digest of the current revocations of nodes, seeds and operators. */
  readonly without: string
}

export interface SecretSource {
  readonly by: NodeId
  /** The secret is for a dry run, and is not stored. */
  readonly isLent: boolean
}

/** The name by which `RoleSecrets` identifies a revoked key. */
export const revokedName = (kind: string, id: NodeId): string => `${kind} ${id}`

interface Kept {
  readonly secret?: RoleSecret | undefined
  readonly earlier: readonly string[]
}

const DIGEST = /^[0-9a-f]{64}$/
const MAX_EARLIER = 1000

/** Replaces the revocation digest for a named secret with `rotate: never`. */
export const NEVER_ROTATED = '0'.repeat(64)

/** The storage key of a named secret. It is unambiguous, as role names have no dot. */
export const secretKey = (role: string, name: string): string => `${role}.${name}`

/** Undefined unless the input is a valid mapping of names to secrets. */
export function readNamedSecrets(said: unknown = {}): [string, RoleSecret][] | undefined {
  if (typeof said !== 'object' || said === null) return undefined
  const entries = Object.entries(said).map(
    ([name, value]) => [name, readRoleSecret(value)] as const,
  )
  const isGood = entries.every(([name, secret]) => SECRET_NAME.test(name) && secret !== undefined)
  return isGood && entries.length <= 16 ? (entries as [string, RoleSecret][]) : undefined
}

/** Validates input from another node or from disk; undefined if it is malformed. */
export function readRoleSecret(said: unknown): RoleSecret | undefined {
  const { value, without } = (said ?? {}) as Record<string, unknown>
  if (typeof value !== 'string' || typeof without !== 'string') return undefined
  return DIGEST.test(value) && DIGEST.test(without) ? { value, without } : undefined
}

export class RoleSecrets {
  readonly #folder: string
  readonly #revoked: () => readonly string[]
  /** Secrets for dry runs, held in memory only. */
  readonly #lent = new Map<string, RoleSecret>()

  /** `revoked` returns the names of all revoked keys. */
  constructor(folder: string, revoked: () => readonly string[]) {
    this.#folder = folder
    this.#revoked = revoked
  }

  of(role: string): Secrecy {
    const kept = this.#kept(role)
    const lent = this.#lent.get(role)
    const { secret, earlier } = lent === undefined ? kept : followed(kept, lent)
    return { without: this.#without, earlier, ...(secret === undefined ? {} : { secret }) }
  }

  /** The secret that this node last stored. */
  held(role: string): RoleSecret | undefined {
    return this.#kept(role).secret
  }

  /**
   * Accepts a secret from the role's coordinator. Throws GateRefusal if the sender is revoked, or
   * if the secret was made under other revocations, since a revoked node may then know it.
   */
  take(role: string, secret: RoleSecret, { by, isLent }: SecretSource): void {
    const isLasting = secret.without === NEVER_ROTATED && role.includes('.')
    if (
      (secret.without !== this.#without && !isLasting) ||
      this.#revoked().includes(revokedName('node', by))
    ) {
      const message = 'its secret was made for a different set of revoked nodes'
      throw new GateRefusal({ refused: 'differs', message })
    }
    if (isLent) this.#lent.set(role, secret)
    else this.#keep(role, secret)
  }

  /** Drops the secrets of the role's dry run. */
  giveBack(role: string): void {
    for (const key of this.#lent.keys()) if (key.split('.')[0] === role) this.#lent.delete(key)
  }

  get #without(): string {
    const names = [...new Set(this.#revoked())].toSorted()
    return createHash('sha256').update(names.join()).digest('hex')
  }

  #kept(role: string): Kept {
    const text = Buffer.from(readIfThere(join(this.#folder, role)) ?? []).toString('utf8')
    try {
      const { secret, earlier } = JSON.parse(text) as Kept
      return { secret: readRoleSecret(secret), earlier }
    } catch {
      return { earlier: [] }
    }
  }

  #keep(role: string, secret: RoleSecret): void {
    const kept = this.#kept(role)
    if (JSON.stringify(kept.secret) === JSON.stringify(secret)) return
    makePrivateFolder(this.#folder)
    const bytes = Buffer.from(JSON.stringify(followed(kept, secret)))
    writeDurable(join(this.#folder, role), bytes, 0o600)
  }
}

function followed({ secret: before, earlier }: Kept, secret: RoleSecret): Kept {
  if (before === undefined || before.value === secret.value) return { secret, earlier }
  return { secret, earlier: [before.value, ...earlier].slice(0, MAX_EARLIER) }
}

/** Lets a role's coordinator read the secret that this node stores, if any. */
export function answerSecrets(calls: Calls, secrets: RoleSecrets): void {
  calls.add('secret', {
    for: 'elected',
    answer: async ({ ask: { name }, lane, token: { role } }) => {
      const isNamed = typeof name === 'string' && SECRET_NAME.test(name)
      lane.begin({ secret: secrets.held(isNamed ? secretKey(role, name) : role) })
    },
  })
}
