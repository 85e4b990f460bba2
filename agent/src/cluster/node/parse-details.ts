// Parses another node's untrusted details. Fields that do not match the schema are dropped, so that
// code that displays or stores them can rely on their types.
import type {
  Card,
  Choices,
  LeaderClaim,
  Protection,
  Published,
  RoleReport,
  ServerSet,
  SleepReport,
  Targets,
  Turn,
  Warning,
} from './published.ts'
import { releaseOf } from './release.ts'

export interface Details {
  readonly cpu?: {
    readonly model?: string
    readonly cores?: number
    readonly architecture?: string
    readonly level?: number
  }
  readonly memory?: { readonly bytes?: number }
  readonly gpus?: readonly { readonly model?: string; readonly memoryBytes?: number }[]
  readonly disks?: readonly { readonly name?: string; readonly bytes?: number }[]
  readonly network?: Readonly<Record<string, number>>
  readonly labels?: Readonly<Record<string, string>>
  readonly cluster?: Published
  /** The disks that SMART calls failing. */
  readonly failingDisks?: readonly string[]
  readonly maintenance?: boolean
  /** It has no wired link. */
  readonly wifi?: boolean
  readonly battery?: boolean
  /** Such as `1.2`. Read it with `releaseIn`. */
  readonly release?: string
  /** Without it, agents and commands of 1.1 take the node for one that supports only 15 roles. */
  readonly maxRoles?: number
}

/** Limits on string length and list size, beyond any real machine's needs. */
const MAX_TEXT = 256
export const MAX_ENTRIES = 256
/** The size limit of one role's published values. */
export const MAX_VALUES_BYTES = 8192

type Raw = Readonly<Record<string, unknown>>
type Take<T> = (value: unknown) => T | undefined

/** Cached, because all members' details are read again whenever one member changes. */
const PARSED = new WeakMap<Uint8Array, Details | undefined>()

/** Returns undefined unless the bytes are a JSON object. */
export function readDetails(bytes: Uint8Array | undefined): Details | undefined {
  if (bytes === undefined) return undefined
  if (!PARSED.has(bytes)) PARSED.set(bytes, parse(bytes))
  return PARSED.get(bytes)
}

function parse(bytes: Uint8Array): Details | undefined {
  let value: unknown
  try {
    value = JSON.parse(Buffer.from(bytes).toString('utf8'))
  } catch {
    return undefined
  }
  return isObject(value) ? DETAILS(value) : undefined
}

const text: Take<string> = (value) =>
  typeof value === 'string' && value.length <= MAX_TEXT ? value : undefined
const number: Take<number> = (value) =>
  typeof value === 'number' && Number.isFinite(value) ? value : undefined

/** Parses an object, dropping unknown and invalid fields. */
function fields<T extends object>(takes: { [K in keyof T]-?: Take<NonNullable<T[K]>> }): Take<T> {
  return (value) => {
    if (!isObject(value)) return undefined
    const taken = Object.entries(takes).flatMap(([name, take]) => {
      const each = Object.hasOwn(value, name) ? (take as Take<unknown>)(value[name]) : undefined
      return each === undefined ? [] : [[name, each] as const]
    })
    return Object.fromEntries(taken) as T
  }
}

function listOf<T>(take: Take<T>): Take<readonly T[]> {
  return (value) => {
    if (!Array.isArray(value) || value.length > MAX_ENTRIES) return undefined
    return value.flatMap((each) => take(each) ?? [])
  }
}

/** Parses a map with arbitrary keys. `__proto__` is treated as an ordinary key. */
function namesOf<T>(take: Take<T>): Take<Readonly<Record<string, T>>> {
  return (value) => {
    if (!isObject(value)) return undefined
    const names: Record<string, T> = Object.create(null) as Record<string, T>
    for (const [name, each] of Object.entries(value).slice(0, MAX_ENTRIES)) {
      const taken = name.length <= MAX_TEXT ? take(each) : undefined
      if (taken !== undefined) names[name] = taken
    }
    return names
  }
}

const flag: Take<boolean> = (value) => (typeof value === 'boolean' ? value : undefined)

