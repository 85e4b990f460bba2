// Magic packets, sent as broadcasts into one of this machine's own networks.
import { createSocket } from 'node:dgram'
import type { InterfaceAddress } from './interfaces.ts'

const DISCARD_PORT = 9

const numberOf = (ipv4: string): number =>
  ipv4.split('.').reduce((sum, part) => sum * 256 + Number(part), 0)

export function isInNetwork(ipv4: string, { host, prefix }: InterfaceAddress): boolean {
  const size = 2 ** (32 - prefix)
  return Math.floor(numberOf(ipv4) / size) === Math.floor(numberOf(host) / size)
}

export function broadcastAddress({ host, prefix }: InterfaceAddress): string {
  const size = 2 ** (32 - prefix)
  const last = (Math.floor(numberOf(host) / size) + 1) * size - 1
  return [24, 16, 8, 0].map((bits) => (last >>> bits) & 255).join('.')
}

export function magicPacket(mac: string): Buffer {
  return Buffer.from('ff'.repeat(6) + mac.replaceAll(':', '').repeat(16), 'hex')
}

/** Errors are ignored: the caller repeats it, and reports a machine that stays off. */
export function sendMagicPacket(mac: string, from: InterfaceAddress): void {
  const socket = createSocket('udp4').on('error', () => socket.close())
  socket.bind({ address: from.host }, () => {
    socket.setBroadcast(true)
    socket.send(magicPacket(mac), DISCARD_PORT, broadcastAddress(from), () => socket.close())
  })
}
