// Goal: members reach one another over the overlay by SSH, and nobody else does, by whatever way.
// Method: nodes with the package and a mesh made by its own playbook; a program of root's on one
// asks the gates of others, and intruders have all that a member's disk holds.
import assert from 'node:assert/strict'
import { pause, systemClock } from '../../agent/src/shared/sys/clock.ts'
import { ensurePackage, installAgent, Operator } from '../../lab/agents.ts'
import { giveClientKey, writeKnownHosts } from '../../lab/keys.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { areLed, membersOn, rolesOn, untilAllList } from './agents.ts'
import { askBy, putAsker, type Said } from './gate/asker.ts'
import { LAB_LIMIT_MS, nodesAt, type Started, startNodes, type TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/gate', { timeoutMs: LAB_LIMIT_MS })

const COUNT = 3
const FOLDER = '/run/cluster-os-gate'
const MESH = '/usr/share/cluster-os/playbooks/site.yml'

let lab: Started
let operator: Operator
/** By position. */
const ids = new Map<number, string>()
const ipv6 = new Map<number, string>()

const node = (position: number): TestNode => nodesAt(lab, position)[0] as TestNode

test.before(async () => {
  const deb = await ensurePackage()
  lab = await startNodes(COUNT)
  operator = new Operator(lab.lab)
  const seed = operator.seed('stick')
  await Promise.all(lab.nodes.map((one) => installAgent(one.container, deb, seed)))
  await untilAllList(lab.nodes, lab.nodes)
  writeKnownHosts(lab.lab, lab.nodes)
  await giveClientKey(lab.lab, node(1))
  await putAsker(lab)
  for (const one of await membersOn(node(1))) {
    const position = Number(one.hostname.replace('node', ''))
    ids.set(position, one.id)
    ipv6.set(position, one.overlayIpv6)
  }
})

test.after(async () => {
  await lab.remove()
})

function ask(from: number, verb: string, to: number, more = ''): Promise<Said> {
  const words = `${ids.get(from)} ${verb} ${ids.get(to)} ${more}`
  return askBy(node(from), words)
}

const isServed = async (one: TestNode): Promise<boolean> =>
  (await one.sh("ss -Hltn 'sport = :4665' | grep -q cos0")).exitCode === 0

test('without an overlay there is no sshd of the gate, and nothing fails', async () => {
  for (const one of lab.nodes) {
    assert.equal(await one.read('systemctl is-active cluster-os-gate || true'), 'inactive')
    assert.equal(await one.read('systemctl --failed --no-legend'), '')
  }
})

test('once there is one each member reaches each other', async () => {
  await node(1).read(`cluster-os run -i cluster ${MESH}`)
  for (const one of lab.nodes) await until(`${one.name} serves`, () => isServed(one))
  for (const [from, to] of [
    [1, 2],
    [2, 3],
    [3, 1],
  ] as const) {
    const { protocol, error } = await ask(from, 'hello', to)
    if (protocol === 1) continue
    const state = 'wg; ss -ltn; journalctl -n 40 -o short-precise -u cos0 -u "cluster-os*"'
    const states = await Promise.all([from, to].map((at) => node(at).read(state)))
    assert.fail([`node${from} to node${to}: ${error}`, ...states].join('\n'))
  }
})

test('an operator works on all members by its key, without any other', async () => {
  const password = await operator.moveTo(node(1).container)
  await node(1).read('mv /root/.ssh /root/.ssh-away')
  const byGate = `-i cluster --operator ${password.join(' ')}`
  const told = await node(1).read(`cluster-os exec all ${byGate} -a 'hostname; id -un' -m shell -v`)
  for (const one of lab.nodes) assert.match(told, new RegExp(`${one.name}\\s+root`))
  const asOps = await node(1).read(`cluster-os exec all ${byGate} -u ops -a 'id -un' -v`)
  assert.equal(asOps.match(/^ops$/gm)?.length, COUNT, asOps)
  const again = await node(1).read(`cluster-os run ${byGate} ${MESH}`)
  assert.doesNotMatch(again, /changed=[1-9]|(?:failed|unreachable)=[1-9]/)
  assert.match(await node(2).read('journalctl -u cluster-os'), /operator logged in/)
  const without = await node(1).sh(`cluster-os exec all -i cluster -m ping`)
  assert.equal(without.exitCode, 4)
  await node(1).read('mv /root/.ssh-away /root/.ssh')
  await until('nothing of it is left', async () => {
    const units = "systemctl list-units --all --no-legend 'cluster-os-login*'"
    return (await Promise.all(lab.nodes.map((one) => one.read(units)))).join('') === ''
  })
})

test('a blob goes to another member and on to a third', async () => {
  await node(1).read('head -c 20000000 /dev/urandom > /root/blob')
  const { digest, error } = await ask(1, 'send', 2, '/root/blob')
  assert.equal(error, undefined)
  assert.equal((await ask(3, 'fetch', 2, digest)).error, undefined)
  const [, sum] = await Promise.all([1, 3].map((at) => node(at).read(SUMS)))
  assert.ok(sum?.startsWith(digest ?? '-'), sum)
})

const SUMS = 'cat /root/blob /tmp/ask-blobs/*/* 2>/dev/null | sha256sum'

test('a disk that is full takes no blob, and the agent goes on', async () => {
  const blobs = '/var/lib/cluster-os/blobs'
  const within = 'nsenter -t $(systemctl show -p MainPID --value cluster-os) -m'
  await node(3).read(`mkdir -p ${blobs} && ${within} mount -t tmpfs -o size=8m tmpfs ${blobs}`)
  const { error } = await ask(1, 'send', 3, '/root/blob')
  assert.equal(error, 'full')
  assert.equal((await ask(1, 'hello', 3)).protocol, 1)
  await node(3).read(`${within} umount ${blobs}`)
})

/** What has all that member 1 has, and comes by another way than the overlay. */
const sshFrom = (folder: string, to: number, host: string, options = ''): string =>
  `ssh -F /dev/null -o BatchMode=yes -o ConnectTimeout=3 -o StrictHostKeyChecking=yes ` +
  `-o UserKnownHostsFile=${folder}/known_hosts -o HostKeyAlias=${ids.get(to)} ` +
  `-i ${folder}/user_key -p 4665 ${options} _cluster-os@${host} </dev/null`

test('the gate answers on no address of the network', async () => {
  const { exitCode, stderr } = await node(1).sh(sshFrom(FOLDER, 2, node(2).ipv4))
  assert.equal(exitCode, 255)
  assert.match(stderr, /refused/)
})

test.campaign(
  'who sends from an address of the overlay by another interface is dropped',
  async () => {
    const address = ipv6.get(2) ?? ''
    // Beside the overlay, with the address, the keys and a route of member 1.
    await node(1).read(
      `ip -6 route replace ${address} via ${node(2).ipv6} dev eth0 src ${ipv6.get(1)}`,
    )
    const reached = await node(1).sh(sshFrom(FOLDER, 2, address))
    assert.match(reached.stderr, /timed out/)
    // Any other service of the machine is behind the same rule.
    const bySystem = `ssh -o BatchMode=yes -o ConnectTimeout=3 -p 22 ${address} </dev/null`
    assert.match((await node(1).sh(bySystem)).stderr, /timed out/)
    await node(2).read('nft delete table inet cluster_os_gate')
    assert.doesNotMatch((await node(1).sh(bySystem)).stderr, /timed out/)
    // The gate's sshd listens on the overlay's interface alone, whatever became of the rule.
    assert.match((await node(1).sh(sshFrom(FOLDER, 2, address))).stderr, /refused/)
    await node(2).read('systemctl reload cluster-os-gate && nft list table inet cluster_os_gate')
    await node(1).read(`ip -6 route replace ${address} dev cos0 proto static`)
    assert.equal((await ask(1, 'hello', 2)).protocol, 1)
  },
)

test('members come in as before where systemd has reloaded the agent', async () => {
  await node(2).read('systemctl reload cluster-os')
  assert.equal((await ask(1, 'hello', 2)).protocol, 1)
})

test('other addresses are followed, and connections stay', async () => {
  const held = askBy(node(1), `${ids.get(1)} hold ${ids.get(2)}`)
  await until('it holds', async () => (await wiresOn(2)) === 1)
  await node(2).read('ip address add fd99::2/128 dev cos0 nodad')
  const listens = async (): Promise<boolean> =>
    (await node(2).sh("ss -Hltn 'sport = :4665' | grep -q fd99::2")).exitCode === 0
  await until('it listens there too', listens)
  assert.equal(await wiresOn(2), 1)
  await node(2).read('ip address del fd99::2/128 dev cos0')
  await until('it does not any more', async () => !(await listens()))
  await node(1).read("pkill -f '[a]sk.mjs.* hold'")
  await held
  await until('it ends with who held it', async () => (await wiresOn(2)) === 0)
})

const wiresOn = async (position: number): Promise<number> =>
  Number(await node(position).read('pgrep -c -u _cluster-os -x gate || true'))

test('an agent that asks for its gate while it is being stopped stops all the same', async () => {
  // As a round at work does, this unit holds the stop up.
  const bound = '-p BindsTo=cluster-os.service -p After=cluster-os.service -p KillSignal=CONT'
  await node(2).read(`systemd-run -q --collect -u holder ${bound} sleep infinity`)
  await node(2).read('systemctl --no-block stop cluster-os')
  await until('sshd is gone', async () => !(await isServed(node(2))))
  await node(2).read('ip address add fd99::3/128 dev cos0 nodad')
  const isAsked = "systemctl is-active cluster-os-gate || systemctl list-jobs | grep 'gate.* start'"
  await untilThere(node(2), isAsked)
  await node(2).read('systemctl kill holder')
  await untilThere(node(2), 'test -z "$(systemctl list-jobs --no-legend)"')
  const states = await node(2).read('systemctl is-active cluster-os cluster-os-gate || true')
  await node(2).read('ip address del fd99::3/128 dev cos0 && systemctl start cluster-os')
  await until('it serves', () => isServed(node(2)))
  assert.equal(states, 'inactive\ninactive')
})

test('an agent that ends takes its gate with it, and one that is killed is back with it', async () => {
  await node(2).read('systemctl stop cluster-os')
  await until('sshd is gone', async () => !(await isServed(node(2))))
  assert.equal(await node(2).read('nft list tables | grep -c cluster_os_gate || true'), '0')
  await node(2).read('systemctl start cluster-os')
  await until('it serves', () => isServed(node(2)))
  await node(2).read('systemctl kill -s KILL cluster-os')
  await pause(systemClock, 1000)
  await until('it serves again', () => isServed(node(2)))
  await until('it answers', async () => (await ask(1, 'hello', 2)).protocol === 1)
})

test.campaign('a steady gate logs nothing', async () => {
  // The agent that was killed may have coordinated something.
  await until('all have their coordinators, and vote', async () => {
    const voters = (await rolesOn(node(1)))?.voters.length
    return voters === COUNT && (await areLed(lab.nodes))
  })
  const since = (Date.now() / 1000).toFixed(3)
  await pause(systemClock, 10_000)
  const units = '-u cluster-os -u cluster-os-gate'
  assert.equal(await node(1).read(`journalctl ${units} -q -o cat --since @${since}`), '')
})

test('of a revoked member all is ended, everywhere', async () => {
  const held = askBy(node(3), `${ids.get(3)} hold ${ids.get(2)}`)
  await until('it holds', async () => (await wiresOn(2)) === 1)
  const statement = operator.revoke(['revoke', ids.get(3) ?? ''])
  const take = 'base64 -d > /root/r && cluster-os statement add /root/r'
  await $({
    input: statement.toString('base64'),
  })`docker exec -i ${node(2).container} sh -c ${take}`
  const keysOf = (at: number): Promise<string> =>
    node(at).read(`grep -c ${ids.get(3)} ${FOLDER}/authorized_keys || true`)
  await until('its key is out', async () => (await keysOf(2)) === '0')
  await until('its connection is ended', async () => (await wiresOn(2)) === 0)
  assert.equal((await held).error, 'gone')
  const sshds = "pgrep -c -f '[s]shd.*_cluster-os' || true"
  await until('its sshd is gone', async () => (await node(2).read(sshds)) === '0')
  for (const at of [1, 2]) {
    const host = ipv6.get(at) ?? ''
    assert.match((await node(3).sh(sshFrom(FOLDER, at, host))).stderr, /denied|verification/)
  }
})

test.run()
