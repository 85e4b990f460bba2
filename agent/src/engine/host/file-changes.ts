// File changes, as scripts with their effects. Writes are atomic: content, owner and mode are set
// on a temporary sibling, which is then renamed over the path.

import { basename, dirname } from 'node:path'
import { LargeFile } from '../../shared/sys/large-files.ts'
import { Unknown } from '../../shared/value/value.ts'
import { pathWord, quoteWord } from '../connection/quote.ts'
import { splitWords } from '../connection/shell-split.ts'
import type { Change, Trial } from './change.ts'
import type { FileState, Identity } from './host.ts'
import { guardedLine, trialScript } from './validate.ts'

/** Above this a content travels apart from the script that puts it in place. */
const INLINE_BYTES_MAX = 96 * 1024

/** The directory of a bind-mounted file may be read-only: the new content is then staged in /tmp. */
const TEMPORARY_ELSEWHERE =
  'elsewhere=; ( : > "$t" ) 2>/dev/null || ' +
  '{ elsewhere=1; t=$(mktemp "${TMPDIR:-/tmp}/.cluster-os.XXXXXXXX") || exit 1; }'

const FROM_UPLOAD = 'cat < "$cos_upload" > "$t" || exit 1'

export interface Ownership {
  readonly uid: number | Unknown
  readonly gid: number | Unknown
  readonly owner: string | Unknown
  readonly group: string | Unknown
}

/** Who makes an entry, with the group that it gets: in a set-group-id folder, the folder's. */
export type Creator = Omit<Identity, 'gid' | 'group'> & Pick<Ownership, 'gid' | 'group'>

/** A content that lies in a file of the host already, which the change takes away. */
export interface HostContent {
  readonly path: string
  readonly sha1: string
  readonly md5: string
  readonly sizeBytes: number
  /** The file is not the change's own, and stays. */
  readonly isKept?: boolean
}

export type Content = Buffer | LargeFile | HostContent | Unknown

export interface DesiredFile extends Ownership {
  readonly path: string
  readonly content: Content
  readonly mode: number
  /** What stands there now. */
  readonly before: FileState | null
  readonly identity: Creator
  /** The ownership to use if the user may not give the new file that of the old one. */
  readonly fallback?: Ownership | undefined
  /** The new file gets the access control list of the old one. */
  readonly isAclKept?: boolean
  /** Keeps the old file beside the new one; its name is printed. */
  readonly hasBackup?: boolean
  /** A command with %s, which must accept the new file before it is moved into place. */
  readonly validate?: string | undefined
  /** `unsafe_writes`: a file that cannot be replaced by a rename is overwritten in place. */
  readonly mayWriteInPlace?: boolean
}

/** Writes a file whole, or not at all. */
export function writeFile(desired: DesiredFile): Change {
  const { path, content } = desired
  const mayWriteInPlace = desired.mayWriteInPlace === true && desired.before?.type === 'file'
  const temporary = `${dirname(path)}/.${basename(path)}.cos-`
  const lines = [
    `t=${quoteWord(temporary)}$$; umask 077`,
    'if [ -e "$t" ] || [ -L "$t" ]; then rm -f -- "$t" || exit 1; fi',
    'set -C',
    ...(mayWriteInPlace ? [TEMPORARY_ELSEWHERE] : []),
    `trap 'rm -f -- "$t"' EXIT; trap 'exit 143' HUP INT TERM`,
    ...(mayWriteInPlace ? ['set +C'] : []),
    ...contentLines(content),
    ...newOwnerLines(desired),
    ...aclLines(desired),
    `chmod ${desired.mode.toString(8).padStart(5, '0')} "$t" || exit 1`,
  ]
  if (desired.validate !== undefined) lines.push(validateLine(desired.validate))
  if (desired.hasBackup === true && desired.before !== null) lines.push(backupLine(path))
  const rename = `mv -f -- "$t" ${pathWord(path)}`
  if (mayWriteInPlace) {
    lines.push(
      `if [ -n "$elsewhere" ] || ! ${rename} 2>/dev/null; then`,
      ...inPlaceLines(desired),
      'fi',
    )
  } else lines.push(`${rename} || exit 1`)
  lines.push('trap - EXIT')
  if (isHostContent(content) && content.isKept !== true)
    lines.push(`rm -f -- ${pathWord(content.path)}`)
  const isTakenOver = desired.uid !== desired.identity.uid && !mayWriteInPlace
  const owned = isTakenOver ? { ...desired, ...desired.fallback } : desired
  const state = newState('file', owned, sizeOf(content))
  return {
    summary: `write ${path}`,
    script: lines.join('\n'),
    ...(isUploaded(content) ? { upload: content } : {}),
    effects: [{ kind: 'file', path, state, content: believed(path, content) }],
    ...(desired.validate === undefined
      ? {}
      : { trial: validation(path, content, desired.validate) }),
  }
}

