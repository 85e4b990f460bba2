// Tests of the package's lifecycle, shared by all distributions. apt installs, upgrades, removes
// and purges it, and the tests run in that order.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { programDigest } from '../../agent/src/cli/common/program-digest.ts'
import { releaseOf } from '../../agent/src/cluster/node/release.ts'
import { ensurePackage, installAgent, nodesWithout, Operator, putSeed } from '../../lab/agents.ts'
import { ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import { VERSION } from '../../tooling/step.ts'
import type { Suite } from '../harness.ts'
import { membersOn, untilAllList } from './agents.ts'
import { nodesAt, type Started, startNodes, type TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const DEB = '/root/cluster-os.deb'
const NEWER = '/root/cluster-os-newer.deb'
const NEWER_VERSION = `${releaseOf(VERSION)}.999`
const SETTINGS = '/etc/cluster-os/agent.yml'
const UNITS = ['cluster-os.path', 'cluster-os.service']

// What the system itself writes as it runs.
const UNCOMPARED = ['/var/lib/dpkg', '/var/log', '/var/cache', '/var/lib/apt', '/var/tmp', '/tmp']

let lab: Started
let operator: Operator
let deb: string
let filesBefore: string[]
/** Of the node under test, from the moment on when it joins. */
let id = ''

/** This node stays in the cluster, as an observer. */
const first = (): TestNode => nodesAt(lab, 1)[0] as TestNode
/** The package under test lives here. */
const node = (): TestNode => nodesAt(lab, 2)[0] as TestNode

export function packageTests(test: Suite, base: string): void {
  test.before(async () => {
    deb = await ensurePackage()
    lab = await startNodes(2, { base })
    operator = new Operator(lab.lab)
    await installAgent(first().container, deb, operator.seed('first'))
    await $`docker cp ${deb} ${node().container}:${DEB}`
    await makeNewer(node())
    filesBefore = await filesOf(node())
  })

  test.after(async () => {
    await lab.remove()
  })

  testInstalling(test)
  testUpgrading(test)
  testRemoving(test)
  testFailingAgent(test)
}

/** `NAME=value` of each of the names, in the order of the alphabet. */
const shown = (unit: string, names: string): Promise<string> =>
  node().read(`systemctl show ${unit} ${names.replaceAll(/\S+/g, '-p $&')} | sort | xargs`)

function testInstalling(test: Suite): void {
  test('without a seed the units are enabled, and nothing runs and nothing fails', async () => {
    await apt(node(), `install ${DEB}`)
    for (const unit of [...UNITS, 'cluster-os-executor.socket'])
      assert.equal(await node().read(`systemctl is-enabled ${unit}`), 'enabled')
    assert.equal(await isActive(node()), false)
    assert.equal(await failedUnits(node()), '')
  })

  test('both programs are compiled before their first start', async () => {
    const kept = await node().read('find /var/cache/cluster-os/node -type f -size +200k | wc -l')
    assert.equal(kept, '2')
  })

  test('a seed that comes later starts the agent, which joins', async () => {
    await putSeed(node().container, operator.seed('second'))
    await untilAllList(lab.nodes, lab.nodes)
    id = await idOn(node())
  })

  test('the agent has processors and memory where its machine is short of both', async () => {
    assert.equal(
      await shown('cluster-os', 'Slice Nice OOMScoreAdjust MemoryMin MemorySwapMax'),
      `MemoryMin=${96 * 2 ** 20} MemorySwapMax=0 Nice=-10 OOMScoreAdjust=-900 Slice=clusteros.slice`,
    )
    // What its slice lacks the service cannot have.
    assert.equal(
      await shown('clusteros.slice', 'CPUWeight MemoryMin ActiveState'),
      `ActiveState=active CPUWeight=1000 MemoryMin=${96 * 2 ** 20}`,
    )
    assert.equal(
      await shown('cluster-os', 'ProtectSystem CapabilityBoundingSet NoNewPrivileges'),
      'CapabilityBoundingSet= NoNewPrivileges=yes ProtectSystem=strict',
    )
  })

  test('the digest is that of the programs that were built, on every node', async () => {
    const built = programDigest(join(ROOT, 'dist/cluster-os.mjs'))
    const digests = await Promise.all(
      lab.nodes.map((one) => one.read('cluster-os version --digest')),
    )
    assert.deepEqual(digests, [built, built])
    assert.deepEqual(await nodesWithout(deb, lab.nodes), [])
  })
}

function testUpgrading(test: Suite): void {
  test('an upgrade runs another process of the same node with its own settings', async () => {
    const settings = '# of this machine\\nlabels: {rack: a1}\\n'
    await node().read(`printf '${settings}' > ${SETTINGS} && cluster-os reload`)
    const pid = await mainPid(node())
    await apt(node(), `install ${NEWER}`)
    assert.equal(await versionOn(node()), NEWER_VERSION)
    await untilSelf(node(), id)
    assert.notEqual(await mainPid(node()), pid)
    await untilAllList(lab.nodes, lab.nodes)
    assert.equal(await idSeenBy(first(), node()), id)
    assert.match(await node().read(`cat ${SETTINGS}`), /^# of this machine\nlabels: /)
    assert.equal(await failedUnits(node()), '')
  })

  test('an earlier patch is asked for, and keeps the node as an upgrade does', async () => {
    assert.notEqual((await node().sh(aptCommand(`install ${DEB}`))).exitCode, 0)
    await apt(node(), `install --allow-downgrades ${DEB}`)
    assert.notEqual(await versionOn(node()), NEWER_VERSION)
    await untilSelf(node(), id)
  })

  test('an agent that was stopped or disabled is so after an upgrade', async () => {
    await node().read('systemctl stop cluster-os')
    await apt(node(), `install ${NEWER}`)
    assert.equal(await isActive(node()), false)
    await node().read('systemctl disable cluster-os')
    await node().read(`dpkg --install ${DEB}`)
    assert.equal(await isActive(node()), false)
    assert.equal((await node().sh('systemctl is-enabled cluster-os')).stdout.trim(), 'disabled')
    await node().read('systemctl enable --now cluster-os')
    await untilSelf(node(), id)
  })
}

function testRemoving(test: Suite): void {
  test('a removed package leaves state and settings, and comes back as the same node', async () => {
    await apt(node(), 'remove cluster-os')
    assert.equal(await node().read('pgrep -c cluster-os || true'), '0')
    assert.equal(await node().read(`systemctl list-units --no-legend 'cluster*os*'`), '')
    assert.equal(await failedUnits(node()), '')
    await node().read(`test -e ${SETTINGS} && test -d /var/lib/cluster-os/identity`)
    await apt(node(), `install ${DEB}`)
    await untilSelf(node(), id)
    await untilAllList(lab.nodes, lab.nodes)
    assert.equal(await idSeenBy(first(), node()), id)
  })

  test('a purged package leaves nothing', async () => {
    await apt(node(), 'purge cluster-os')
    const after = await filesOf(node())
    const added = after.filter((path) => !filesBefore.includes(path))
    const lost = filesBefore.filter((path) => !after.includes(path))
    assert.deepEqual({ added, lost }, { added: [], lost: [] })
    assert.equal(await node().read(`find /run -name '*cluster-os*'`), '')
    assert.equal(await node().read(`systemctl list-units --all --no-legend 'cluster-os*'`), '')
    assert.equal(await failedUnits(node()), '')
  })

  test('where no systemd runs, in an image to be, units are enabled and purged again', async () => {
    const script = `cat > /tmp/it.deb && dpkg --install /tmp/it.deb && cd /etc/systemd/system
ls multi-user.target.wants/cluster-os.* && dpkg --purge cluster-os
find / -xdev -path /var/lib/dpkg -prune -o -path '*/cluster-os*' -print; ls /run`
    const said = await $({
      input: readFileSync(deb),
    })`docker run --rm -i ${node().image} sh -c ${script}`
    const listed = said.stdout
      .split('\n')
      .filter((line) => line.startsWith('multi-user.target.wants/'))
    assert.deepEqual(
      listed,
      UNITS.map((unit) => `multi-user.target.wants/${unit}`),
    )
    assert.doesNotMatch(said.stdout, /^(?:\/.*)?cluster-os/m)
  })

  test('a machine that gets its first sshd by the package is not opened by it', async () => {
    const said = await $({
      input: readFileSync(deb),
    })`docker run --rm -i ${node().image} sh -c ${FIRST_SSHD}`
    const [installed, upgraded, switchedOn] = said.stdout.split('==\n').slice(1)
    assert.equal(installed, '/usr/sbin/sshd\n')
    assert.equal(upgraded, '/usr/sbin/sshd\n')
    assert.match(switchedOn ?? '', /^\/etc\/systemd\/system\/\S+\.wants\/ssh\.service$/m)
  })
}

function testFailingAgent(test: Suite): void {
  test('a mistake in the settings stops neither installing nor purging', async () => {
    await node().read(`mkdir -p /etc/cluster-os && echo 'port: [' > ${SETTINGS}`)
    await putSeed(node().container, operator.seed('third'))
    await apt(node(), `install ${DEB}`)
    await apt(node(), 'purge cluster-os')
    assert.deepEqual(await filesOf(node()), filesBefore)
    assert.equal(await failedUnits(node()), '')
  })

  test('removing the package clears the failed state of its agent', async () => {
    await apt(node(), `install ${DEB}`)
    // An agent that fails just as it is stopped stays failed. Restart=no gives that state reliably.
    const overrides = '/run/systemd/system/cluster-os.service.d'
    await node().read(`systemctl stop cluster-os.path && echo 'port: [' > ${SETTINGS}
mkdir ${overrides} && printf '[Service]\\nRestart=no\\n' > ${overrides}/once.conf`)
    await putSeed(node().container, operator.seed('fourth'))
    await node().read('systemctl daemon-reload && systemctl start cluster-os')
    await untilThere(node(), 'systemctl is-failed cluster-os')
    await apt(node(), 'remove cluster-os')
    assert.equal(await failedUnits(node()), '')
  })
}

/**
 * The image's openssh-server is packed again as it was, taken away, and comes back with ours; then
 * once more, as an upgrade; and at last somebody wants it. Each time: what would start it at boot.
 */
const FIRST_SSHD = `cat > /tmp/it.deb; mkdir -p /tmp/tree/DEBIAN; cd /var/lib/dpkg/info
for part in config postinst postrm preinst prerm templates; do
  cp openssh-server.$part /tmp/tree/DEBIAN/$part; done
dpkg-query --status openssh-server | sed '/^Status:/d; /^Conffiles:/d; /^ \\/etc/d' > /tmp/tree/DEBIAN/control
dpkg --listfiles openssh-server | while read path; do
  if test -d $path; then mkdir -p /tmp/tree$path
  else cp --archive --parents $path /tmp/tree; fi; done
dpkg-deb -Znone --build /tmp/tree /tmp/openssh.deb
dpkg --purge openssh-server; cd /etc/systemd/system
rm -rf ssh* *.wants/ssh.*
look() { echo ==; ls /usr/sbin/sshd; ls -d $PWD/ssh.* $PWD/*.target.wants/ssh.* | grep -v 'ssh[.][a-z]*[.]wants'; }
dpkg --install /tmp/openssh.deb /tmp/it.deb >/dev/null; look
dpkg --install /tmp/openssh.deb >/dev/null; look
systemctl enable ssh.service; look; exit 0`

function aptCommand(words: string): string {
  return `DEBIAN_FRONTEND=noninteractive apt-get -yq ${words}`
}

/** Nothing but the given package is needed: what it depends on is there. */
async function apt(node: TestNode, words: string): Promise<void> {
  const said = await node.read(`${aptCommand(words)} 2>&1`)
  assert.doesNotMatch(said, /^(?:W|E|dpkg: warning): (?!downgrading)/m, said)
}

/** The same package under a higher version. */
async function makeNewer(node: TestNode): Promise<void> {
  await node.read(`cd /root && dpkg-deb --raw-extract ${DEB} tree
sed -i 's/^Version: .*/Version: ${NEWER_VERSION}/' tree/DEBIAN/control
dpkg-deb --root-owner-group -Znone --build tree ${NEWER} && rm -r tree`)
}

async function filesOf(node: TestNode): Promise<string[]> {
  const pruned = UNCOMPARED.map((path) => `-path ${path}`).join(' -o ')
  const found = await node.read(`find / -xdev \\( ${pruned} \\) -prune -o -print`)
  return found.split('\n').toSorted()
}

function failedUnits(node: TestNode): Promise<string> {
  return node.read('systemctl --failed --no-legend --plain')
}

async function isActive(node: TestNode): Promise<boolean> {
  return (await node.sh('systemctl is-active --quiet cluster-os')).exitCode === 0
}

function mainPid(node: TestNode): Promise<string> {
  return node.read('systemctl show --property MainPID --value cluster-os')
}

function versionOn(node: TestNode): Promise<string> {
  return node.read(`dpkg-query --show --showformat '\${Version}' cluster-os`)
}

async function idOn(node: TestNode): Promise<string> {
  return (await membersOn(node)).find(({ isSelf }) => isSelf)?.id ?? ''
}

async function idSeenBy(node: TestNode, other: TestNode): Promise<string> {
  const members = await membersOn(node)
  return members.find(({ hostname }) => hostname === other.name)?.id ?? ''
}

async function untilSelf(node: TestNode, id: string): Promise<void> {
  const isThere = async () => (await idOn(node)) === id
  await until(`${node.name} is ${id}`, isThere, () => idOn(node))
}
