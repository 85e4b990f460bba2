// Installs a site's role bundles on this node. Each bundle in the desired state is fetched from
// members, verified and unpacked before any of it runs. Until then the role waits on this node
// only.
import { join } from 'node:path'
import { writeInBackground } from '../../shared/sys/background-write.ts'
import type { Clock } from '../../shared/sys/clock.ts'
import { makePrivateFolder, readIfThere } from '../../shared/sys/durable-write.ts'
import { listFolder, removeFolder } from '../../shared/sys/files.ts'
import type { Desired, DesiredRole } from '../config/document.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { type Bundle, compareVersions, readBundle, unpackBundle } from './bundle.ts'

export interface ReadyRole extends Signed {
  /** Where its files are. */
  readonly folder: string
}

/** What is known of a bundle without its files. */
type Signed = Pick<Bundle, 'role' | 'header'>

export interface RoleBundlesPort {
  readonly clock: Clock
  /** Bundles are unpacked here, each in a folder that is named by its digest. */
  readonly folder: string
  readonly log: (line: string) => void
  readonly desired: () => Desired
  /** Whether a valid operator signed the bundle for this cluster. */
  readonly isSigned: (bundle: Signed) => boolean
  readonly read: (digest: string) => Promise<Uint8Array | undefined>
  readonly fetchFrom: (from: NodeId, digest: string) => Promise<void>
  readonly others: () => readonly NodeId[]
  /** Called when a bundle becomes ready, and once after the first check of all bundles. */
  readonly onReady: () => void
}

const RETRY_MS = 5000
const ASKED_AT_ONCE = 3
const FLOORS = 'floors'

export class RoleBundles {
  readonly #port: RoleBundlesPort
  readonly #ready = new Map<string, ReadyRole>()
  /** By role, what is wrong with its bundle; each reason is logged once. */
  readonly #failures = new Map<string, string>()
  /** By role the lowest version that may still be activated: it only rises. */
  readonly #floors: Map<string, string>
  /** The contents of the floors file on disk. */
  #kept: string
  #cancel: () => void = () => undefined
  #isChecking = false
  #hasChecked = false
  /** A check was requested. One that is already running may have read an older configuration. */
  #isAsked = false
  #isClosed = false

  constructor(port: RoleBundlesPort) {
    this.#port = port
    makePrivateFolder(port.folder)
    this.#kept = Buffer.from(readIfThere(join(port.folder, FLOORS)) ?? []).toString('utf8')
    const lines = this.#kept.split('\n').filter((line) => line !== '')
    this.#floors = new Map(lines.map((line) => line.split(' ') as [string, string]))
    this.#removeOld()
  }

  /** Revalidated on each call: the signer may have been revoked, or the minimum version raised. */
  ready(role: DesiredRole): ReadyRole | undefined {
    const found = this.#ready.get(role.bundle ?? '')
    return found === undefined || this.#problemOf(role, found) !== undefined ? undefined : found
  }

  get warnings(): readonly string[] {
    return [...this.#port.desired().roles.values()].flatMap((role) => {
      const found = this.#ready.get(role.bundle ?? '')
      const reason = (found && this.#problemOf(role, found)) ?? this.#failures.get(role.name)
      return reason === undefined ? [] : [`the role ${role.name} is blocked here: ${reason}`]
    })
  }

  get floors(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.#floors)
  }

  /** Whether the first check has finished. Until then, a valid bundle may not be ready yet. */
  get hasChecked(): boolean {
    return this.#hasChecked
  }

