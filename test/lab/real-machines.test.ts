// Goal: the mesh and the gate work under conditions that real machines have and the lab's image
// has not. Method: two nodes, changed to be like such machines.
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { awaitPings } from '../../lab/pings.ts'
import { labSuite } from '../harness.ts'
import { overlayOf, put } from './agents.ts'
import { Cluster, CONVERGED_MS } from './cluster.ts'
import { clusterOs, runSite } from './engine.ts'
import { LAB_LIMIT_MS, startNodes, type TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/real-machines', { timeoutMs: LAB_LIMIT_MS })

/** What Ubuntu's AppArmor profile allows: no key file outside /etc/wireguard, not even as input. */
const CONFINED_WG = `#!/bin/sh
case "$*" in *private-key\\ /etc/cluster-os/*) echo 'fopen: Permission denied' >&2; exit 1 ;; esac
if test -f /dev/stdin || test -f /dev/stdout; then echo 'wg: Permission denied' >&2; exit 1; fi
exec /usr/bin/wg "$@"
`
const INSTALL = 'apt-get -q update && DEBIAN_FRONTEND=noninteractive apt-get -qy install'

let cluster: Cluster
let one: TestNode
let two: TestNode

test.before(async () => {
  cluster = await Cluster.start(2, 'none')
  ;[one, two] = cluster.started.nodes as [TestNode, TestNode]
})
test.after(() => cluster.started.remove())

test("a mesh that fails says why in its unit's journal, with the way out", async () => {
  await one.read('ip route add blackhole 10.0.0.0/8')
  await cluster.join(one)
  const said = "journalctl -u cluster-os-mesh | grep 'mesh has failed: .*overlaps.*init --ipv4'"
  await untilThere(one, said)
})

test.campaign('doctor reports a mesh that never came up', async () => {
  await untilThere(one, "cluster-os doctor | grep 'mesh has never come up'")
})

test('the mesh needs no archive, no package wireguard-go and no key file for wg', async () => {
  await one.read('ip route del blackhole 10.0.0.0/8')
  await two.read(`cp -L /usr/bin/wireguard-go /usr/local/bin && dpkg --purge wireguard-go
    mv /etc/apt/sources.list /root; rm -rf /var/lib/apt/lists/*`)
  await put(two, Buffer.from(CONFINED_WG), '/usr/local/bin/wg')
  await two.read('chmod 755 /usr/local/bin/wg')
  await cluster.join(two)
  await awaitPings([one, two], CONVERGED_MS)
})

test("the gate accepts connections after the machine's own SSH was stopped", async () => {
  const scan = `ssh-keyscan -t ed25519 -p 4665 ${await overlayOf(two)} | grep ssh-ed25519`
  await untilThere(one, scan)
  await two.read('systemctl stop ssh')
  await one.read(scan)
  await two.read('systemctl start ssh')
})

test("the gate's sshd has no penalties for a slow member", async () => {
  const settings = await two.read('sshd -G -f /run/cluster-os-gate/sshd_config')
  assert.match(settings, /^persourcepenalties no$/m)
})

test("doctor counts packets from the mesh's network that arrive outside it", async () => {
  const neighbour = (await overlayOf(one)).replace(/\d+\.\d+$/, '255.254')
  await one.read(`ip address add ${neighbour} dev lo; ping -c 1 -W 1 -I ${neighbour} ${two.ipv4}
    ip address del ${neighbour}/32 dev lo`)
  assert.match(
    await two.read('cluster-os doctor; :'),
    /1 packets from the mesh's network .*\n.*--ipv4/,
  )
})

test.campaign('a tunnel leaves a first address that lies on another wire', async () => {
  // Both have 192.0.2.0/24 on a veth pair that leads nowhere, and name that address first.
  for (const node of [one, two]) {
    const own = `192.0.2.${node.index}`
    await node.read(`ip link add vethnas type veth peer name vethend; ip link set vethend up
      ip address add ${own}/24 dev vethnas; ip link set vethnas up
      echo 'advertise: [${own}:4665]' > /etc/cluster-os/agent.yml; cluster-os reload`)
  }
  const listed = "grep '^Endpoint = 192.0.2' /etc/cluster-os/wireguard/cos0.conf"
  for (const node of [one, two]) await untilThere(node, listed)
  // As after a boot, neither knows the other's last endpoint.
  for (const node of [one, two]) await node.read('systemctl stop cos0; rm /run/cos0.endpoints')
  for (const node of [one, two]) await node.read('ip neigh flush dev vethnas; systemctl start cos0')
  await awaitPings([one, two], CONVERGED_MS)
})

test.campaign('needrestart leaves the agent alone after a library was replaced', async () => {
  const started = 'systemctl show -P InvocationID cluster-os cos0'
  const before = await one.read(started)
  await one.read(`${INSTALL} needrestart && ${INSTALL} --reinstall libstdc++6`)
  const said = await one.read('needrestart -r a -l 2>&1')
  assert.match(said, /deferred:[^]*cluster-os\.service/)
  assert.equal(await one.read(started), before)
})

test.campaign('become works with sudo-rs, and sudo gets a wrong password only once', async () => {
  await one.read(`${INSTALL} sudo-rs && useradd -m asked && echo asked:secret7 | chpasswd
    cp -r /root/.ssh /home/asked && chown -R asked /home/asked
    echo 'asked ALL=(ALL) ALL' > /etc/sudoers.d/asked
    sed -i '1a auth optional pam_exec.so expose_authtok log=/run/tried /bin/echo tried' /etc/pam.d/sudo`)
  for (const program of ['sudo', 'sudo-rs']) {
    const become = async (password: string): Promise<string> => {
      const variables = {
        ansible_user: 'asked',
        ansible_become_exe: program,
        ansible_become_password: password,
      }
      const words = ['-i', cluster.started.lab.inventory, '-b', '-e', JSON.stringify(variables)]
      return (await clusterOs(['exec', one.name, '-m', 'command', '-a', 'id -un', ...words])).stdout
    }
    assert.match(await become('secret7'), /^root$/m, program)
    await one.read(': > /run/tried')
    assert.match(await become('secret8'), /cannot become root/, program)
    // sudo-rs 0.2.5 takes the end of its input for another, empty password.
    if (program === 'sudo') assert.equal(await one.read('grep -c ^tried /run/tried'), '1')
  }
})

test.campaign("a link is repointed to and from a folder with uutils' mv", async () => {
  await one.read(`${INSTALL} rust-coreutils && mkdir -p /srv/a /srv/b && touch /srv/file
    ln -s /usr/lib/cargo/bin/coreutils/mv /usr/local/bin; ln -s /srv/a /srv/link`)
  for (const target of ['/srv/b', '/srv/file', '/srv/a']) {
    const args = `state=link src=${target} dest=/srv/link`
    const words = [one.name, '-m', 'file', '-a', args, '-i', cluster.started.lab.inventory]
    const { exitCode, stdout } = await clusterOs(['exec', ...words])
    assert.equal(exitCode, 0, stdout)
    assert.equal(
      await one.read('readlink /srv/link; find /srv/[ab] /srv/.link* -type l; :'),
      target,
    )
  }
  await one.read('rm /usr/local/bin/mv')
})

test.campaign('by hand, a name that a host cannot resolve costs only that tunnel', async () => {
  const lab = await startNodes(3)
  try {
    const [first, second, third] = lab.nodes as [TestNode, TestNode, TestNode]
    // No name server is asked.
    for (const node of lab.nodes)
      await node.read("sed -i 's/^hosts:.*/hosts: files/' /etc/nsswitch.conf")
    const names = join(lab.lab.folder, 'names.ini')
    writeFileSync(names, `${third.name} cos0_endpoint=only-known-elsewhere\n`)
    const { exitCode, stdout } = await runSite(lab.lab.inventory, ['-i', names])
    assert.equal(exitCode, 0, stdout)
    await awaitPings([first, second], CONVERGED_MS)
    assert.match(await first.read('journalctl -u cos0'), /cannot resolve only-known-elsewhere/)
    await first.read('systemctl is-active cos0-resolve.timer')
  } finally {
    await lab.remove()
  }
})

test.run()