function oneOf<T extends string>(...words: T[]): Take<T> {
  return (value) => words.find((word) => word === value)
}

/** Rejects the object unless it has all these fields. */
function having<T extends object>(names: (keyof T)[], take: Take<T>): Take<T> {
  return (value) => {
    const taken = take(value)
    return taken !== undefined && names.every((name) => name in taken) ? taken : undefined
  }
}

const count: Take<number> = (value) => (Number.isSafeInteger(value) ? Number(value) : undefined)

export const readServerSet = having(
  ['id', 'epoch', 'serial', 'founded', 'members'],
  fields<ServerSet>({
    id: (value) => text(value)?.match(/^[0-9a-f]{16}$/)?.[0],
    epoch: count,
    serial: count,
    founded: flag,
    members: (value) => [listOf(text)(value)].find((ids) => ids?.length),
    restarting: text,
    term: count,
  }),
)

const PROTECTION = {
  warnings: listOf(having(['what', 'fix'], fields<Warning>({ what: text, fix: text }))),
  lastGood: namesOf(count),
}
export const readProtection = fields<Protection>(PROTECTION)

const ROLE_REPORT = fields<RoleReport>({
  ...PROTECTION,
  snapshots: readProtection,
  version: text,
  state: oneOf('waiting', 'applying', 'ok', 'failed', 'removing'),
  isReady: flag,
  isOverdue: flag,
  isOutage: flag,
  message: text,
  code: oneOf('waiting-for-role', 'retrying'),
  hasState: flag,
  values: (value) =>
    typeof value === 'string' && value.length <= MAX_VALUES_BYTES ? value : undefined,
  status: text,
  nodeRoles: listOf(text),
  inputs: text,
  isDue: flag,
  secrets: namesOf(text),
  servers: readServerSet,
  turn: having(
    ['serial', 'term'],
    fields<Turn>({ serial: count, term: count, node: text, request: text }),
  ),
  lead: having(
    ['term', 'phase', 'failoverAfterMs'],
    fields<LeaderClaim>({
      term: number,
      phase: oneOf('starting', 'running', 'stopping', 'released'),
      failoverAfterMs: number,
      isReady: flag,
      copies: number,
      message: text,
    }),
  ),
  targets: having(
    ['version', 'isInside', 'nodes'],
    fields<Targets>({ version: text, isInside: flag, nodes: listOf(text) }),
  ),
})

export const readCards = listOf(
  having(
    ['mac', 'ipv4'],
    fields<Card>({
      mac: (value) => text(value)?.match(/^(?:[0-9a-f]{2}:){5}[0-9a-f]{2}$/)?.[0],
      ipv4: (value) => text(value)?.match(/^(?:\d{1,3}\.){3}\d{1,3}$/)?.[0],
    }),
  ),
)

const PUBLISHED = fields<Published>({
  sleep: fields<SleepReport>({ sleptS: count, sinceS: count, cards: readCards, isWaking: flag }),
  name: text,
  sinceS: number,
  roles: namesOf(ROLE_REPORT),
  artifacts: listOf(text),
  fetching: listOf(text),
  hasMoreArtifacts: flag,
  choices: having(
    ['term', 'sequence', 'groups'],
    fields<Choices>({ term: number, sequence: number, groups: namesOf(listOf(text)) }),
  ),
})

const DETAILS = fields<Details>({
  cpu: fields<NonNullable<Details['cpu']>>({
    model: text,
    cores: number,
    architecture: text,
    level: number,
  }),
  memory: fields<NonNullable<Details['memory']>>({ bytes: number }),
  gpus: listOf(
    fields<{ model?: string; memoryBytes?: number }>({ model: text, memoryBytes: number }),
  ),
  disks: listOf(fields<{ name?: string; bytes?: number }>({ name: text, bytes: number })),
  network: namesOf(number),
  labels: namesOf(text),
  cluster: PUBLISHED,
  failingDisks: listOf(text),
  maintenance: flag,
  wifi: flag,
  battery: flag,
  release: (value) => releaseOf(text(value) ?? ''),
  maxRoles: count,
})

function isObject(value: unknown): value is Raw {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
