// The list of members that agent/package/mesh-members applies to the tunnels, the firewall and
// /etc/hosts. docs/reference/formats.md has the format.
import { dirname, join } from 'node:path'
import { removeFile, writeAtomic } from '../../../shared/sys/files.ts'
import { AGENT_SOCKET, type LiveMember, peersOf } from '../../node/live-inventory.ts'
import { makeAddress } from '../../protocol/encoding/address.ts'

export const LIST_FILE = join(dirname(AGENT_SOCKET), 'mesh.members')

const NODE = /^ed25519:[0-9a-f]{64}$/
const KEY = /^[A-Za-z0-9+/]{43}=$/
const NAME = /^([0-9.]+) [A-Za-z0-9][A-Za-z0-9._-]*$/

/** Without a zone or another spelling, as wg and nft refuse all addresses for a bad one. */
const isAddress = (host = ''): boolean => makeAddress(host, 1)?.host === host

/**
 * The list's text. `names` are lines of /etc/hosts. An invalid value is left out, so that one
 * member cannot make the program refuse the whole list.
 */
export function memberList(members: readonly LiveMember[], names: readonly string[]): string {
  const byId = new Map(members.map((member) => [member.id, member]))
  const peers = peersOf(members).map((peer) => ({ ...peer, hosts: peer.hosts.filter(isAddress) }))
  const tunnels = peers.flatMap(({ node, key, hosts, addresses }) => {
    const { isSelf, serviceAddresses = [] } = byId.get(node) ?? {}
    const allowed = [...addresses, ...serviceAddresses.map((each) => `${each}/32`)].filter((each) =>
      isAddress(each.replace(/\/(?:32|128)$/, '')),
    )
    const isValid = NODE.test(node) && KEY.test(key) && hosts.length > 0 && allowed.length > 0
    return isValid && !isSelf ? [`peer ${node} ${key} ${hosts.join()} ${allowed.join()}`] : []
  })
  const own = members.find(({ isSelf }) => isSelf)?.overlayIpv4
  const lines = [
    'version 1',
    ...(isAddress(own) ? [`self ${own}`] : []),
    ...tunnels,
    ...new Set(peers.flatMap(({ hosts }) => hosts.map((host) => `lan ${host}`))),
    ...names.filter((line) => isAddress(NAME.exec(line)?.[1])).map((line) => `name ${line}`),
  ]
  return `${lines.join('\n')}\n`
}

/** Keeps the file up to date, also during a pause: a dry run or a play by hand reads it. */
export class ListFile {
  readonly #path: string
  #written: string | undefined

  constructor(path: string) {
    this.#path = path
  }

  /** False if the file cannot be written. It is then removed, as it may list a revoked node. */
  save(text: string): boolean {
    if (text === this.#written) return true
    try {
      this.#written = undefined
      writeAtomic(this.#path, Buffer.from(text), 0o600)
      this.#written = text
    } catch {
      removeFile(this.#path)
    }
    return this.#written !== undefined
  }
}
