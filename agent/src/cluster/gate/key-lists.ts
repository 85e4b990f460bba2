// Generates the members' authorized_keys and known_hosts. As a guard against injection, each text
// is parsed again and compared with its input before use.
import { isDeepStrictEqual } from 'node:util'
import { type NodeId, parseNodeId } from '../protocol/encoding/node-id.ts'
import { KEY_TYPE, keyBlob } from './openssh-keys.ts'

export interface GateMember {
  readonly id: NodeId
  /** The node's SSH client key. `hostKey` is its server key. */
  readonly userKey: Uint8Array
  readonly hostKey: Uint8Array
  /** Mesh addresses, IPv6 first. */
  readonly addresses: readonly string[]
}

/** The fields of a line in either file. */
interface Line {
  readonly id: NodeId
  readonly addresses: readonly string[]
  readonly key: string
}

/** Allow no characters that are special to OpenSSH, wherever the value came from. */
const ADDRESS = /^[0-9a-f.:]{2,39}$/
const PROGRAM = /^(?:\/[A-Za-z0-9._-]+)+$/

/** Restricts each key to its member's addresses and to running `program`, the relay. */
export function authorizedKeys(members: readonly GateMember[], program: string): string {
  const lines = members.map(({ id, addresses, userKey }) => ({
    id,
    addresses,
    key: keyBlob(userKey),
  }))
  const text = lines.map((line) => authorizedLine(line, program)).join('')
  return readBack(text, lines, (line) => parseAuthorized(line, program))
}

/** Lists each host under its node id, for HostKeyAlias, and under `[address]:port`. */
export function knownHosts(members: readonly GateMember[], port: number): string {
  const lines = members.map(({ id, addresses, hostKey }) => ({
    id,
    addresses,
    key: keyBlob(hostKey),
  }))
  const text = lines.map(({ id, addresses, key }) => {
    const places = addresses.map((address) => `[${address}]:${port}`)
    return `${[id, ...places].join()} ${KEY_TYPE} ${key}\n`
  })
  return readBack(text.join(''), lines, (line) => parseKnown(line, port))
}

/** A member's endpoints in known_hosts. Empty if it is not listed. */
export function endpointsOf(text: string, id: NodeId): readonly Endpoint[] {
  const line = text.split('\n').find((one) => one.startsWith(`${id},`)) ?? ''
  const [names = ''] = line.split(' ')
  return names
    .split(',')
    .slice(1)
    .flatMap((name) => {
      const [, address = '', port] = /^\[(.+)\]:([0-9]+)$/.exec(name) ?? []
      return port === undefined ? [] : [{ address, port }]
    })
}

export interface Endpoint {
  readonly address: string
  readonly port: string
}

function authorizedLine({ id, addresses, key }: Line, program: string): string {
  // With exec, sshd is the relay's direct parent, so the relay can kill it to drop the node.
  const options = ['restrict', `from="${addresses.join()}"`, `command="exec ${program} ${id}"`]
  return `${options.join()} ${KEY_TYPE} ${key}\n`
}

function readBack(
  text: string,
  lines: readonly Line[],
  parse: (line: string) => Line | undefined,
): string {
  const found = text.split('\n').slice(0, -1).map(parse)
  if (isDeepStrictEqual(found, lines)) return text
  throw new Error('the list of members does not read back as it was written')
}

/** Parses as sshd(8) does: a quoted option value may contain commas and spaces. */
function parseAuthorized(line: string, program: string): Line | undefined {
  const options: string[] = []
  const option = /([a-z]+)(?:="((?:[^"\\]|\\.)*)")?([, ])/y
  for (let end = ','; end === ',';) {
    const [, name, value, after = ''] = option.exec(line) ?? []
    if (name === undefined) return undefined
    options.push(value === undefined ? name : `${name} ${value}`)
    end = after
  }
  const [restrict, from = '', command = '', ...more] = options
  const [type, key = '', ...rest] = line.slice(option.lastIndex).split(' ')
  if (restrict !== 'restrict' || more.length > 0 || type !== KEY_TYPE || rest.length > 0) {
    return undefined
  }
  const [, start, id] = /^command exec (\S+) (\S+)$/.exec(command) ?? []
  if (start !== program || !PROGRAM.test(program)) return undefined
  return lineOf(id, from.replace(/^from /, '').split(','), key)
}

function parseKnown(line: string, port: number): Line | undefined {
  const [names = '', type, key = '', ...rest] = line.split(' ')
  const [id, ...places] = names.split(',')
  const end = `]:${port}`
  const isWhole = places.every((place) => place.startsWith('[') && place.endsWith(end))
  if (type !== KEY_TYPE || rest.length > 0 || !isWhole) return undefined
  return lineOf(
    id,
    places.map((place) => place.slice(1, -end.length)),
    key,
  )
}

function lineOf(id = '', addresses: readonly string[], key: string): Line | undefined {
  const isPlace = addresses.length > 0 && addresses.every((one) => ADDRESS.test(one))
  const isGood = parseNodeId(id) !== undefined && isPlace
  return isGood && /^[A-Za-z0-9+/]{68}$/.test(key) ? { id, addresses, key } : undefined
}
