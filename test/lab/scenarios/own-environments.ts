// Users' own environments through failures, limits and lost nodes, and 200 environments in one
// cluster, with tiny packages from a channel in a folder. The acceptance tests have real ones.
import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { trustLikeThisMachine } from '../../../lab/environment.ts'
import type { VersionState } from '../../../tasks/environments/commands/state.ts'
import { type Cluster } from '../cluster.ts'
import type { Environments, EnvironmentsLab } from '../environments.ts'
import type { Ran, TestNode } from '../nodes.ts'
import { scenario } from '../scenario.ts'
import { until, untilThere } from '../wait.ts'

const SECRET = 'only-root-reads-this'
/** Packages whose link scripts run in the build. */
export const SCRIPTS = {
  prying: `id -un >$PREFIX/builder; ln -s /root/secret $PREFIX/link`,
  linking: `ln -s /root $PREFIX/folder; mkdir -p $PREFIX/etc/conda/activate.d
    echo 'touch $HOME/activated' >$PREFIX/etc/conda/activate.d/note.sh`,
  slow: 'touch /tmp/slow-began; sleep 600',
}

let cluster: Cluster
let operator: Environments
let nodes: [TestNode, TestNode, TestNode, TestNode, TestNode]

const tryAs = (user: string, script: string, node = nodes[0]): Promise<Ran> =>
  node.sh(`runuser -l ${user} -c ${quoteWord(script)}`)

async function as(user: string, script: string, node = nodes[0]): Promise<string> {
  const { exitCode, stdout, stderr } = await tryAs(user, script, node)
  assert.equal(exitCode, 0, `${script}\n${stdout}\n${stderr}`)
  return stdout.trim()
}

const add = (name: string, specs: string): string =>
  `echo '{channels: [file:///mnt/shared/channel], dependencies: [${specs}]}' >env.yml
  cluster-os env add ${name} env.yml`

const greeting = (name: string, node: TestNode): Promise<string> =>
  as(
    /^(demo|other)\//.exec(name)?.[1] ?? 'nobody -s /bin/bash',
    `module load ${name} && greet`,
    node,
  )

async function untilOffered(name: string, isOffered: boolean, on = cluster.up): Promise<void> {
  const script = `test ${isOffered ? '' : '!'} -e /opt/cluster-os/modules/${name}/.modulerc.lua`
  for (const node of on) await untilThere(node, script)
}

const configure = (variable: string, value: string): Promise<void> =>
  operator.configure(['roles', 'environments', 'vars', variable], value)

async function setUp(lab: EnvironmentsLab): Promise<void> {
  ;({ cluster, operator } = lab)
  nodes = cluster.started.nodes as typeof nodes
  await trustLikeThisMachine(nodes)
}

const test = scenario('own', setUp)

test.after(async () => {
  for (const name of ['late', 'meanwhile']) await as('demo', `cluster-os env remove ${name}`)
})

