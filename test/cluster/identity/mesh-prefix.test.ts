// Goal: a new cluster's /16 avoids common defaults and the networks of the operator's machine.
// Method: many cluster ids, and routes in the format of /proc/net/route.
import assert from 'node:assert/strict'
import { networksIn } from '../../../agent/src/cli/operator/networks-in-use.ts'
import { prefixOf } from '../../../agent/src/cluster/identity/mesh-prefix.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/identity/mesh-prefix')

const IDS = Array.from({ length: 256 }, (_, byte) => new Uint8Array(32).fill(byte))

const hex = (address: string): string =>
  Buffer.from(address.split('.').map(Number).toReversed()).toString('hex').toUpperCase()

function routes(...rows: [destination: string, mask: string, gateway?: string][]): string {
  const lines = rows.map(
    ([to, mask, via = '0.0.0.0']) =>
      `eth0\t${hex(to)}\t${hex(via)}\t0001\t0\t0\t0\t${hex(mask)}\t0`,
  )
  return `Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\tMTU\n${lines.join('\n')}\n`
}

test('the network is one of 10.100 to 10.227, and not one that is in use', () => {
  for (const id of IDS) {
    const own = prefixOf(id)
    const next = prefixOf(id, new Set([own]))
    assert.notEqual(next, own)
    for (const second of [own, next]) assert.ok(second >= 100 && second <= 227)
  }
})

test('routes, gateways and name servers are in use; default routes and other networks are not', () => {
  const table = routes(
    ['0.0.0.0', '0.0.0.0', '10.120.0.1'],
    ['0.0.0.0', '128.0.0.0'],
    ['10.130.7.0', '255.255.255.0'],
    ['10.140.0.0', '255.254.0.0'],
    ['192.168.1.0', '255.255.255.0'],
  )
  const used = networksIn(table, '# nameserver 10.1.1.1\nnameserver 10.150.0.53\n')
  assert.deepEqual(
    [...used].toSorted((a, b) => a - b),
    [120, 130, 140, 141, 150],
  )
  assert.equal(networksIn(routes(['10.0.0.0', '255.0.0.0']), '').size, 256)
})

test.run()
