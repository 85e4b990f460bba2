// Goal: doctor names the members that gossip reaches and WireGuard does not, and no others. Method:
// what `wg` would say of tunnels. One with a real firewall is in test/lab/tunnels.test.ts.
import assert from 'node:assert/strict'
import { neverUp, silentAmong } from '../../../agent/src/cli/node/doctor-tunnels.ts'
import type { ServiceStatus } from '../../../agent/src/cluster/rollout/summary.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/node/doctor-tunnels')

const DATE_S = 1_800_000_000
const alive = { id: 'ed25519:00', state: 'alive' } as const

test('who is alive and had no handshake lately is named, with the port', () => {
  const members = [
    { ...alive, hostname: 'well', wireguardKey: 'A=' },
    { ...alive, hostname: 'never', wireguardKey: 'B=' },
    { ...alive, hostname: 'long-ago', wireguardKey: 'C=' },
    { ...alive, hostname: 'gone', state: 'dead' as const, wireguardKey: 'D=' },
    { ...alive, hostname: 'without', wireguardKey: 'E=' },
    { ...alive, hostname: 'older' },
  ]
  const ages = { A: 120, B: DATE_S, C: 200, D: 200 }
  const lines = Object.entries(ages).map(([key, ageS]) => `${key}=\t${DATE_S - ageS}\n`)
  const [found, ...more] = silentAmong(members, `51821\n${lines.join('')}`, DATE_S)
  assert.match(found?.what ?? '', /: never, long-ago$/)
  assert.match(found?.mend ?? '', /UDP port 51821 open both ways/)
  assert.deepEqual(more, [])
})

test('a machine without tunnels has none that are silent', () => {
  assert.deepEqual(silentAmong([{ ...alive, hostname: 'a', wireguardKey: 'A=' }], '', DATE_S), [])
})

test('of many only some are named', () => {
  const members = Array.from({ length: 9 }, (_, at) => {
    return { ...alive, hostname: `n${at}`, wireguardKey: `${at}=` }
  })
  const lines = members.map(({ wireguardKey }) => `${wireguardKey}\t0`)
  const [found] = silentAmong(members, ['51820', ...lines].join('\n'), DATE_S)
  assert.match(found?.what ?? '', /: n0, n1, n2, n3, n4 and 4 others$/)
})

const faultsAt = (nowMs: number, isOff: boolean): readonly unknown[] =>
  neverUp({ sinceMs: 0, services: [{ role: 'mesh', isOff } as ServiceStatus] }, nowMs)

test('a mesh that has not come up after a minute is a fault, unless it is switched off', () => {
  assert.match(
    JSON.stringify(faultsAt(61_000, false)),
    /never come up.*journalctl -u cluster-os-mesh/,
  )
  assert.deepEqual(faultsAt(5000, false), [])
  assert.deepEqual(faultsAt(61_000, true), [])
})

test.run()