test('a user adds a version on any node and rolls back, and a failed build changes nothing', async () => {
  await as('demo', add('tools', 'greet=1'))
  await as('demo', add('tools', 'greet=2'), nodes[1])
  for (const node of cluster.up) assert.match(await greeting('demo/tools', node), /^greet 2 activ/)
  const shown = await as('demo', 'cluster-os env show tools')
  assert.match((await tryAs('demo', add('tools', 'greet=2'))).stderr, /the file is unchanged/)
  const failed = await tryAs('demo', add('tools', 'greet=99'))
  assert.notEqual(failed.exitCode, 0)
  assert.match(failed.stderr, /the build failed: [^]*greet/)
  assert.equal(await as('demo', 'cluster-os env show tools'), shown)
  await as('demo', 'cluster-os env rollback tools', nodes[2])
  for (const node of cluster.up) assert.match(await greeting('demo/tools', node), /^greet 1 /)
  assert.match(await as('demo', 'cluster-os env show tools --lock'), /greet-1-0.tar.bz2#/)
  const stranger = await tryAs('nobody -s /bin/bash', 'cluster-os env remove demo/tools')
  assert.match(stranger.stderr, /only users of the cluster/)
})

test('a build runs as its user, ends with their command, and packs no file of root', async () => {
  const [node] = nodes
  await node.read(`echo ${SECRET} >/root/secret; chmod 600 /root/secret`)
  await as('other', add('prying', 'prying, linking'))
  const { prefix } = await operator.newest('other/prying')
  assert.equal(await node.read(`cat ${prefix}/builder`), 'other')
  assert.match((await tryAs('other', `cat ${prefix}/link`)).stderr, /Permission denied/)
  assert.equal((await node.sh(`grep -r ${SECRET} ${prefix}`)).exitCode, 1)
  await as('other', 'cluster-os env share prying --public')
  await as('demo', 'module show other/prying && module spider && test ! -e activated')
  await as('demo', 'module load other/prying && test -e activated')
  const interrupted = `${add('slow', 'slow')} & until test -e /tmp/slow-began; do sleep 0.2; done
    cluster-os env remove prying; kill $!`
  assert.match((await tryAs('other', interrupted)).stderr, /you have a build running/)
  const jobs = '/var/cache/cluster-os-environments/users/*/job'
  await untilThere(node, `! pgrep -u other -x sleep && ! ls -d ${jobs}`)
})

test('a build has limits, which a kill names, and ends when the account expires', async () => {
  const [node] = nodes
  const unit = 'cluster-os-environments-build-$(id -u other)'
  const duringBuild = async (script: string): Promise<[string, string]> => {
    await node.read('rm -f /tmp/slow-began')
    const building = tryAs('other', add('slow', 'slow'))
    await untilThere(node, 'rm /tmp/slow-began')
    return [await node.read(script), (await building).stderr]
  }
  // systemd in a container may lack the memory controller, so the test sends the signal.
  const show = `systemctl show -p CPUWeight -p MemoryMax -p TasksMax ${unit} | sort`
  const kill = `systemctl kill --kill-whom=main --signal KILL ${unit}`
  const [limits, killed] = await duringBuild(`${show}; ${kill}`)
  assert.match(limits, /^CPUWeight=20\nMemoryMax=\d+\nTasksMax=4096$/)
  assert.match(killed, /a build may use 50% of this node's memory/)
  const [, ended] = await duringBuild('chage --expiredate 2020-01-01 other')
  const refused = await tryAs('other', add('more', 'greet'))
  await node.read('chage --expiredate -1 other')
  for (const text of [ended, refused.stderr]) assert.match(text, /your account has expired/)
  await untilThere(node, '! pgrep -u other -x sleep')
})

test("the operator's limits and removal override what a user has stored", async () => {
  await configure('environments_user_limits', '{other: {count: 1}, demo: {gib: 0.001}}')
  assert.match((await tryAs('other', add('more', 'greet'))).stderr, /limit of 1 environment\b/)
  assert.match((await tryAs('demo', add('big', 'large'))).stderr, /needs more than the 1.0 MiB/)
  await configure('environments_user_limits', '{other: {count: 0}}')
  await untilOffered('other/prying', false)
  const isShown = async () => (await operator.newest('other/prying')).state === 'over the limit'
  await until('it is shown as over the limit', isShown)
  await configure('environments_user_limits', '{}')
  await untilOffered('other/prying', true)
  await operator.operated('env remove other/prying')
  await untilOffered('other/prying', false)
  await as('other', add('prying', 'greet=2'))
  assert.match(await greeting('other/prying', nodes[2]), /^greet 2 /)
})

test('the record outlives its node, and a node that was down brings back no removed environment', async () => {
  const [first, , third] = nodes
  await as('demo', add('late', 'greet=1'), third)
  await cluster.kill(third)
  await as('demo', 'cluster-os env remove tools')
  await as('demo', add('meanwhile', 'greet=2'))
  await operator.operated('user remove other --force')
  await untilOffered('other/prying', false)
  await operator.operated('user add other')
  assert.match(await greeting('demo/late', first), /^greet 1 /)
  await cluster.restart(third)
  await untilOffered('demo/meanwhile', true)
  for (const name of ['demo/tools', 'other/prying']) await untilOffered(name, false)
  const listed = await third.read('cluster-os env list')
  assert.deepEqual(listed.match(/^\w+\/\w+/gm), ['demo/late', 'demo/meanwhile'])
})

/** Prints the configuration's entries for 198 environments, each with two images of its own. */
const MAKE_IMAGES = `cd $(mktemp -d); cat >one <<'END'
folder=$1-$2; mkdir -p $folder/bin $folder/.cluster-os
printf '#!/bin/sh\\necho greet %s\\n' $folder >$folder/bin/greet; chmod 755 $folder/bin/greet
mksquashfs $folder $folder.image -quiet -no-progress -mem 64M >/dev/null
echo "$1 $2 $(cluster-os artifact add $folder.image)"
END
for n in $(seq 198); do echo e$n aaaaaaaaaa e$n bbbbbbbbbb; done | xargs -n 2 -P 3 sh -e one`

/** Takes loop devices above the 128 that the nodes of other labs can use. */
const MOUNT = `#!/bin/sh
n=$((256 + $(grep -c squashfs /proc/mounts)))
test -e /dev/loop$n || mknod -m 600 /dev/loop$n b 7 $n
exec /usr/bin/mount $(echo "$*" | sed "s|,loop,|,loop=/dev/loop$n,|")
`

/** It takes the nodes' loop devices away and ends with the role off, so it comes last. */
export const many = scenario<EnvironmentsLab>('many', async (lab) => {
  await setUp(lab)
  await operator.configure(['roles', 'slurm', 'state'], 'off')
  // MOUNT numbers the devices by the count of mounts, so none may be left over.
  await untilThere(nodes[0], '! grep -q squashfs /proc/mounts')
})

many(
  '200 environments with two versions each reach all nodes, also one that joins later',
  async () => {
    const [first, second, , , late] = nodes
    for (const name of ['one', 'two']) {
      for (const specs of ['greet=2', 'greet=1, large']) await as('demo', add(name, specs))
    }
    // All labs share the machine's loop devices, so only one node mounts; the others unpack.
    await first.read(`printf %s ${quoteWord(MOUNT)} | install /dev/stdin /usr/local/sbin/mount`)
    for (const node of nodes.slice(1)) await node.read('rm -f /dev/loop*')
    const made = (await first.read(MAKE_IMAGES)).split('\n').toSorted()
    const platform = (await first.read('uname -m')) === 'x86_64' ? 'linux-64' : 'linux-aarch64'
    const entries = [...Map.groupBy(made, (line) => line.split(' ')[0])].map(([name, lines]) => {
      const versions = lines
        .map((line) => line.split(' '))
        .map(([, version, image]) => `{version: ${version}, images: {${platform}: "${image}"}}`)
      return `${name}: [${versions.join(', ')}]`
    })
    await configure('environments', `{${entries.join(', ')}}`)
    await cluster.join(late)
    const installed = async (): Promise<number> => {
      const listed = await second.read('cluster-os env list --json')
      return (JSON.parse(listed) as { versions: VersionState[] }[])
        .flatMap(({ versions }) => versions.flatMap((version) => version.nodes))
        .filter(({ state }) => state === 'mounted' || state === 'unpacked').length
    }
    const count = async (): Promise<string> => String(await installed())
    const isSpread = async (): Promise<boolean> => {
      await setTimeout(5000)
      return (await installed()) === cluster.up.length * 400
    }
    await until('all nodes have all versions', isSpread, count)
    await cluster.ready('environments')
    assert.equal(await first.read('findmnt -rn -t squashfs | wc -l'), '400')
    assert.equal(await greeting('e198', late), 'greet e198-aaaaaaaaaa')
    assert.equal(await greeting('e7/bbbbbbbbbb', first), 'greet e7-bbbbbbbbbb')
    assert.match(await greeting('demo/one', late), /^greet 1 /)
    const recipe = '{channels: [file:///mnt/shared/channel], dependencies: [greet=2]}'
    await operator.operated(`env add built ${await operator.write(recipe)}`)
    const images = async () => (await operator.newest('built')).nodes.map(({ image }) => image)
    await until('all nodes name their image', async () => (await images()).every(Boolean))
    assert.equal(new Set(await images()).size, 1)
    assert.match(await greeting('built', late), /^greet 2 /)
  },
)

many('switching the role off leaves no mount, module, socket or cache', async () => {
  const off = 'roles: {environments: {state: off}, slurm: {state: off}}'
  await operator.operated(`config apply --force ${await operator.write(off)}`)
  const left =
    `/opt/cluster-os/envs/* /opt/cluster-os/modules/* /run/cluster-os-environments/user.sock
    /var/cache/cluster-os-environments`.replace('\n', '')
  for (const node of cluster.up) await untilThere(node, `! ls -d ${left} | grep .`)
})

export { test as own }
