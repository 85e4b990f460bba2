// The networks 10.A.0.0/16 that this machine already uses, so that a new cluster can avoid them.
import { readTextIfThere } from '../../shared/sys/files.ts'

/** The second has the real servers where the first names systemd-resolved's stub. */
const RESOLVERS = ['/etc/resolv.conf', '/run/systemd/resolve/resolv.conf']

export function networksInUse(): ReadonlySet<number> {
  const resolvers = RESOLVERS.map((file) => readTextIfThere(file) ?? '').join('\n')
  return networksIn(readTextIfThere('/proc/net/route') ?? '', resolvers)
}

/** The A of each one that overlaps a route, or holds a gateway or a name server. */
export function networksIn(routes: string, resolvers: string): ReadonlySet<number> {
  const used = new Set<number>()
  for (const [, second] of resolvers.matchAll(/^\s*nameserver\s+10\.(\d+)\./gm)) {
    used.add(Number(second))
  }
  for (const line of routes.split('\n').slice(1)) {
    // Hexadecimal and little-endian, so the low 16 bits are an address's first two bytes.
    const fields = line.split(/\s+/).map((field) => Number.parseInt(field, 16) & 0xffff)
    const [, destination = 0, gateway = 0, , , , , mask = 0] = fields
    if ((gateway & 0xff) === 10) used.add(gateway >> 8)
    // Wider routes are default routes, also the two halves that a VPN adds.
    if ((mask & 0xff) !== 0xff) continue
    for (let second = 0; second < 256; second++) {
      if ((((second << 8) | 10) & mask) === destination) used.add(second)
    }
  }
  return used
}
