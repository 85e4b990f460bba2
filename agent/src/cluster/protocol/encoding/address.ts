// An IPv4 or IPv6 address and a port, with one canonical text form and one binary form.
import { ipText, readIpv4, readIpv6 } from '../../../shared/text/ip.ts'
import { type Codec, checked, list, port } from './codec.ts'

export interface Address {
  readonly family: 4 | 6
  /** Dotted decimal for IPv4, and the form of RFC 5952 for IPv6. */
  readonly host: string
  readonly port: number
}

/**
 * Normalises any textual IP address. An IPv4-mapped IPv6 address becomes IPv4. Returns undefined
 * for an invalid address, an address with a zone, or port 0.
 */
export function makeAddress(host: string, port: number): Address | undefined {
  if (!Number.isInteger(port) || port < 1 || port > 0xffff) return undefined
  const four = readIpv4(host)
  if (four !== undefined) return { family: 4, host: four.join('.'), port }
  const six = readIpv6(host)
  if (six === undefined) return undefined
  if (!isMapped(six)) return { family: 6, host: ipText(six), port }
  return { family: 4, host: six.slice(12).join('.'), port }
}

/** The canonical text form: `host:port` or `[host]:port`. */
export function addressKey(address: Address): string {
  const { family, host, port } = address
  return family === 4 ? `${host}:${port}` : `[${host}]:${port}`
}

export function isAmong(address: Address, addresses: readonly Address[]): boolean {
  const wanted = addressKey(address)
  return addresses.some((other) => addressKey(other) === wanted)
}

/** Accepts only the canonical form that addressKey produces. */
export function parseAddress(text: string): Address | undefined {
  const [, six, four, port] = /^(?:\[([0-9a-f:.]+)\]|([0-9.]+)):([0-9]{1,5})$/.exec(text) ?? []
  const address = makeAddress(six ?? four ?? '', Number(port))
  return address !== undefined && addressKey(address) === text ? address : undefined
}

/** `family u8, 4 or 16 bytes, port u16`. */
export const address: Codec<Address> = {
  read: (reader) => {
    const family = reader.u8()
    if (family === 4) return { family, host: ipv4.read(reader), port: port.read(reader) }
    if (family !== 6) reader.refuse('address')
    // A reader that has refused gives zeros, but no bytes.
    const bytes = Array.from({ length: 16 }, () => reader.u8())
    if (isMapped(bytes)) reader.refuse('address')
    return { family: 6, host: ipText(bytes), port: port.read(reader) }
  },
  write: (writer, value) => {
    if (parseAddress(addressKey(value)) === undefined) {
      throw new RangeError(`${addressKey(value)} is not a canonical address`)
    }
    writer.u8(value.family)
    if (value.family === 4) ipv4.write(writer, value.host)
    else for (const byte of readIpv6(value.host) ?? []) writer.u8(byte)
    port.write(writer, value.port)
  },
}

/** False for the unspecified address, multicast addresses and the limited broadcast address. */
export function isUnicast({ family, host }: Address): boolean {
  if (family === 6) return host !== '::' && !host.startsWith('ff')
  const first = Number.parseInt(host, 10)
  return first > 0 && (first < 224 || first > 239) && host !== '255.255.255.255'
}

/** An address advertised in a record or beacon. Peers send to it, so it must be unicast. */
const place: Codec<Address> = checked(address, isUnicast, 'address')

export const MAX_ADDRESSES = 8
/** A node's advertised addresses, in order of preference. */
export const addressList: Codec<readonly Address[]> = list(MAX_ADDRESSES, place)

/** An IPv4 address without a port. */
export const ipv4: Codec<string> = {
  read: (reader) => reader.bytes(4).join('.'),
  write: (writer, value) => {
    const four = readIpv4(value)
    if (four === undefined) throw new RangeError(`${value} is not an IPv4 address`)
    for (const byte of four) writer.u8(byte)
  },
}

/** `::ffff:a.b.c.d`, the form in which an IPv6 socket reports an IPv4 address. */
const isMapped = (bytes: ArrayLike<number>): boolean =>
  Array.from(bytes).every((byte, at) => at >= 12 || byte === (at < 10 ? 0 : 0xff))
