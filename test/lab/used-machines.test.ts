// (Campaign.) `setup`, whole and as a user with sudo, on machines that have their owners' software
// and none of the services' packages: node1 has ufw and a desktop, and node2 has Docker.
import assert from 'node:assert/strict'
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import { shareNetworkSettings } from '../../lab/create.ts'
import { copyPacked, packedFor } from '../../lab/packed.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { deployHello } from './kubernetes.ts'
import { LAB_LIMIT_MS, type Ran, type Started, startNodes, type TestNode } from './nodes.ts'
import { Workstation } from './workstation.ts'

const test = labSuite('lab/used-machines', { timeoutMs: 2 * LAB_LIMIT_MS, campaign: true })

const SERVICES = 'users,slurm,system,environments,kubernetes'
const INSTALL = 'DEBIAN_FRONTEND=noninteractive apt-get -qy --no-install-recommends install'
const INSTALLED = `dpkg-query -W -f '\${db:Status-Status} \${Package}\\n' | sed -n 's/^installed //p'`
const CAN_SUSPEND =
  'busctl call org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager CanSuspend'

/** As Debian's installer leaves a machine. Both time daemons would query a public pool. */
const AS_INSTALLED = `set -e
  for unit in chrony systemd-timesyncd; do
    mkdir -p /etc/systemd/system/$unit.service.d
    printf '[Unit]\\nConditionPathExists=/nowhere\\n' > /etc/systemd/system/$unit.service.d/lab.conf
  done
  apt-get -q update; ${INSTALL} busybox systemd-timesyncd`

/** Debian's archive lacks Docker's own packages. These are empty, with the same relations. */
const DOCKERS_OWN = `set -e; cd /srv
  build() {
    mkdir -p $1/DEBIAN
    printf "Package: $1\\nVersion: 9\\nArchitecture: all\\nMaintainer: test\\nDescription: test\\n$2\\n" > $1/DEBIAN/control
    dpkg-deb --build $1
  }
  build containerd.io 'Provides: containerd, runc\\nConflicts: containerd, runc'
  build docker-ce 'Depends: containerd.io'
  dpkg -i containerd.io.deb docker-ce.deb`

let started: Started
let desk: Workstation
let [one, two] = [] as unknown as [TestNode, TestNode]
let refusal = ''

const asUser = (script: string): Promise<Ran> => desk.sh(`runuser -l ops -c ${quoteWord(script)}`)
const setup = (flags: string): Promise<Ran> =>
  asUser(`cluster-os setup --name room --hosts ops@${one.ipv4},ops@${two.ipv4} --user ada \\
    --password-file password ${flags}`)
const packages = (): Promise<string[][]> =>
  Promise.all([one, two].map(async (node) => (await node.read(INSTALLED)).split('\n')))

test.before(async () => {
  const packed = await packedFor(SERVICES.split(','))
  started = await startNodes(2)
  ;[one, two] = started.nodes as [TestNode, TestNode]
  desk = await Workstation.start(started.lab)
  await shareNetworkSettings(started.nodes)
  await Promise.all([
    desk.installTarball(),
    ...started.nodes.map((node) => copyPacked(node, packed)),
    one.read(`${AS_INSTALLED} ufw; ufw allow 22/tcp; ufw --force enable
      ln -s /usr/lib/systemd/system/getty@.service /etc/systemd/system/display-manager.service`),
    two.read(`${AS_INSTALLED}; ${DOCKERS_OWN}`),
  ])
  await desk.read(`cp -r .ssh password /home/ops; cp /mnt/lab/id_ed25519.pub ~ops/.ssh
    chown -R ops: /home/ops`)
})

test.after(async () => {
  await desk.remove()
  await started.remove()
})

test('it names each conflict with its cure, and changes nothing', async () => {
  const before = await packages()
  const { exitCode, stdout } = await setup('')
  assert.match(stdout, /FAILED .*ufw would block the other nodes; run there: ufw allow from \d/)
  assert.match(stdout, /FAILED .*conflict with docker-ce containerd\.io; change to Debian's Docker/)
  assert.equal(exitCode, 2)
  assert.deepEqual(await packages(), before)
  refusal = stdout
})

test('after the cures it ends with jobs and pods, and has removed only the time daemon', async () => {
  await one.read(/run there: (ufw .*)/.exec(refusal)?.[1] ?? 'false')
  // Docker sets the policy if it finds forwarding off, as at a boot.
  await two.read(`sysctl -w net.ipv4.ip_forward=0; ${INSTALL} docker.io`)
  assert.doesNotMatch((await one.sh(CAN_SUSPEND)).stdout, /"no"/)
  const before = await packages()
  const { exitCode, stdout, stderr } = await setup(`--services ${SERVICES} --no-science`)
  assert.equal(exitCode, 0, stdout + stderr)
  assert.match(
    stdout,
    /note .*chrony will replace systemd-timesyncd\n.*no longer suspend[^]*Step 1/,
  )
  assert.match(stdout, /^ok +MPI job +allreduce of 2 ranks .* as ada$/m)
  assert.match(stdout, /^ok +Kubernetes DNS +2 of 2 pods/m)
  const after = await packages()
  const removed = before.map((names, at) => names.filter((name) => !after[at]?.includes(name)))
  assert.deepEqual(removed, [['systemd-timesyncd'], ['systemd-timesyncd']])
  await two.read('systemctl is-active docker')
})

test("pods reach other nodes through Docker's and ufw's policy, by the role's chain", async () => {
  const isServer = (await one.sh('systemctl is-active kube-etcd')).exitCode === 0
  await deployHello(isServer ? one : two)
  for (const [from, to] of [
    [one, two],
    [two, one],
  ] as const) {
    const pod = await from.read(`kubectl get pods --field-selector spec.nodeName=${to.name} \\
      -o jsonpath='{.items[0].status.podIP}'`)
    const fetch = `timeout 3 busybox wget -qO- http://${pod}:8080`
    assert.equal(await from.read(fetch), `hello from ${to.name}`)
    await to.read('iptables -S | grep -x -- "-P FORWARD DROP" && iptables -F KUBE-POD-NETWORK')
    assert.notEqual((await from.sh(fetch)).exitCode, 0)
  }
})

test('a node cannot be suspended, and still powers off as an idle one does', async () => {
  assert.equal(await one.read(CAN_SUSPEND), 's "no"')
  await one.sh('systemctl poweroff')
  await $`docker wait ${one.container}`
})

test("the image's build finds a Node that is only on the user's path", async () => {
  await desk.read(`apt-get -q update; ${INSTALL} make`)
  // A checkout whose build only names its Node.
  const { stdout, stderr } = await asUser(`set -e; mkdir -p nvm/bin src/images
    ln -s /usr/local/bin/node nvm/bin; PATH=$HOME/nvm/bin:$PATH; cd src
    echo '{"version": "1"}' > package.json; mkdir -p dist/image/debian13
    touch images/images.mk dist/image/debian13/cluster-os-1-debian13-amd64.img.zst
    echo 'image: ; @echo "$$(id -un) has $$(command -v node)"; false' > Makefile
    cluster-os setup --name room --image build -o stick --user none --password-file ../password`)
  assert.match(stdout, /^root has \/home\/ops\/nvm\/bin\/node$/m, stdout + stderr)
})

test.run()
