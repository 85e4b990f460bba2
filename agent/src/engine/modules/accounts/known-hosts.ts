// known_hosts: the keys by which SSH knows a host again.
import { createHash, createHmac } from 'node:crypto'
import * as z from 'zod'
import { namesMatch } from '../../connection/known-hosts.ts'
import type { FileState } from '../../host/host.ts'
import type { AttributeParams } from '../common/file-attributes.ts'
import { defineModule, known, type Outcome } from '../common/module.ts'
import { bool, choice, path, text } from '../common/params.ts'
import { inEncoding, linesOf, planEdit } from '../common/text-edit.ts'

const schema = z.object({
  name: text().describe('the host; [NAME]:PORT if the port is not 22'),
  key: text().optional().describe('one or more lines of the file: names, type and key'),
  path: path().default('~/.ssh/known_hosts').describe('the file on the host'),
  hash_host: bool().default(false).describe('hash the host name'),
  state: choice(['present', 'absent']).default('present').describe('desired state of the key'),
})

type Params = z.output<typeof schema>

export const knownHosts = defineModule({
  name: 'known_hosts',
  summary: 'Manage host keys in known_hosts.',
  params: schema,
  aliases: { host: 'name' },
  effect: 'changes',
  returns: { name: 'as given', key: 'as given', path: 'the file', state: 'as given' },
  examples: `- known_hosts:
    name: git.example.org
    key: "git.example.org ssh-ed25519 AAAAC3..."
    path: /etc/ssh/ssh_known_hosts`,
  probe: async (params, context): Promise<Outcome> => {
    const { host } = context
    const file = params.path.replace(/^~(?=\/)/, (await host.identity()).home)
    const keys = keysIn(params)
    if (typeof keys === 'string') return { failure: keys }
    const [own, state, content] = await Promise.all([
      host.stat(file).then(known),
      host.stat(file, { follow: true }).then(known),
      host.read(file).then(known),
    ])
    const before = content?.toString('latin1') ?? ''
    const lines = linesOf(before).map((line) => ({ line, entry: parseLine(line) }))
    const after =
      params.state === 'absent' ? without(params, keys, lines) : put(params, keys, lines)
    const bytes = Buffer.from(after, 'latin1')
    const diff = { before_header: state === null ? '/dev/null' : file, after_header: file }
    const texts = { before: content?.toString('utf8') ?? '', after: bytes.toString('utf8') }
    const result = {
      ...params,
      path: file,
      key: params.key ?? null,
      ...(context.isDiff ? { diff: { ...diff, ...texts } } : {}),
    }
    if (state === null && after === before) return { result }
    // A link is replaced, by a file with the owner and mode of its target.
    const kept = own?.type === 'link' && state !== null ? attributesOf(state) : {}
    const desired = { ...kept, path: file, state, content: bytes, isFollowed: false }
    const { outcome, fields } = await planEdit(context, {
      ...desired,
      hasBackup: false,
      message: '',
    })
    return { ...outcome, result: { ...result, ...fields } }
  },
})

function attributesOf({ mode, owner, group }: FileState): AttributeParams {
  return { mode, owner: known(owner), group: known(group) }
}

interface Entry {
  /** `@cert-authority`, `@revoked`, or empty for a host's own key. */
  readonly marker: string
  readonly names: string
  readonly type: string
  readonly blob: string
  /** With the blank before it. */
  readonly comment: string
}

interface Line {
  readonly line: string
  readonly entry: Entry | undefined
}

const ENTRY = /^[ \t]*(?:(@\S+)[ \t]+)?([^\s#@]\S*)[ \t]+(\S+)[ \t]+(\S+)([^\r\n]*)/

function parseLine(line: string): Entry | undefined {
  const [, marker = '', names, type = '', blob = '', comment = ''] = ENTRY.exec(line) ?? []
  return names === undefined ? undefined : { marker, names, type, blob, comment }
}

const isHashed = ({ names }: Entry): boolean => names.startsWith('|1|')
const isOf = ({ name }: Params, { names }: Entry): boolean => namesMatch(names, name.toLowerCase())

/** The entries of `key` as they are to be written, or what is wrong with the arguments. */
function keysIn(params: Params): Entry[] | string {
  if (params.key === undefined || params.key === '') {
    return params.state === 'present' ? 'No key specified when adding a host' : []
  }
  if (params.name.includes(',')) return `name must be one host, not the list ${params.name}`
  // ssh-keyscan prints comments, and a line for each type of key.
  const lines = inEncoding(params.key, 'latin1')
    .split('\n')
    .filter((line) => !/^\s*(#|$)/.test(line))
  const keys = lines.map(parseLine).filter((key) => key !== undefined)
  if (keys.length === 0 || keys.length < lines.length) {
    return `key must be a line with names, type and key, not ${params.key}`
  }
  if (!keys.some((key) => isOf(params, key))) {
    return `Host parameter "${params.name}" does not match hashed host field "${keys[0]?.names}"`
  }
  const isToHash = (key: Entry) => params.hash_host && !isHashed(key) && isOf(params, key)
  return keys.map((key) => (isToHash(key) ? { ...key, names: hashed(params.name, key) } : key))
}

/** Two hashes of one name differ by their salt. */
function isSame(params: Params, a: Entry, b: Entry): boolean {
  if (a.marker !== b.marker || a.type !== b.type || a.blob !== b.blob) return false
  return a.names === b.names || [a, b].every((entry) => isHashed(entry) && isOf(params, entry))
}

/** A host has one key of each type. Authorities and revocations may be many. */
function isOwnKey(params: Params, entry: Entry | undefined, type = entry?.type): boolean {
  return entry?.marker === '' && entry.type === type && isOf(params, entry)
}

/** Whether the key takes the place of the entry. */
function replaces(params: Params, key: Entry, entry: Entry | undefined): boolean {
  if (isOwnKey(params, key)) return isOwnKey(params, entry, key.type)
  return entry !== undefined && isSame(params, key, entry)
}

function without(params: Params, keys: readonly Entry[], lines: readonly Line[]): string {
  const isGone = (entry: Entry | undefined): boolean =>
    keys.length === 0 ? isOwnKey(params, entry) : keys.some((key) => replaces(params, key, entry))
  return lines.flatMap(({ line, entry }) => (isGone(entry) ? [] : [line])).join('')
}

function put(params: Params, keys: readonly Entry[], lines: readonly Line[]): string {
  const entries = lines.map(({ entry }) => entry).filter((entry) => entry !== undefined)
  const isThere = (key: Entry): boolean => {
    const first = entries.find((entry) => replaces(params, key, entry))
    const isFirstWanted = first !== undefined && keys.some((other) => isSame(params, other, first))
    return isFirstWanted && entries.some((entry) => isSame(params, key, entry))
  }
  if (keys.every(isThere)) return lines.map(({ line }) => line).join('')
  const added = keys.map(
    ({ marker, names, type, blob, comment }) =>
      `${marker === '' ? '' : `${marker} `}${names} ${type} ${blob}${comment}\n`,
  )
  return without(params, keys, lines).replace(/(?<=[^\n])$/, '\n') + added.join('')
}

/** `|1|salt|digest`, as ssh-keygen -H writes a name. The key gives the salt, so that a plan holds. */
function hashed(name: string, { blob }: Entry): string {
  const salt = createHash('sha1').update(blob).digest()
  const digest = createHmac('sha1', salt).update(name.toLowerCase()).digest('base64')
  return `|1|${salt.toString('base64')}|${digest}`
}
