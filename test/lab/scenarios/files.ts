// The same files on every node, and homes that follow the configuration. Real GlusterFS on three
// nodes.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { ServicesLab } from '../acceptance/lab.ts'
import { type Cluster } from '../cluster.ts'
import { asDemo, untilState } from '../jobs.ts'
import { scenario } from '../scenario.ts'
import { asUser, brickOf, untilSafe, volumeIdOn } from '../shared.ts'
import { untilThere } from '../wait.ts'

let lab: ServicesLab
let cluster: Cluster
let nodes: ServicesLab['nodes']

function setUp(given: ServicesLab): void {
  lab = given
  ;({ cluster, nodes } = lab)
}

const test = scenario('files', setUp)

test('a new cluster creates one volume with three copies, and the homes are in it', async () => {
  await untilSafe(cluster, ...nodes)
  assert.equal(new Set(await Promise.all(nodes.map(volumeIdOn))).size, 1)
  for (const node of nodes) {
    assert.equal(await node.read('stat -c "%n %U %a" ~demo'), '/shared/home/demo demo 700')
  }
  assert.match(await nodes[2].read('cluster-os status'), /survive the death of any one node/)
})

test('the volume heals the changed names of a folder, and not all of them', async () => {
  await untilThere(lab.node, "gluster volume info | grep 'granular-entry-heal: en'")
})

test("a batch job's output can be read on every node", async () => {
  await cluster.ready('slurm')
  const id = await asDemo(nodes[0], 'cd && sbatch --parsable -N3 --wrap "srun hostname | sort"')
  await untilState(nodes[0], id, 'COMPLETED')
  for (const node of nodes) {
    assert.equal(await asDemo(node, `cat ~/slurm-${id}.out`), 'node1\nnode2\nnode3')
  }
})

test("a user cannot read another's home by the mount, on a brick or over the network", async () => {
  await asDemo(nodes[0], 'echo private > ~/diary')
  const ports = (await nodes[1].read('ss -Hltnp | grep gluster')).match(/\S+:24\d{3}\b/g) ?? []
  assert.equal(ports.length, 2)
  for (const port of ports) assert.match(port, /^10\./)
  for (const node of [nodes[0], nodes[1]]) {
    for (const path of ['/shared', await brickOf(node)].map((top) =>
      join(top, 'home/demo/diary'),
    )) {
      assert.equal(await node.read(`cat ${path}`), 'private')
      assert.match((await node.sh(asUser('other', `cat ${path}`))).stderr, /Permission denied/)
    }
    for (const port of ports) {
      const connect = `bash -c ': </dev/tcp/${port.replace(':', '/')}'`
      await node.read(connect)
      assert.match((await node.sh(asUser('other', connect))).stderr, /Connection refused/)
    }
  }
})

test('the selftest passes, and reads a file of /shared on every node', async () => {
  const { stdout, exitCode } = await nodes[1].sh('cluster-os selftest --wait')
  assert.equal(exitCode, 0, stdout)
  assert.match(stdout, /^ok +shared folder +a file written here was read on node1, node2, node3/m)
  assert.doesNotMatch(await asDemo(nodes[0], 'ls -A ~'), /selftest/)
})

const onAll = (script: string) => Promise.all(nodes.map((node) => untilThere(node, script)))

test("a user who returns gets a new shared home, and a site's own group folder stays", async () => {
  await lab.operate("config set users.eve '{}'")
  await onAll('test "$(stat -c %U /shared/home/eve)" = eve')
  await lab.operate('config unset users.eve')
  await onAll('! id eve')
  await nodes[0].read(
    'rm -r /shared/home/eve; mkdir -p /shared/groups; mkdir -m 777 /shared/groups/old',
  )
  await lab.operate("config set users.eve '{groups: [new, old]}'")
  await onAll('test "$(stat -c %U /shared/home/eve)" = eve && test -d /shared/groups/new/common')
  await cluster.ready('shared')
  for (const node of nodes) await node.read('test ! -e /home/eve')
  assert.equal(await nodes[1].read('find /shared/groups/old -printf %m'), '777')
})

/** It ends with the role off, so it comes last. */
export const localHomes = scenario('local homes', setUp)

localHomes(
  'accounts that never had one get one when homes or the role are switched off',
  async () => {
    await lab.operate('config set roles.shared.vars.shared_homes false')
    await lab.operate("config set users.late '{}'")
    await onAll('test ~other = /home/other && test "$(stat -c %U /home/late)" = late')
    await lab.operate('config unset roles.shared.vars.shared_homes')
    await onAll('test ~late = /shared/home/late')
    await lab.operate('config set roles.shared.state off')
    await onAll('test ~late = /home/late && ! test -e /var/lib/cluster-os-shared/view.json')
    assert.doesNotMatch(await nodes[0].read('cat /etc/gitconfig'), /handouts/)
  },
)

export { test as files }
