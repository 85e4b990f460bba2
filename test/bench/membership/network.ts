// The network of a trial: a namespace of its own with an address for each process on loopback, and
// faults as nftables rules. Dropped packets count as sent. Outgoing TCP does not use its process's
// address, so it is matched by the sending user.
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { addressOf, userOf } from './contenders.ts'

/** Gives the first `places` addresses to this namespace; it must be a new one. */
export function openNetwork(places: number): void {
  run('ip', ['link', 'set', 'lo', 'up'])
  for (let place = 1; place <= places; place++) {
    // Of a network, so that beacons to all of it are sent, and counted.
    run('ip', ['addr', 'add', `${addressOf(place)}/24`, 'brd', '+', 'dev', 'lo'])
  }
}

/** Loses this share of UDP, per cent; TCP, which serf has besides, gets through. */
export function loseUdp(percent: number): void {
  drop(`meta l4proto udp numgen random mod 100 < ${percent}`)
}

/** Nothing passes between the two groups. */
export function cut(a: readonly number[], b: readonly number[]): void {
  drop(`ip saddr ${setOf(a)} ip daddr ${setOf(b)}`)
  drop(`ip saddr ${setOf(b)} ip daddr ${setOf(a)}`)
  dropTcp(`meta skuid ${usersOf(a)} ip daddr ${setOf(b)}`)
  dropTcp(`meta skuid ${usersOf(b)} ip daddr ${setOf(a)}`)
}

/** Drops the process's incoming traffic; its own datagrams still arrive. */
export function deafen(place: number): void {
  drop(`ip saddr != ${addressOf(place)} ip daddr ${addressOf(place)}`)
  // TCP needs replies, so drop connections in both directions.
  dropTcp(`meta skuid ${userOf(place)} ip daddr != ${addressOf(place)}`)
  dropTcp(`meta skuid != { 0, ${userOf(place)} } ip daddr ${addressOf(place)}`)
}

export function mend(): void {
  run('nft', ['flush', 'ruleset'])
}

/** Bytes that went over the network so far, headers included. */
export function sentBytes(): number {
  return Number(/^ *lo: *(\d+)/m.exec(readFileSync('/proc/net/dev', 'utf8'))?.[1])
}

/** Datagrams that processes have read so far; what found no room is none of them. */
export function readDatagrams(): number {
  return Number(/^Udp: (\d+)/m.exec(readFileSync('/proc/net/snmp', 'utf8'))?.[1])
}

function drop(what: string, hook: 'input' | 'output' = 'input'): void {
  const rules = [
    'add table inet trial',
    `add chain inet trial ${hook} { type filter hook ${hook} priority 0; }`,
    `add rule inet trial ${hook} ${what} drop`,
  ]
  run('nft', ['-f', '-'], rules.join('\n'))
}

function dropTcp(what: string): void {
  drop(`meta l4proto tcp ${what}`, 'output')
}

const usersOf = (places: readonly number[]): string => `{ ${places.map(userOf).join(', ')} }`

const setOf = (places: readonly number[]): string => `{ ${places.map(addressOf).join(', ')} }`

function run(program: string, args: readonly string[], input = ''): void {
  const { status, stderr, error } = spawnSync(program, args, { input })
  if (error !== undefined) throw new Error(`${program}: ${error.message}; is it installed?`)
  if (status !== 0) throw new Error(`${program}: ${String(stderr)}`)
}
