// Owner, group and mode, which every module that makes files takes.
import { posix } from 'node:path'
import { Unknown } from '../../../shared/value/value.ts'
import { pathWord } from '../../connection/quote.ts'
import type { Creator, DesiredAttributes, Ownership } from '../../host/file-changes.ts'
import type { FileState, Host, Identity } from '../../host/host.ts'
import { type Diff, known } from './module.ts'
import { mode, text } from './params.ts'

export const attributeParams = {
  mode: mode().optional().describe('permission bits, quoted: "0644", or symbols: u=rw,g=r,o='),
  owner: text().optional().describe('owner, by name or uid'),
  group: text().optional().describe('group, by name or gid'),
}

export interface AttributeParams {
  readonly mode?: string | number | undefined
  readonly owner?: string | undefined
  readonly group?: string | undefined
}

/** Whether an author says anything about them. */
export function asksAttributes({ mode, owner, group }: AttributeParams): boolean {
  return mode !== undefined || owner !== undefined || group !== undefined
}

/** A requested attribute cannot be set; the module fails with this message. */
export class AttributeFailure extends Error {}

/**
 * Permission bits from what a task says. `before` is what symbols start from; `isFolder` decides
 * about X. Symbols without a class, as in `+x`, leave out the bits of `umask`.
 */
export function parseMode(
  desired: string | number,
  before: number,
  isFolder: boolean,
  umask = 0,
): number {
  if (typeof desired === 'number') return desired
  if (/^(0o)?[0-7]+$/.test(desired)) return Number.parseInt(desired.replace('0o', ''), 8)
  let bits = before
  for (const clause of desired.split(',')) {
    const [, who = '', actions = ''] = /^([ugoa]*)(.*)$/.exec(clause) ?? []
    const classes = CLASSES.filter(({ name }) => /^$|a/.test(who) || who.includes(name))
    for (const [, operator, letters = ''] of actions.matchAll(/([-+=])([ugo]|[rwxXst]*)/g)) {
      for (const { shift, special, letter } of classes) {
        const plain = (accessBits(letters, bits, isFolder) << shift) & ~(who === '' ? umask : 0)
        const named = plain | (letters.includes(letter) ? special : 0)
        // Unlike chmod(1), Ansible's `=` clears the set-id bits of a folder too.
        if (operator === '=') bits &= ~((7 << shift) | special)
        bits = operator === '-' ? bits & ~named : bits | named
      }
    }
  }
  return bits
}

/** The classes of users, each with its special bit and the letter for that. */
const CLASSES = [
  { name: 'u', shift: 6, special: 0o4000, letter: 's' },
  { name: 'g', shift: 3, special: 0o2000, letter: 's' },
  { name: 'o', shift: 0, special: 0o1000, letter: 't' },
] as const

/** The three bits that letters such as `rwX`, or the name of a class, stand for. */
function accessBits(letters: string, bits: number, isFolder: boolean): number {
  const copied = CLASSES.find(({ name }) => name === letters)
  if (copied !== undefined) return (bits >> copied.shift) & 7
  const hasX = isFolder || (bits & 0o111) !== 0
  const isExecutable = letters.includes('x') || (letters.includes('X') && hasX)
  return (letters.includes('r') ? 4 : 0) | (letters.includes('w') ? 2 : 0) | (isExecutable ? 1 : 0)
}

const SET_GROUP_ID = 0o2000

/** The mode that is left of a file's when it gets that ownership: chown clears set-id bits. */
export function modeAfterChown(state: FileState, ownership: Ownership): number {
  const isSame = ownership.uid === state.uid && ownership.gid === state.gid
  if (isSame || state.type === 'directory') return state.mode
  // Without the group's execute bit, the set-group-id bit means something else and stays.
  return state.mode & ~(0o4000 | ((state.mode & 0o010) === 0 ? 0 : SET_GROUP_ID))
}

