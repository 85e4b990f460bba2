// What the machines of one role share: a random text for passwords and keys between them. Their
// coordinator tells it to each with what it has it do, and asks them for it in its next round.
// Nobody else is told. Not here: which one counts
// (cluster/reconciler/coordinator/shared-secret.ts).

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
  /**
   * Names what was revoked when it was made: where that is something else there is to be another.
   */
  readonly without: string
}

export interface Secrecy {
  /** Undefined until a coordinator has told it. */
  readonly secret?: RoleSecret
  /** Values that it had, which may stand in files still: nobody is shown them. */
  readonly earlier: readonly string[]
  /** Names what is revoked now: nodes, seeds and operators. */
  readonly without: string
}

export interface Bringing {
  readonly by: NodeId
  /** For a look, which keeps nothing. */
  readonly isLent: boolean
}

/** How `RoleSecrets` is told of what is revoked. */
export const revokedName = (kind: string, id: NodeId): string => `${kind} ${id}`

interface Kept {
  readonly secret?: RoleSecret | undefined
  readonly earlier: readonly string[]
}

const DIGEST = /^[0-9a-f]{64}$/
const EARLIER_MOST = 1000

/** In place of what was revoked, for a named secret with `rotate: never`. */
export const NEVER_ROTATED = '0'.repeat(64)

/** Where a role's named secret is kept; role names have no dot. */
export const secretKey = (role: string, name: string): string => `${role}.${name}`

/** Undefined unless all of it is names with secrets. */
export function readNamedSecrets(said: unknown = {}): [string, RoleSecret][] | undefined {
  if (typeof said !== 'object' || said === null) return undefined
  const entries = Object.entries(said).map(
    ([name, value]) => [name, readRoleSecret(value)] as const,
  )
  const isGood = entries.every(([name, secret]) => SECRET_NAME.test(name) && secret !== undefined)
  return isGood && entries.length <= 16 ? (entries as [string, RoleSecret][]) : undefined
}

/** Undefined for anything else: it comes from other nodes, and from disks. */
export function readRoleSecret(said: unknown): RoleSecret | undefined {
  const { value, without } = (said ?? {}) as Record<string, unknown>
  if (typeof value !== 'string' || typeof without !== 'string') return undefined
  return DIGEST.test(value) && DIGEST.test(without) ? { value, without } : undefined
}

export class RoleSecrets {
  readonly #folder: string
  readonly #revoked: () => readonly string[]
  /** For looks, which change nothing here. */
  readonly #lent = new Map<string, RoleSecret>()

  /** `revoked`: names of all that is. */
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

  /** What this machine was told last. */
  held(role: string): RoleSecret | undefined {
    return this.#kept(role).secret
  }

  /**
   * Of the role's coordinator. GateRefusal for one that was made while others were revoked, as who
   * is by now may know it; and for all that is brought `by` one who was.
   */
  take(role: string, secret: RoleSecret, { by, isLent }: Bringing): void {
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

  /** What was lent is not used any more. */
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
  return { secret, earlier: [before.value, ...earlier].slice(0, EARLIER_MOST) }
}

/** Tells a role's coordinator the `secret` that is kept here, if there is one. */
export function answerSecrets(calls: Calls, secrets: RoleSecrets): void {
  calls.add('secret', {
    for: 'elected',
    answer: async ({ ask: { name }, lane, token: { role } }) => {
      const isNamed = typeof name === 'string' && SECRET_NAME.test(name)
      lane.begin({ secret: secrets.held(isNamed ? secretKey(role, name) : role) })
    },
  })
}
