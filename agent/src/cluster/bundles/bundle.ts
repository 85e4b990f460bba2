// A bundle is a site's role in one file, signed by an operator: a line of JSON with its name and
// signer, followed by its files (archive.ts). Bundles are untrusted input: anything that this code
// would not have written is rejected with BUNDLE.

import { hash } from 'node:crypto'
import { join } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { entriesBelow, type TreeFile, writeTreeDurably } from '../../shared/sys/directory-tree.ts'
import { entryAt } from '../../shared/sys/durable-write.ts'
import { fileKind, listFolder, readFile } from '../../shared/sys/files.ts'
import type { SigningKey } from '../identity/issue.ts'
import { filesOfService } from '../services/service-keys.ts'
import { broken, checkBounds, packFiles, unpackFiles } from './archive.ts'
import { type Header, headerLine, isHeaderSigned, readHeader, signHeader } from './header.ts'
import { parseRoleFile, ROLE_FILE, type RoleFile } from './manifest.ts'

export { compareVersions, type RoleFile } from './manifest.ts'

export interface Bundle {
  /** The SHA-256 of the whole file, signature included. It identifies the bundle. */
  readonly digest: string
  readonly header: Header
  readonly role: RoleFile
  readonly files: readonly TreeFile[]
}

/** The folder of a role as an unsigned bundle. Equal folders make equal bytes. */
export function buildBundle(folder: string): Buffer {
  if (fileKind(folder) !== 'folder') {
    throw new ClusterError('BUNDLE', `${folder} is not a folder`, {
      hint: 'name the folder of a role',
    })
  }
  const files = filesOf(folder)
  const { name, version } = roleOf(files, join(folder, ROLE_FILE))
  const packed = packFiles(files)
  return withHeader(
    { name, version, sha256: sha256(packed), bytes: packed.length, signature: undefined },
    packed,
  )
}

/** Excludes `.git` and bundles from earlier builds. */
const isMeant = (path: string): boolean => path !== '.git' && !/^[^/]*\.bundle$/.test(path)

function filesOf(folder: string): TreeFile[] {
  const files: TreeFile[] = []
  let all = 0
  for (const { path, kind, isExecutable, bytes } of entriesBelow(folder, isMeant)) {
    if (kind === 'other') {
      throw new ClusterError('BUNDLE', `${join(folder, path)} is not a regular file`, {
        hint: 'a bundle has no links: put the file itself there',
      })
    }
    all += bytes
    // Check before reading: a folder named by mistake may be huge.
    checkBounds(files.length + 1, all)
    files.push({ path, isExecutable, content: readFile(join(folder, path)) })
  }
  return files
}

/** `place` is the name of the role file in error messages. */
function roleOf(files: readonly TreeFile[], place: string): RoleFile {
  const find = (path: string | undefined) => files.find((file) => file.path === path)
  const file = find(ROLE_FILE)
  if (file === undefined) {
    throw new ClusterError('BUNDLE', `there is no ${place}`, {
      hint: 'it needs at least the name and version of the role: docs/extend/roles.md',
    })
  }
  const role = parseRoleFile(Buffer.from(file.content).toString('utf8'), place)
  const own = role.service === undefined ? [] : filesOfService(role.service)
  const named = [role.playbook, role.watch, ...own.map(({ path }) => path)]
  const missing = named.find((path) => path !== undefined && !find(path))
  if (missing !== undefined) {
    throw new ClusterError('BUNDLE', `${place} names ${missing}, which does not exist`, {
      hint: 'write it: paths begin at the folder of the role, and the playbook is site.yml by default',
    })
  }
  const programs = [role.watch, ...own.filter(({ isProgram }) => isProgram).map(({ path }) => path)]
  const plain = programs.find((path) => find(path)?.isExecutable === false)
  if (plain !== undefined) {
    throw new ClusterError('BUNDLE', `${plain} cannot be run`, { hint: `chmod +x ${plain}` })
  }
  return role
}

/** Reads a bundle without verifying its signature; isSignedFor does that. */
export function readBundle(bytes: Uint8Array): Bundle {
  const { header, packed } = split(bytes)
  const files = unpackFiles(packed)
  const role = roleOf(files, ROLE_FILE)
  if (role.name !== header.name || role.version !== header.version) {
    throw broken(`its header says ${header.name} ${header.version}, but its role file differs`)
  }
  return { digest: sha256(bytes), header, role, files }
}

/** Returns the bundle signed with an operator's key, replacing any earlier signature. */
export function signBundle(bytes: Uint8Array, operator: SigningKey, dateS: number): Buffer {
  readBundle(bytes)
  const { header, packed } = split(bytes)
  return withHeader(signHeader(header, operator, dateS), packed)
}

/** The cluster for which each header's signature is valid. The agent asks on every change. */
const VERIFIED = new WeakMap<Header, Uint8Array>()

/** `isOperator`: whether a key was an operator's at that date, and is not revoked. */
export function isSignedFor(
  { header }: Pick<Bundle, 'header'>,
  clusterId: Uint8Array,
  isOperator: (key: Uint8Array, dateS: number) => boolean,
): boolean {
  const { signature } = header
  if (signature === undefined) return false
  if (VERIFIED.get(header) !== clusterId && !isHeaderSigned(header, clusterId)) return false
  VERIFIED.set(header, clusterId)
  return isOperator(signature.operator, signature.dateS)
}

/**
 * Unpacks the files atomically into a folder that only root can read. Name the folder by the
 * digest, because one that already has files is left unchanged.
 */
export async function unpackBundle({ files }: Bundle, folder: string): Promise<void> {
  const there = entryAt(folder)
  if (there !== undefined && there.kind !== 'folder') {
    throw new ClusterError('BUNDLE', `${folder} is a link or a file, not a folder`, {
      hint: 'remove it',
    })
  }
  if (listFolder(folder).length === 0) await writeTreeDurably(folder, files)
}

function split(bytes: Uint8Array): { header: Header; packed: Buffer } {
  const all = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const { header, end } = readHeader(all)
  const packed = all.subarray(end)
  if (packed.length === header.bytes && sha256(packed) === header.sha256) return { header, packed }
  throw broken('it was changed after it was built')
}

function withHeader(header: Header, packed: Buffer): Buffer {
  return Buffer.concat([Buffer.from(`${headerLine(header)}\n`), packed])
}

const sha256 = (bytes: Uint8Array): string => hash('sha256', bytes)