/** Owner, group and mode of a new entry in the folder `parent`: the task's, else the defaults. */
export async function newAttributes(
  host: Host,
  params: AttributeParams,
  parent: FileState | null,
  isFolder: boolean,
): Promise<Ownership & { mode: number; identity: Creator }> {
  const own = await host.identity()
  const isShared = parent !== null && (parent.mode & SET_GROUP_ID) !== 0
  const identity = isShared ? { ...own, gid: parent.gid, group: parent.group } : own
  const inherited = isShared && isFolder ? SET_GROUP_ID : 0
  const fresh = ((isFolder ? 0o777 : 0o666) & ~own.umask) | inherited
  return {
    ...(await wantedOwnership(host, params, null, identity)),
    mode: parseMode(params.mode ?? fresh, fresh, isFolder, own.umask),
    identity,
  }
}

/** `0644` and `01777`, as Ansible's results print it. */
export function modeText(bits: number): string {
  return `0${bits.toString(8).padStart(3, '0')}`
}

/** A path's desired ownership: the task's, else the existing one, else the current user's. */
export async function wantedOwnership(
  host: Host,
  params: AttributeParams,
  before: Ownership | null,
  identity: Creator,
): Promise<Ownership> {
  const owner = before === null ? undefined : { id: before.uid, name: before.owner }
  const team = before === null ? undefined : { id: before.gid, name: before.group }
  const findUser = async (name: string): Promise<Found | undefined> => {
    const state = known(await host.user(name))
    return state === null ? undefined : { id: state.uid, name: state.name }
  }
  const findGroup = async (name: string): Promise<Found | undefined> => {
    const state = known(await host.group(name))
    return state === null ? undefined : { id: state.gid, name: state.name }
  }
  const [user, group] = await Promise.all([
    lookUp(params.owner, owner, findUser, 'chown failed: failed to look up user'),
    lookUp(params.group, team, findGroup, 'chgrp failed: failed to look up group'),
  ])
  return {
    uid: user?.id ?? before?.uid ?? identity.uid,
    owner: user?.name ?? before?.owner ?? identity.user,
    gid: group?.id ?? before?.gid ?? identity.gid,
    group: group?.name ?? before?.group ?? identity.group,
  }
}

interface Found {
  readonly id: number | Unknown
  readonly name: string | Unknown
}

/** A name is looked up; a number is taken as it is, with the name that it has. */
async function lookUp(
  desired: string | undefined,
  before: Found | undefined,
  find: (name: string) => Promise<Found | undefined>,
  refusal: string,
): Promise<Found | undefined> {
  if (desired === undefined) return undefined
  if (before?.name === desired) return before
  if (/^\d+$/.test(desired)) {
    const own = before?.id === Number(desired) ? before.name : undefined
    const named = own ?? (await find(desired))?.name
    return { id: Number(desired), name: named ?? desired }
  }
  const found = await find(desired)
  if (found === undefined) throw new AttributeFailure(`${refusal} ${desired}`)
  return { id: found.id, name: desired }
}

/** Links are followed this often, as Linux does. */
const LINKS_MAX = 40

/** Where a path leads when its links are followed; the path itself when it is no link. */
export async function finalPath(host: Host, path: string): Promise<string> {
  let at = path
  for (let count = 0; count < LINKS_MAX; count += 1) {
    const state = known(await host.stat(at))
    if (state?.type !== 'link' || state.target === undefined) return at
    at = await targetPath(host, at, state.target)
  }
  return path
}

/** The path that a link with that target names. */
export async function targetPath(host: Host, link: string, target: string): Promise<string> {
  if (posix.isAbsolute(target)) return posix.resolve(target)
  const folder = posix.dirname(link)
  // `..` leads out of the real folder, which may be another than the written one.
  const isPlain = posix.isAbsolute(folder) && !target.includes('..')
  return posix.resolve(isPlain ? folder : await realPath(host, folder), target)
}