function newOwnerLines(desired: DesiredFile): string[] {
  const chown = `chown -h ${ownerWord(desired)} "$t"`
  const lines = ownershipLines('"$t"', desired, desired.identity)
  if (lines.length > 0 && desired.fallback !== undefined) {
    return [`${chown} 2>/dev/null || chown -h ${ownerWord(desired.fallback)} "$t" || exit 1`]
  }
  if (lines.length > 0 || desired.before === null) return lines
  // A file that is replaced keeps its group, also in a set-group-id folder.
  return [`[ ! -g ${pathWord(dirname(desired.path))} ] || ${chown} || exit 1`]
}

/** The list comes with the old mode, so it is not copied to a content that is to be more private. */
function aclLines({ isAclKept, before, mode, path }: DesiredFile): string[] {
  if (isAclKept !== true || before?.type !== 'file' || (before.mode & ~mode) !== 0) return []
  return [`cp --attributes-only --preserve=mode -- ${pathWord(path)} "$t" 2>/dev/null`]
}

/** Overwrites the file through its inode, which is all that a bind mount permits. */
function inPlaceLines(desired: DesiredFile): string[] {
  const word = pathWord(desired.path)
  const isSameOwner = desired.uid === desired.before?.uid && desired.gid === desired.before.gid
  const isSameMode = isSameOwner && desired.mode === desired.before?.mode
  return [
    // Owner and mode come first, so that a new secret is never readable under the old ones.
    ...(isSameOwner ? [] : [`chown ${ownerWord(desired)} ${word} || exit 1`]),
    ...(isSameMode ? [] : [`chmod ${desired.mode.toString(8).padStart(5, '0')} ${word} || exit 1`]),
    `cat < "$t" > ${word} || exit 1`,
    'rm -f -- "$t"',
  ]
}

export function isHostContent(content: Content): content is HostContent {
  return !(content instanceof Unknown || content instanceof LargeFile || Buffer.isBuffer(content))
}

function isUploaded(content: Content): content is Buffer | LargeFile {
  return (
    content instanceof LargeFile || (Buffer.isBuffer(content) && content.length > INLINE_BYTES_MAX)
  )
}

function sizeOf(content: Content): number | Unknown {
  if (content instanceof Unknown) return content
  return Buffer.isBuffer(content) ? content.length : content.sizeBytes
}

function believed(path: string, content: Content): Buffer | LargeFile | Unknown {
  if (content instanceof LargeFile) return content
  return isHostContent(content) ? new Unknown(`${path} was not read`, 'the host') : content
}

function contentLines(content: Content): string[] {
  if (content instanceof LargeFile) return [FROM_UPLOAD]
  if (isHostContent(content)) return [`cat < ${pathWord(content.path)} > "$t" || exit 1`]
  // A change with an unknown content is only ever given to an overlay.
  if (content instanceof Unknown) return ['exit 1']
  if (content.length > INLINE_BYTES_MAX) return [FROM_UPLOAD]
  const text = content.toString('utf8')
  const isText = !text.includes('\0') && Buffer.from(text, 'utf8').equals(content)
  if (isText) return [`printf %s ${quoteWord(text)} > "$t" || exit 1`]
  return [`base64 -d > "$t" <<'COS_END' || exit 1\n${content.toString('base64')}\nCOS_END`]
}

export function ownershipLines(word: string, desired: Ownership, identity: Creator): string[] {
  if (desired.uid === identity.uid && desired.gid === identity.gid) return []
  return [`chown -h ${ownerWord(desired)} ${word} || exit 1`]
}

/** Numbers where they are known, else names, which the host knows by the time of the change. */
function ownerWord(desired: Ownership): string {
  const user = desired.uid instanceof Unknown ? desired.owner : desired.uid
  const group = desired.gid instanceof Unknown ? desired.group : desired.gid
  return quoteWord(
    `${user instanceof Unknown ? '' : user}:${group instanceof Unknown ? '' : group}`,
  )
}

/** A program and its words, not a text for a shell: a value in it starts nothing else. */
function validateLine(validate: string): string {
  return `${validateWords(validate)} >&2 || { echo "validation failed" >&2; exit 1; }`
}

function validateWords(validate: string): string {
  const words = splitWords(validate).map((word) => word.split('%s').map(quoteWord).join('"$t"'))
  return words.join(' ')
}

/** The command on a copy of the new content, which is what check mode may do. */
function validation(path: string, content: DesiredFile['content'], validate: string): Trial {
  const program = splitWords(validate)[0] ?? validate
  const doubt = `whether ${program} accepts the new ${path}`
  const isAtHand = Buffer.isBuffer(content) && content.length <= INLINE_BYTES_MAX
  if (!isAtHand) return { script: new Unknown(doubt, 'the host'), doubt }
  const lines = ['t=$d/new', ...contentLines(content), guardedLine(validateWords(validate))]
  return { script: trialScript(lines), doubt }
}

/** What the name of a backup adds to that of its file. */
export const BACKUP_SUFFIX = /\.\d+\.\d{4}-\d\d-\d\d@\d\d:\d\d:\d\d~$/

function backupLine(path: string): string {
  return (
    `b=${quoteWord(path)}.$$.$(date +%Y-%m-%d@%H:%M:%S)~; ` +
    `cp -p -- ${pathWord(path)} "$b" && printf %s "$b" || exit 1`
  )
}

