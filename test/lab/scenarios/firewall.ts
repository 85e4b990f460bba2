// The firewall of the role mesh, on a cluster that began with `--services none`.
import assert from 'node:assert/strict'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { $ } from '../../../tooling/command.ts'
import { type Cluster } from '../cluster.ts'
import type { TestNode } from '../nodes.ts'
import { answering, type Target } from '../outsider.ts'
import { scenario } from '../scenario.ts'
import { untilThere } from '../wait.ts'

let cluster: Cluster
let node: TestNode

/** By port, the owner of its server: root, a local account, and two users of the cluster. */
const OWNERS = { 7000: 0, 7001: 1000, 7002: 23_456, 7003: 70_000 }
const USERS = 'roles: {users: {}}\nusers: {near: {uid: 23456}, far: {uid: 70000}}\n'

const SERVER = `import contextlib, socket, sys, threading
address = ("::", int(sys.argv[1]))
udp = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
udp.bind(address)
tcp = socket.create_server(address, family=socket.AF_INET6, dualstack_ipv6=True, backlog=5)
def serve():
    while True:
        tcp.accept()[0].close()
threading.Thread(target=serve).start()
while True:
    with contextlib.suppress(PermissionError):
        udp.sendto(*udp.recvfrom(9))`

const targetsOf = (...ports: number[]): Target[] =>
  ports.flatMap((port) =>
    [node.ipv4, node.ipv6].flatMap((host): Target[] => [
      ['tcp', host, port],
      ['udp', host, port],
    ]),
  )

async function assertOpen(...ports: number[]): Promise<void> {
  const all = targetsOf(...Object.keys(OWNERS).map(Number))
  assert.deepEqual(await answering(node, all), targetsOf(...ports))
}

async function configure(vars: string): Promise<void> {
  const ran = await cluster.desired.applyWith(`${USERS}vars: {${vars}}\n`, node, '--wait')
  assert.equal(ran.exitCode, 0, ran.stderr)
}

/** The number of its mesh addresses at which sshd answers an outsider. */
async function openMeshAddresses(): Promise<number> {
  const own = await node.read('ip -brief address show cos0 scope global')
  const hosts = own.match(/\S+(?=\/)/g) ?? []
  assert.equal(hosts.length, 2)
  return (
    await answering(
      node,
      hosts.map((host) => ['tcp', host, 22]),
    )
  ).length
}

const test = scenario<{ cluster: Cluster }>('firewall', async (lab) => {
  cluster = lab.cluster
  node = cluster.first
  for (const [port, uid] of Object.entries(OWNERS)) {
    await node.read(`systemd-run setpriv --reuid ${uid} python3 -c ${quoteWord(SERVER)} ${port}`)
    await untilThere(node, `ss -Htln sport = ${port} | grep .`)
  }
})

test("with user_ports: lan, users' ports are open and doctor names them", async () => {
  await configure('user_ports: lan')
  await assertOpen(7000, 7001, 7002, 7003)
  const { stdout } = await node.sh('cluster-os doctor')
  assert.match(stdout, /no role has declared .*7002\/tcp \(python3, (?:uid 23456|near)\)/)
})

test("by default, users' ports answer members and SSH tunnels only, also in a flood", async () => {
  await configure('')
  const flood = Array.from({ length: 300 }, (): Target => ['tcp', node.ipv4, 7002])
  assert.deepEqual(await answering(node, flood), [])
  await assertOpen(7000, 7001)
  await cluster.up[1]?.read(`timeout 60 bash -c '</dev/tcp/${node.ipv4}/7002'`)
  const { folder } = cluster.started.lab
  const ssh = ['-i', `${folder}/id_ed25519`, '-o', `UserKnownHostsFile=${folder}/known_hosts`]
  await $`ssh ${ssh} -W localhost:7002 root@${node.ipv4} </dev/null`
  const { stdout } = await node.sh('cluster-os doctor')
  assert.match(stdout, /no role has declared .*7001\/tcp/)
  assert.doesNotMatch(stdout, /700[23]\//)
})

test('lan_ports opens a port, and doctor reports a wrong entry', async () => {
  // As a template, it passes the check before signing.
  const wrong = '"7003 accept; } {{ 1 }}"'
  await configure(`lan_ports: [7000-7002, 7000-7002/udp, ${wrong}]`)
  await assertOpen(7000, 7001, 7002)
  const { exitCode, stdout } = await node.sh('cluster-os doctor')
  assert.equal(exitCode, 1)
  assert.match(stdout, /^lan_ports takes a list/m)
  assert.doesNotMatch(stdout, /no role has declared/)
  await configure('')
})

test('mesh addresses are closed from the boot on, and a deleted table returns', async () => {
  const agent = 'cluster-os.service cluster-os.path'
  await node.read(`systemctl disable ${agent}`)
  await node.restart()
  assert.equal(await openMeshAddresses(), 0)
  await node.read('nft delete table inet cluster_os')
  assert.equal(await openMeshAddresses(), 2)
  await node.read(`systemctl enable --now ${agent}`)
  const isLoaded = 'nft list table inet cluster_os | grep drop'
  for (const verb of ['delete', 'flush']) {
    await cluster.ready('mesh')
    await untilThere(node, `${isLoaded} && nft ${verb} table inet cluster_os`)
  }
  await untilThere(node, isLoaded)
})

export { test as firewall }