/** The absolute path with every link in it followed, as far as it exists. */
export async function realPath(host: Host, path: string): Promise<string> {
  const ask = async (name: string): Promise<string> => {
    const answer = await host.ask(`readlink -m -- ${pathWord(name)}`)
    return answer.rc === 0 ? answer.stdout.toString('utf8').replace(/\n$/, '') : name
  }
  if (!host.isOverlay) return ask(path)
  const names = path.split('/')
  let at = posix.isAbsolute(path) ? '/' : await ask('.')
  for (let links = 0, name = names.shift(); name !== undefined; name = names.shift()) {
    const next = posix.join(at, name)
    const state = next === at ? null : await host.stat(next)
    // A folder that is in doubt is taken for no link; what lies in it is in doubt too.
    const target = state instanceof Unknown || state?.type !== 'link' ? undefined : state.target
    if (target === undefined || links === LINKS_MAX) at = next
    else {
      links += 1
      names.unshift(...target.split('/'))
      if (posix.isAbsolute(target)) at = '/'
    }
  }
  return at
}

export interface AttributePlan {
  /** Undefined when nothing differs. */
  readonly desired: DesiredAttributes | undefined
  readonly after: FileState
  readonly before: Record<string, unknown>
  readonly wanted: Record<string, unknown>
}

/** What has to change about a path that is there. */
export async function planAttributes(
  host: Host,
  path: string,
  state: FileState,
  params: AttributeParams,
  isFollowed: boolean,
): Promise<AttributePlan> {
  const identity: Identity = { user: '', group: '', uid: 0, gid: 0, umask: 0, home: '' }
  const ownership = await wantedOwnership(host, params, state, identity)
  const before: Record<string, unknown> = {}
  const wanted: Record<string, unknown> = {}
  const compare = (key: string, now: unknown, desired: unknown): boolean => {
    if (now === desired && !(desired instanceof Unknown)) return false
    before[key] = now
    wanted[key] = desired
    return true
  }
  const { owner, group, mode = 'preserve' } = params
  const left = modeAfterChown(state, ownership)
  const umask = /(^|,)[-+=]/.test(String(mode)) ? (await host.identity()).umask : 0
  const bits =
    mode === 'preserve' || state.type === 'link'
      ? left
      : parseMode(mode, left, state.type === 'directory', umask)
  const isModeOff = compare('mode', modeText(state.mode), modeText(bits))
  // A name that stands there already is right, even where its number is not known yet.
  const isOwnerOff =
    owner !== undefined && owner !== state.owner && compare('owner', state.uid, ownership.uid)
  const isGroupOff =
    group !== undefined && group !== state.group && compare('group', state.gid, ownership.gid)
  const isOff = isModeOff || isOwnerOff || isGroupOff
  return {
    desired: isOff
      ? {
          path,
          before: state,
          isFollowed,
          mode: isModeOff || bits !== left ? bits : undefined,
          ownership: isOwnerOff || isGroupOff ? ownership : undefined,
        }
      : undefined,
    after: { ...state, ...ownership, mode: bits },
    before,
    wanted,
  }
}

/** The fields that Ansible's file modules return about a path. */
export function attributeFields(state: FileState): Record<string, unknown> {
  return {
    uid: state.uid,
    gid: state.gid,
    owner: state.owner,
    group: state.group,
    mode: modeText(state.mode),
    state: state.type === 'file' && state.links > 1 ? 'hard' : state.type,
    size: state.sizeBytes,
  }
}

/** A diff of attributes: `key: value` lines, and the fields that they were made of. */
export interface AttributeDiff extends Diff {
  readonly fields: Readonly<Record<'before' | 'after', Record<string, unknown>>>
}

export function attributeDiff(
  path: string,
  before: Record<string, unknown>,
  after: Record<string, unknown>,
): AttributeDiff {
  return {
    fields: { before, after },
    before: lines(before),
    after: lines(after),
    beforeHeader: path,
    afterHeader: path,
  }
}

function lines(fields: Record<string, unknown>): string {
  return Object.entries(fields)
    .map(([key, value]) => `${key}: ${value instanceof Unknown ? '<unknown>' : String(value)}\n`)
    .join('')
}