export interface DesiredFolder extends Ownership {
  readonly path: string
  readonly mode: number
  readonly identity: Creator
  /** Nobody asked for owner or mode: those of a folder that another makes meanwhile stay. */
  readonly isAsMade?: boolean
}

/** What another makes at the same moment is as good; a link there is not, it may lead anywhere. */
export function makeFolder(desired: DesiredFolder): Change {
  const word = pathWord(desired.path)
  const make = `mkdir -- ${word}`
  const orThere = `{ [ -d ${word} ] && [ ! -L ${word} ]; } || ${make} || exit 1`
  const attributes = [
    ...ownershipLines(word, desired, desired.identity),
    `chmod ${desired.mode.toString(8).padStart(5, '0')} -- ${word} || exit 1`,
  ]
  // Without chmod an inherited set-group-id bit survives, even if the user is not in that group.
  const mask = desired.isAsMade === true ? ~desired.mode & 0o777 : 0o077
  const lines = [
    `umask ${mask.toString(8).padStart(3, '0')}; ${make} 2>/dev/null || ${orThere}`,
    ...(desired.isAsMade === true ? [] : attributes),
  ]
  return {
    summary: `create directory ${desired.path}`,
    script: lines.join('\n'),
    effects: [
      {
        kind: 'file',
        path: desired.path,
        state: newState('directory', desired, 4096),
        content: undefined,
      },
    ],
  }
}

export interface DesiredAttributes {
  readonly path: string
  readonly before: FileState
  readonly mode: number | undefined
  readonly ownership: Ownership | undefined
  /** Whether the path is a link whose target is meant. */
  readonly isFollowed: boolean
}

/** Sets owner and mode of what is there; owner first, because chown clears set-id bits. */
export function setAttributes(desired: DesiredAttributes): Change {
  const word = pathWord(desired.path)
  const lines: string[] = []
  if (desired.ownership !== undefined) {
    const flag = desired.isFollowed ? '' : '-h '
    lines.push(`chown ${flag}${ownerWord(desired.ownership)} -- ${word} || exit 1`)
  }
  if (desired.mode !== undefined && (desired.isFollowed || desired.before.type !== 'link')) {
    lines.push(`chmod ${desired.mode.toString(8).padStart(5, '0')} -- ${word} || exit 1`)
  }
  const state = {
    ...desired.before,
    ...desired.ownership,
    mode: desired.mode ?? desired.before.mode,
  }
  return {
    summary: `set attributes of ${desired.path}`,
    script: lines.join('\n') || ':',
    effects: [{ kind: 'file', path: desired.path, state, content: undefined }],
  }
}

export interface DesiredLink extends Ownership {
  readonly path: string
  readonly target: string
  readonly isHard: boolean
  readonly identity: Creator
}

/** Makes a link beside the path and moves it into place. */
export function makeLink(desired: DesiredLink): Change {
  const temporary = `${dirname(desired.path)}/.${basename(desired.path)}.cos-`
  const flag = desired.isHard ? '' : '-s '
  const words = `${flag}-- ${quoteWord(desired.target)} "$t"`
  const path = pathWord(desired.path)
  return {
    summary: `link ${desired.path} to ${desired.target}`,
    script: [
      `t=${quoteWord(temporary)}$$`,
      `ln ${words} || exit 1`,
      ...ownershipLines('"$t"', desired, desired.identity),
      // The mv of uutils 0.0.30 takes a link to a folder for a folder, and refuses to replace it.
      `mv -f -T -- "$t" ${path} || { { test -d "$t" || test -d ${path}; } &&`,
      `  rm -f -- ${path} && mv -f -T -- "$t" ${path}; } || { rm -f -- "$t"; exit 1; }`,
    ].join('\n'),
    effects: [
      {
        kind: 'file',
        path: desired.path,
        state: {
          ...newState(
            desired.isHard ? 'file' : 'link',
            { ...desired, mode: 0o777 },
            desired.target.length,
          ),
          target: desired.isHard ? undefined : desired.target,
        },
        content: undefined,
      },
    ],
  }
}

export function removePath(path: string, isFolder: boolean): Change {
  return {
    summary: `remove ${path}`,
    script: `rm ${isFolder ? '-rf' : '-f'} -- ${pathWord(path)} || exit 1`,
    effects: [{ kind: 'absent', path }],
  }
}

/** The state that a change of one path leaves. */
export function stateAfter({ effects: [effect], summary }: Change): FileState {
  if (effect?.kind !== 'file') throw new Error(`${summary} leaves no file`)
  return effect.state
}

function newState(
  type: FileState['type'],
  desired: Ownership & { mode: number },
  sizeBytes: number | Unknown,
): FileState {
  const later = new Unknown('set when the change is made', 'the host')
  return {
    type,
    mode: desired.mode,
    uid: desired.uid,
    gid: desired.gid,
    owner: desired.owner,
    group: desired.group,
    sizeBytes,
    accessTime: later,
    modifyTime: later,
    changeTime: later,
    inode: 0,
    links: type === 'directory' ? 2 : 1,
    device: 0,
    target: undefined,
  }
}