  /** Installs any missing bundles of the desired state. Safe to call at any time. */
  look(): void {
    this.#isAsked = true
    if (this.#isChecking || this.#isClosed) return
    this.#cancel()
    void this.#look()
  }

  close(): void {
    this.#isClosed = true
    this.#cancel()
  }

  async #look(): Promise<void> {
    this.#isChecking = true
    this.#isAsked = false
    const roles = [...this.#port.desired().roles.values()]
    this.#raiseFloors(roles)
    const wanted = roles.filter(({ bundle }) => bundle !== undefined)
    for (const name of this.#failures.keys()) {
      if (!wanted.some((role) => role.name === name)) this.#failures.delete(name)
    }
    const before = this.#ready.size
    const good = await Promise.all(wanted.map((role) => this.#take(role)))
    const isFirst = !this.#hasChecked
    this.#isChecking = false
    this.#hasChecked = true
    if (this.#isClosed) return
    if (isFirst || this.#ready.size > before) this.#port.onReady()
    if (this.#isAsked) this.look()
    else if (!good.every(Boolean))
      this.#cancel = this.#port.clock.after(RETRY_MS, () => this.look())
  }

  /** Installs the role's bundle. Returns false if that must be retried. */
  async #take(role: DesiredRole): Promise<boolean> {
    const { name, bundle: digest = '' } = role
    try {
      await this.#keepFloors()
      const found = this.#ready.get(digest)
      const bundle = found ?? readBundle(await this.#bytes(digest))
      const problem = this.#problemOf(role, bundle)
      if (problem !== undefined) throw new Error(problem)
      this.#failures.delete(name)
      if ('folder' in bundle) return true
      const folder = join(this.#port.folder, digest)
      await unpackBundle(bundle, folder)
      this.#ready.set(digest, { role: bundle.role, header: bundle.header, folder })
      this.#port.log(`role: is ready name=${name} version=${bundle.role.version}`)
      return true
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error)
      if (this.#failures.get(name) !== reason) this.#port.log(`role: ${name} is blocked: ${reason}`)
      this.#failures.set(name, reason)
      return false
    }
  }

  async #bytes(digest: string): Promise<Uint8Array> {
    const { read, fetchFrom, others } = this.#port
    for (const id of [undefined, ...others().slice(0, ASKED_AT_ONCE)]) {
      // If a member is unreachable or lacks the bundle, try the next.
      if (id !== undefined) await fetchFrom(id, digest).catch(() => undefined)
      const bytes = await read(digest)
      if (bytes !== undefined) return bytes
    }
    throw new Error(`no member has its bundle ${digest.slice(0, 12)}: cluster-os bundle push`)
  }

  /** Why the role must not run from this bundle, if there is a reason. */
  #problemOf({ name }: DesiredRole, bundle: Signed): string | undefined {
    const { role } = bundle
    const floor = this.#floors.get(name)
    if (role.name !== name) return `its bundle is that of ${role.name}`
    if (!this.#port.isSigned(bundle)) return 'no operator of this cluster has signed it'
    const isBelow = floor !== undefined && compareVersions(role.version, floor) < 0
    return isBelow
      ? `its version ${role.version} is below ${floor}, the minimum version (floor)`
      : undefined
  }

  #raiseFloors(roles: readonly DesiredRole[]): void {
    for (const { name, floor } of roles) {
      const before = this.#floors.get(name)
      if (floor === undefined || compareVersions(floor, before ?? '0.0.0') <= 0) continue
      this.#floors.set(name, floor)
    }
  }

  /**
   * Persists the minimum versions before any bundle is accepted, so that they survive a restart.
   */
  async #keepFloors(): Promise<void> {
    const text = [...this.#floors].map((pair) => `${pair.join(' ')}\n`).join('')
    if (text === this.#kept) return
    await writeInBackground(join(this.#port.folder, FLOORS), Buffer.from(text), 0o600)
    this.#kept = text
  }

  /** Only at startup: later, a run may still be using the previous configuration's bundle. */
  #removeOld(): void {
    const roles = [...this.#port.desired().roles.values()]
    const isOld = (name: string): boolean => !roles.some(({ bundle }) => bundle === name)
    for (const name of listFolder(this.#port.folder)) {
      if (/^[0-9a-f]{64}$/.test(name) && isOld(name)) removeFolder(join(this.#port.folder, name))
    }
  }
}
