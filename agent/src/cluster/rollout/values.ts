// Published values: what a role's controller or `publish` program reports on each node. This runs
// the program, keeps the last good answer, and remembers the answers of nodes that are down.
import type { Clock } from '../../shared/sys/clock.ts'
import { SHA256 } from '../artifacts/store.ts'
import { MAX_VALUES_BYTES, readProtection } from '../node/parse-details.ts'
import { brief, type Protection, type RoleReport } from '../node/published.ts'
import type { KnownNode } from '../placement/directory.ts'
import { type PlacedMember, reportOf } from '../placement/placement.ts'
import { Cached } from '../placement/stored.ts'
import type { RoleSpec } from '../reconciler/assignment.ts'
import { Recheck, type Stamp } from './recheck.ts'

export type Values = Readonly<Record<string, unknown>>
/** By role, then by node id: the JSON of its values. */
type Remembered = Readonly<Record<string, Readonly<Record<string, string>>>>

export interface ValuesPort {
  readonly clock: Clock
  readonly file: string
  readonly self: string
  /** Resolves to what the program has printed, and rejects where it fails. */
  readonly run: (role: string, program: string) => Promise<string>
  readonly stamp?: Stamp
  /** The role is on its way to being ready, so its values are read often. */
  readonly isConverging: (role: string) => boolean
  readonly onChange: () => void
}

interface Reader {
  readonly program: string
  readonly recheck: Recheck
  cancel: () => void
  isRunning: boolean
  isDue: boolean
  /** The polling delay while the role converges. It grows while the values are unchanged. */
  delayMs: number
}

/** The part of an answer that other nodes do not get as values. */
interface Extras {
  readonly status?: string | undefined
  readonly background?: readonly string[]
  readonly local?: Values
  readonly names?: Values
  readonly protection?: Protection
}

const MAX_WARNINGS = 4
const CONVERGING_MS = 2000
const MAX_CONVERGING_MS = 15_000

/** Undefined for anything but a JSON object. */
export function parseValues(text: string | undefined): Values | undefined {
  if (text === undefined) return undefined
  try {
    const value: unknown = JSON.parse(text)
    const isObject = typeof value === 'object' && value !== null && !Array.isArray(value)
    return isObject ? (value as Values) : undefined
  } catch {
    return undefined
  }
}

export class PublishedValues {
  readonly #port: ValuesPort
  readonly #known: Cached<Remembered>
  readonly #readers = new Map<string, Reader>()
  readonly #extras = new Map<string, Extras>()

  constructor(port: ValuesPort) {
    this.#port = port
    this.#known = new Cached(port.file, {})
  }

  /** Runs the programs of these roles from now on, and no others. */
  watch(works: readonly RoleSpec[]): void {
    const programs = new Map(works.map(({ role, service }) => [role, service?.publish]))
    for (const [role, reader] of this.#readers) {
      if (programs.get(role) === reader.program) continue
      reader.cancel()
      this.#readers.delete(role)
      this.#extras.delete(role)
    }
    for (const work of works) {
      const { role, service: { publish: program } = {} } = work
      if (program === undefined || this.#readers.has(role)) continue
      this.#readers.set(role, {
        program,
        recheck: new Recheck(this.#port.clock, () => this.#port.stamp?.(work)),
        cancel: () => undefined,
        isRunning: false,
        isDue: false,
        delayMs: CONVERGING_MS,
      })
      this.refresh(role)
    }
  }

  refresh(role: string): void {
    const reader = this.#readers.get(role)
    if (reader === undefined) return
    reader.isDue = true
    if (!reader.isRunning) void this.#read(role, reader)
  }

  async #read(role: string, reader: Reader): Promise<void> {
    const { run, clock, isConverging, onChange } = this.#port
    reader.cancel()
    Object.assign(reader, { isRunning: true, isDue: false })
    const seen = (): string => JSON.stringify([this.report(role), this.#extras.get(role)])
    const before = seen()
    try {
      reader.recheck.begin()
      this.take(role, await run(role, reader.program))
    } catch (error) {
      reader.recheck.forget()
      this.#fail(role, error)
    }
    reader.isRunning = false
    if (this.#readers.get(role) !== reader) return
    const isNew = seen() !== before
    reader.delayMs = isNew ? CONVERGING_MS : Math.min(1.5 * reader.delayMs, MAX_CONVERGING_MS)
    const again = (): void => this.refresh(role)
    const isSettled = !reader.isDue && !isConverging(role)
    reader.cancel = isSettled
      ? reader.recheck.whenDue(again)
      : clock.after(reader.isDue ? 0 : reader.delayMs, again)
    if (isNew) onChange()
  }

  /**
   * Stores this node's new values. If they are invalid, the old ones stay and `status` says why.
   */
  take(role: string, json: string): void {
    try {
      const { text, ...extras } = checked(json)
      this.#known.set({
        ...this.#known.value,
        [role]: { ...this.#of(role), [this.#port.self]: text },
      })
      this.#extras.set(role, extras)
    } catch (error) {
      this.#fail(role, error)
    }
  }

  #fail(role: string, error: unknown): void {
    const status = brief(`publish: ${error instanceof Error ? error.message : String(error)}`)
    this.#extras.set(role, { ...this.#extras.get(role), status })
  }

