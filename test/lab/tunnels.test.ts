// Goal: machines with the package and a seed have an encrypted mesh with nobody touching them, and
// it follows joins and revocations. Method: systemd nodes with the real package; pings over the
// overlay, and what WireGuard itself says of its peers.
import assert from 'node:assert/strict'
import { pause, systemClock } from '../../agent/src/shared/sys/clock.ts'
import { ensurePackage, Operator, putSeed } from '../../lab/agents.ts'
import { joinNodes } from '../../lab/create.ts'
import { ensureNetwork, removeNetwork } from '../../lab/network.ts'
import { awaitPings } from '../../lab/pings.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { assertNoneLost, membersOn, overlayOf, put } from './agents.ts'
import { LAB_LIMIT_MS, nodesAt, type Started, startNodes, type TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/tunnels', { timeoutMs: LAB_LIMIT_MS })

const COUNT = 4
/** Seconds on a good machine; one with much else to do takes minutes. */
const MESHED_WITHIN_MS = 240_000

/** Many routers drop an idle connection after this long. */
const FORGET_S = 30
/** WireGuard sends a final keepalive this long after it last received data. */
const WORDLESS_S = 10

let lab: Started
let inner: string
let operator: Operator
let deb: string
let seed: string

test.before(async () => {
  deb = await ensurePackage()
  lab = await startNodes(COUNT)
  inner = `${lab.lab.name}-inner`
  operator = new Operator(lab.lab)
  seed = operator.seed('nodes')
})

test.after(async () => {
  await lab.remove()
  await removeNetwork(inner)
})

const nodes = (...positions: number[]): TestNode[] => nodesAt(lab, ...positions)
const node = (position: number): TestNode => nodes(position)[0] as TestNode

const install = (all: readonly TestNode[]) => joinNodes(all, deb, seed)

test('nodes that have a seed only reach one another over the mesh', async () => {
  await install(nodes(1, 2, 3))
  await awaitPings(nodes(1, 2, 3), MESHED_WITHIN_MS)
})

test('the first mesh waits for no reload of systemd, and is there at the next boot too', async () => {
  await until('cos0 is enabled', async () => {
    return (await node(1).sh('systemctl is-enabled cos0')).stdout === 'enabled\n'
  })
  const before = await node(1).read("journalctl -o cat | sed '/^Started cos0/q'")
  assert.doesNotMatch(before, /Reload.* requested.*cluster-os-mesh/)
})

test('the keys of the tunnels are those of the signed records', async () => {
  const members = await membersOn(node(1))
  const others = members
    .filter(({ isSelf }) => !isSelf)
    .map(({ wireguardKey = '' }) => wireguardKey)
  const peers = await node(1).read('wg show cos0 peers')
  assert.deepEqual(peers.split('\n').toSorted(), others.toSorted())
})

test.campaign(
  'an interface that somebody has deleted, taken down or left bare is made again',
  async () => {
    // A run that is still going may have made it again by then.
    const said = await node(1).read('ip link del cos0; cluster-os doctor; ls /sys/class/net')
    assert.match(said, /interface cos0 is gone|^cos0$/m)
    const down = await node(2).read(
      'ip link set cos0 down; cluster-os doctor; ip link show cos0 up',
    )
    assert.match(down, /interface cos0 is down|cos0: </)
    await node(3).read('ip -4 address flush dev cos0')
    const isWhole = 'test $(ip -o address show dev cos0 up scope global | wc -l) = 2'
    await Promise.all(nodes(1, 2, 3).map((one) => untilThere(one, isWhole)))
    await awaitPings(nodes(1, 2, 3), MESHED_WITHIN_MS)
  },
)

test.campaign('an interface that is deleted just as a play ends is made again', async () => {
  const watched = '/var/lib/cluster-os/roles/mesh/watch-0'
  const isIdle = 'test $(systemctl is-active cluster-os-mesh) = inactive'
  await untilThere(node(1), `test -e ${watched}/good && ${isIdle}`)
  // A play's last step records the state that drift is measured against.
  await node(1).read(`ip link del cos0; sleep 2; /usr/lib/cluster-os/watch keep ${watched}`)
  await untilThere(node(1), 'test -e /sys/class/net/cos0')
  await awaitPings(nodes(1, 2, 3), MESHED_WITHIN_MS)
})

test('who joins gets its tunnels, and one that is in use loses nothing meanwhile', async () => {
  const address = await overlayOf(node(2))
  const pinging = node(1).sh(`echo $$ > /run/ping.pid; exec ping -i 0.2 ${address}`)
  await install(nodes(4))
  await awaitPings(lab.nodes, MESHED_WITHIN_MS)
  await node(1).read('kill -INT $(cat /run/ping.pid)')
  assertNoneLost((await pinging).stdout)
})

test.campaign(
  'who comes back with another identity has tunnels by the key of that one',
  async () => {
    // Tunnels stand before the run that makes them has ended, which writes there until then.
    const runs = "cluster-os-mesh 'cluster-os-role-*' 'cluster-os-act-*'"
    await node(4).read('systemctl stop cluster-os')
    await node(4).read(`systemctl stop ${runs}; systemctl reset-failed`)
    await node(4).read('rm -rf /var/lib/cluster-os/*')
    // Addresses are those of the new node from when there are any.
    await node(4).read('ip address flush dev cos0')
    await putSeed(node(4).container, seed)
    await node(4).read('systemctl start cluster-os')
    await awaitPings(lab.nodes, MESHED_WITHIN_MS)
    const key = await node(4).read("cluster-os id | sed -n 's/^wireguard *//p'")
    assert.equal(await node(4).read('wg show cos0 public-key'), key)
  },
)

test('nobody keeps a tunnel to who was revoked', async () => {
  // Others may still have the identity that it had before as alive, under the same name.
  const revoked = (await membersOn(node(4))).find(({ isSelf }) => isSelf)
  assert.ok(revoked !== undefined)
  const statement = operator.revoke(['revoke', revoked.id])
  const add = 'base64 -d > /root/r && cluster-os statement add /root/r'
  await $({
    input: statement.toString('base64'),
  })`docker exec -i ${node(1).container} sh -c ${add}`
  await until('no tunnel to the revoked is left', async () => {
    const peers = await Promise.all(nodes(1, 2, 3).map((one) => one.read('wg show cos0 peers')))
    return peers.every((keys) => !keys.includes(revoked.wireguardKey ?? ''))
  })
})

async function setAdvertised(one: TestNode, addresses: readonly string[]): Promise<void> {
  const settings = `advertise: [${addresses.join(', ')}]\n`
  await put(one, Buffer.from(settings), '/etc/cluster-os/agent.yml')
  await one.read('cluster-os reload')
}

test.campaign(
  'tunnels go where a machine has a network, though members name another address first',
  async () => {
    const rest = nodes(1, 2, 3)
    await Promise.all(rest.map((one, at) => setAdvertised(one, [`192.0.2.${at + 1}:4665`])))
    for (const one of rest) {
      const listed = "grep -c '^Endpoint = 192.0.2' /etc/cluster-os/wireguard/cos0.conf"
      await untilThere(one, `test "$(${listed})" = ${rest.length - 1}`)
    }
    // What they know from before is forgotten.
    await Promise.all(rest.map((one) => one.read('systemctl restart cos0')))
    await awaitPings(rest, MESHED_WITHIN_MS)
    // Gates are there too, though their interface is another one by now.
    const addresses = await Promise.all(rest.map(overlayOf))
    await Promise.all(
      rest.map((one, at) => {
        const next = addresses[(at + 1) % rest.length]
        return untilThere(one, `bash -c '</dev/tcp/${next}/4665' 2>&-`)
      }),
    )
  },
)

test('doctor names members that are alive behind a firewall which lets no tunnel through', async () => {
  const rule = 'chain in { type filter hook input priority 0; udp dport 51820 drop; };'
  await node(1).read(`nft 'table inet cut { ${rule} }' && systemctl restart cos0`)
  // As if the tunnels had had their time. The run after the revocation may still write the file.
  const ask = "touch -d '1 minute ago' /run/cos0.endpoints; cluster-os doctor || true"
  await until('doctor names them and the port', async () =>
    /no tunnel reaches them: node2, node3\n.*UDP port 51820/.test(await node(1).read(ask)),
  )
  await node(1).read('nft delete table inet cut')
})

/**
 * Leaves a node only the way through another, which puts its own address in place of the node's, as
 * the routers of homes do, and forwards the port of the agent to it.
 */
async function putBehind(one: TestNode, router: TestNode): Promise<void> {
  const { ipv4Prefix } = await ensureNetwork({ ...lab.lab, name: inner })
  const [inside, gateway] = [one, router].map(({ index }) => `${ipv4Prefix}.${index + 10}`)
  await $`docker network connect --ip ${gateway} ${inner} ${router.container}`
  await $`docker network connect --ip ${inside} ${inner} ${one.container}`
  await $`docker network disconnect ${lab.lab.name} ${one.container}`
  const rules = `table ip router {
    ct timeout short {
      protocol udp
      policy = { replied: ${FORGET_S} }
    }
    chain forgetful {
      type filter hook prerouting priority -150
      meta l4proto udp ct timeout set "short"
    }
    chain in {
      type nat hook prerouting priority -100
      ip daddr ${router.ipv4} udp dport 4665 dnat to ${inside}
    }
    chain out {
      type nat hook postrouting priority 100
      ip saddr ${ipv4Prefix}.0/24 masquerade
    }
  }`
  await router.read(`systemctl stop cluster-os.path cluster-os cos0; nft '${rules}'`)
  await one.read(`ip route replace default via ${gateway}; ip -6 route del default`)
  const others = lab.nodes.filter((each) => each !== one && each !== router)
  // The machine below all of them would forward too.
  await Promise.all(others.map((each) => each.read(`ip route add unreachable ${ipv4Prefix}.0/24`)))
}

test.campaign(
  'a member behind a router is reached by its tunnels, also after a while of silence',
  async () => {
    const [one, other, inside, router] = lab.nodes as [TestNode, TestNode, TestNode, TestNode]
    await Promise.all([one, other].map((each) => setAdvertised(each, [])))
    await setAdvertised(inside, [`${router.ipv4}:4665`])
    await putBehind(inside, router)
    await awaitPings([one, other, inside], MESHED_WITHIN_MS)
    const address = await overlayOf(inside)
    // Agents say something to one another all the time; tunnels stay without them.
    await Promise.all([one, other, inside].map((each) => each.read('systemctl stop cluster-os')))
    await pause(systemClock, (WORDLESS_S + FORGET_S + 5) * 1000)
    await Promise.all([one, other].map((each) => each.read(`ping -c 1 -W 2 ${address}`)))
  },
)

test('who has its package purged keeps nothing of the mesh', async () => {
  await node(3).read('dpkg --purge cluster-os')
  const left = 'ls /etc/systemd/system/cos0.service /usr/local/sbin/cos0-mesh /sys/class/net/cos0'
  assert.match((await node(3).sh(`${left} 2>&1`)).stdout, /^(ls: cannot access [^\n]*\n?){3}$/)
})

test.run()
