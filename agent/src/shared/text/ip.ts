// Reads and writes IP addresses, as 4 or 16 bytes.
import ipaddr from 'ipaddr.js'

/** Four decimal numbers. Refuses leading zeros, which some parsers read as octal. */
export function readIpv4(text: string): number[] | undefined {
  return ipaddr.IPv4.isValidFourPartDecimal(text) ? ipaddr.IPv4.parse(text).octets : undefined
}

/** Any form of RFC 4291, without a zone. */
export function readIpv6(text: string): number[] | undefined {
  // ipaddr.js would take ::1.2.3.4 for ::ffff:1.2.3.4.
  const hex = text.replace(
    /(?<=:)[\d.]*\.\d*$/,
    (tail) =>
      Buffer.from(readIpv4(tail) ?? [])
        .toString('hex')
        .replace(/^.{4}/, '$&:') || tail,
  )
  if (!/^[\da-f:]+$/i.test(hex) || !ipaddr.IPv6.isValid(hex)) return undefined
  return ipaddr.IPv6.parse(hex).toByteArray()
}

/** Dotted decimal, or the form of RFC 5952. */
export const ipText = (bytes: ArrayLike<number>): string =>
  ipaddr.fromByteArray(Array.from(bytes)).toString()