  #of(role: string): Readonly<Record<string, string>> {
    return Object.hasOwn(this.#known.value, role) ? (this.#known.value[role] ?? {}) : {}
  }

  /** This node's part of the role's report. A program that fails leaves the last values. */
  report(role: string): Pick<RoleReport, 'values' | 'status' | 'nodeRoles'> & Protection {
    const values = this.#of(role)[this.#port.self]
    const shown = this.#extras.get(role)?.status
    const listed = parseValues(values)?.['node_roles']
    return {
      ...(values === undefined ? {} : { values }),
      ...this.#extras.get(role)?.protection,
      ...(shown ? { status: shown } : {}),
      ...(Array.isArray(listed) ? { nodeRoles: listed.map(String) } : {}),
    }
  }

  /** The artifacts that this node's program asks for. */
  artifacts(role: string): string[] {
    const listed = parseValues(this.#of(role)[this.#port.self])?.['artifacts']
    return Array.isArray(listed) ? listed.filter(isSha256) : []
  }

  /** Artifacts requested outside the published values. The role does not wait for them. */
  backgroundArtifacts(role: string): readonly string[] {
    return this.#extras.get(role)?.background ?? []
  }

  /** What messages call an artifact, if the role has named it. */
  artifactName(role: string, sha256: string): string | undefined {
    const name = this.#extras.get(role)?.names?.[sha256]
    return typeof name === 'string' ? name : undefined
  }

  /** The values that only controllers on this node get. */
  local(role: string): Values {
    return this.#extras.get(role)?.local ?? {}
  }

  byId(role: string): Record<string, Values> {
    const entries = Object.entries(this.#of(role)).toSorted(byKey)
    return Object.fromEntries(entries.map(([id, text]) => [id, parseValues(text) ?? {}]))
  }

  /** Takes what the members publish now; forgets departed nodes, and roles that are not named. */
  remember(roles: readonly string[], members: readonly PlacedMember[], nodes: KnownNode[]): void {
    const kept = nodes.filter(({ state }) => state === 'up' || state === 'down')
    const byId = new Map(members.map((member) => [member.id, member]))
    const all = roles.flatMap((role) => {
      const entries = kept.flatMap(({ id }) => {
        const member = id === this.#port.self ? undefined : byId.get(id)
        const text = (member && reportOf(member, role)?.values) ?? this.#of(role)[id]
        return text === undefined ? [] : [[id, text] as const]
      })
      return entries.length === 0
        ? []
        : [[role, Object.fromEntries(entries.toSorted(byKey))] as const]
    })
    this.#known.set(Object.fromEntries(all))
    for (const role of this.#extras.keys()) if (!roles.includes(role)) this.#extras.delete(role)
  }

  /** `cluster_os_published`. */
  byName(role: string, nodes: readonly KnownNode[]): Record<string, Values> {
    const known = this.#of(role)
    const entries = nodes.flatMap(({ id, name }) => {
      const values = parseValues(known[id])
      return values === undefined ? [] : [[name, values] as const]
    })
    return Object.fromEntries(entries.toSorted(byKey))
  }
}

type Entry = readonly [string, unknown]
const byKey = ([a]: Entry, [b]: Entry): number => (a < b ? -1 : 1)

const isSha256 = (value: unknown): value is string =>
  typeof value === 'string' && SHA256.test(value)

/** `status` is for people; it is stored separately, so that a line of progress starts no round. */
function checked(printed: string): Extras & { text: string } {
  const all = parseValues(printed)
  if (all === undefined) throw new Error('the program did not print one JSON object')
  const { status, background_artifacts: listed, local_values, artifact_names, ...rest } = all
  const { protection, ...values } = rest
  // A role may use that key for a value of its own.
  const keys = Object.keys(parseValues(JSON.stringify(protection)) ?? {})
  const isReport = keys.includes('warnings') || keys.includes('last_good')
  const text = JSON.stringify(isReport ? values : rest)
  if (Buffer.byteLength(text) > MAX_VALUES_BYTES) {
    throw new Error(`the program printed more than ${MAX_VALUES_BYTES} bytes`)
  }
  const background = Array.isArray(listed) ? listed.filter(isSha256) : []
  const [local = {}, names = {}] = [local_values, artifact_names].map((each) =>
    parseValues(JSON.stringify(each)),
  )
  return {
    status: typeof status === 'string' ? brief(status) : undefined,
    background,
    local,
    names,
    protection: protectionOf(protection),
    text,
  }
}

function protectionOf(given: unknown): Protection {
  const short = JSON.stringify(given, (_, each: unknown) =>
    typeof each === 'string' ? brief(each) : each,
  )
  const { last_good: lastGood, warnings } = parseValues(short) ?? {}
  const first = Array.isArray(warnings) && warnings.slice(0, MAX_WARNINGS)
  return readProtection({ lastGood, warnings: first }) ?? {}
}
