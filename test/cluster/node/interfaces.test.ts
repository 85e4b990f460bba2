// Goal: a node advertises addresses and sends beacons only on networks that reach other machines.
// Method: interface lists in the system's format.
import assert from 'node:assert/strict'
import { linksOf } from '../../../agent/src/cluster/node/interfaces.ts'
import { addressKey } from '../../../agent/src/cluster/protocol/encoding/address.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/node/interfaces')

const CHOICE = { port: 4665, interfaces: [], advertise: [] }

function on(interfaceName: string, host = '10.0.0.7', prefix = 24) {
  const family = host.includes(':') ? (6 as const) : (4 as const)
  return { interfaceName, host, prefix, family, isInternal: false }
}

const OTHERS =
  'cos0 docker0 br-1f2e veth12 cni0 flannel.1 cali1 cilium_host kube-ipvs0 podman0 lxcbr0'
const MORE = 'lxdbr0 incusbr0 virbr0 vnet3 vmnet8 vboxnet0 wg0 tailscale0 ztabcd tun0 tap0'
const RARE = 'docker_gwbridge vxlan.calico nodelocaldns weave mpqemubr0 wg-home wt0 l4tbr0 idrac'

test('addresses of containers, virtual machines, tunnels and VPNs are not advertised', () => {
  const found = `${OTHERS} ${MORE} ${RARE}`.split(' ').map((name) => on(name))
  assert.deepEqual(linksOf(found, CHOICE), { addresses: [], links: [] })
})

test('LAN interfaces are used, including bridged, bonded and wireless ones', () => {
  for (const name of 'eth0 enp3s0 eno1 wlan0 bond0 br0 br-lan br-ex vmbr0 ib0'.split(' ')) {
    const { addresses, links } = linksOf([on(name)], CHOICE)
    assert.deepEqual(addresses.map(addressKey), ['10.0.0.7:4665'], name)
    assert.deepEqual(links[0]?.beacons.map(addressKey), ['10.0.0.255:4665'], name)
  }
})

test("addresses of Kubernetes' networks are left out on any interface, unless they are the LAN", () => {
  const [pod, service] = [on('vx0', '10.42.1.0', 32), on('dummy0', '10.43.0.1', 32)]
  const { addresses, links } = linksOf([pod, on('eth0'), service], CHOICE)
  assert.deepEqual([addresses.map(addressKey), links.length], [['10.0.0.7:4665'], 1])
  assert.equal(linksOf([on('eth0', '10.42.0.7')], CHOICE).addresses.length, 1)
})

test('an explicitly named interface is always used', () => {
  const { links } = linksOf([on('eth0'), on('wg0')], { ...CHOICE, interfaces: ['wg0'] })
  assert.deepEqual(
    links.map(({ name }) => name),
    ['wg0'],
  )
})

test('configured external addresses come first, and link-local ones last', () => {
  const outer = { family: 4, host: '203.0.113.5', port: 4665 } as const
  const found = [on('eth0', 'fe80::1', 64), on('eth0', '2001:db8::1', 64), on('eth0')]
  const { addresses } = linksOf(found, { ...CHOICE, advertise: [outer] })
  const hosts = addresses.map(({ host }) => host)
  assert.deepEqual(hosts, [outer.host, '10.0.0.7', '2001:db8::1', 'fe80::1'])
})

test.run()
