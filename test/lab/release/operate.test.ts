// A new user's way, all from a machine outside the cluster: install by npm, create a cluster, join
// three plain machines, deploy and change a role, and remove a machine. No file is copied by hand.
import assert from 'node:assert/strict'
import { SERVICES_BASE } from '../../../lab/image.ts'
import { isCampaign, labSuite } from '../../harness.ts'
import { LAB_LIMIT_MS, nodesAt, type Started, startNodes, type TestNode } from '../nodes.ts'
import { Workstation } from '../workstation.ts'

const test = labSuite('lab/release/operate', { timeoutMs: 2 * LAB_LIMIT_MS })

const SIGNED = '--password-file /root/password'
const SERVICES = isCampaign ? 'users,slurm' : 'slurm'
const ROLE = `mkdir -p motd/tasks motd/defaults motd/templates
echo 'greeting: hello' > motd/defaults/main.yml
echo '{{ greeting }} from {{ inventory_hostname }}' > motd/templates/motd.j2
echo '- { name: Greet, template: { src: motd.j2, dest: /etc/motd, mode: "0644" } }' > motd/tasks/main.yml`

let started: Started
let desk: Workstation
let up: readonly TestNode[]

async function assertGreetings(wanted: (name: string) => string): Promise<void> {
  for (const node of up) assert.equal(await node.read('cat /etc/motd'), wanted(node.name))
}

async function assertRunsPlaybook(): Promise<void> {
  const playbook = '"$(npm root -g)/cluster-os/playbooks/join.yml"'
  assert.match(await desk.read(`cluster-os run ${playbook} --syntax-check`), /join\.yml/)
  await desk.read(`echo '[{ hosts: all, tasks: [{ shell: "echo x > /root/ran" }] }]' > p.yml`)
  await desk.read(`cluster-os run p.yml -i ${up.map(({ ipv4 }) => ipv4).join()},`)
  for (const node of up) assert.equal(await node.read('cat /root/ran && rm /root/ran'), 'x')
}

test.before(async () => {
  started = await startNodes(3, { base: SERVICES_BASE })
  up = started.nodes
  desk = await Workstation.start(started.lab)
})

test.after(async () => {
  await desk.remove()
  await started.remove()
})

test('the tarball gives a command that runs a playbook', async () => {
  await desk.installTarball()
  await assertRunsPlaybook()
})

test('init, join and selftest make a working cluster of plain machines', async () => {
  await desk.read(`cluster-os cluster init --services ${SERVICES} ${SIGNED}`)
  // One as root, the others with sudo.
  const hosts = up.map(({ ipv4 }, at) => `${at === 0 ? 'root' : 'ops'}@${ipv4}`).join(' ')
  assert.match(await desk.read(`cluster-os join ${hosts} --check`), /needs the package \(amd64\)/)
  for (const node of up) assert.equal((await node.sh('test -e /etc/cluster-os')).exitCode, 1)
  assert.match(await desk.read(`cluster-os join ${hosts} ${SIGNED}`), /is a member, as node3/)
  assert.match(await desk.read('cluster-os selftest'), /^ok +MPI job +allreduce of 3 ranks/m)
  assert.match(await desk.read('cluster-os seed list'), /^join-\d+: valid, .* machines: 3\n$/)
  const status = await desk.read('cluster-os status')
  assert.match(status, /^\w+: 3 of 3 nodes up, /)
  assert.match(status, /^service +slurm: ok, .* leader node\d.* at slurm\.service\.internal/m)
  for (const node of up) assert.equal((await node.sh('test -e /root/.cluster-os')).exitCode, 1)
})

test('a plain Ansible role is deployed in one command', async () => {
  await desk.read(ROLE)
  const said = await desk.read(`cluster-os deploy motd ${SIGNED}`)
  assert.match(said, /^motd 1\.0\.0: new$[^]*^motd: changed on node1, node2, node3: motd : Greet$/m)
  await assertGreetings((name) => `hello from ${name}`)
})

test('a configuration is previewed on every node, and nothing changes', async () => {
  const before = await desk.read('cluster-os config show')
  await desk.read(
    `cluster-os config show | sed '/^  motd:/a\\    vars: {greeting: bye}' > next.yml`,
  )
  const shown = await desk.read(`cluster-os config apply next.yml --check --diff ${SIGNED}`)
  for (const { name } of up)
    assert.match(shown, new RegExp(`-hello from ${name}\\n +\\+bye from ${name}`))
  assert.equal(await desk.read('cluster-os config show'), before)
  await assertGreetings((name) => `hello from ${name}`)
})

test.campaign('a check predicts a changed role on the nodes, and changes nothing', async () => {
  await desk.read("cp -r motd other && echo 'moved' > other/templates/motd.j2")
  const said = await desk.read(`cluster-os deploy other --name motd --check ${SIGNED}`)
  assert.match(said, /^-hello from node2\n\+moved$/m)
  await assertGreetings((name) => `hello from ${name}`)
})

test.campaign('a failing role ends with the task, the node and its stderr', async () => {
  const task = `{ name: Break, shell: "echo boom >&2; exit 3", when: "inventory_hostname == 'node2'" }`
  await desk.read(`mkdir -p bad/tasks && cat > bad/tasks/main.yml <<'END'\n- ${task}\nEND`)
  const { exitCode, stdout } = await desk.sh(`cluster-os deploy bad ${SIGNED}`)
  assert.equal(exitCode, 2)
  assert.match(stdout, /^bad: failed on node2: bad : Break: exit code 3\n +stderr: boom$/m)
  assert.match(
    await desk.read('cluster-os status'),
    /^degraded: [^]*^problem +bad has failed on node2/m,
  )
  await desk.read(`cluster-os config set roles.bad.state off ${SIGNED}`)
})

test.campaign('an installation from git runs a playbook and operates the cluster', async () => {
  await desk.installFromGit()
  await assertRunsPlaybook()
  assert.match(
    await desk.read(`cluster-os exec all -i cluster --operator -a hostname ${SIGNED}`),
    /^node3$/m,
  )
})

test('with the first contact dead, a variable, a role and the machine itself can be changed', async () => {
  const [dead] = nodesAt(started, 1)
  assert.ok(dead)
  // Named last, it is the first contact, and the only one that was typed.
  await desk.read(`rm .cluster-os/cluster/contacts.json && cluster-os nodes --via ${dead.ipv4}`)
  await dead.kill()
  up = up.filter((node) => node !== dead)
  const set = await desk.sh(`cluster-os config set roles.motd.vars.greeting 1.10 ${SIGNED}`)
  assert.equal(set.exitCode, 0, set.stderr)
  assert.match(set.stderr, /does not answer; using node[23]/)
  await assertGreetings((name) => `1.10 from ${name}`)
  await desk.read("echo '{{ greeting }}!' > motd/templates/motd.j2")
  const said = await desk.read(`cluster-os deploy motd ${SIGNED}`)
  assert.match(said, /^motd 1\.0\.1: was 1\.0\.0$[^]*^\+\{\{ greeting \}\}!$/m)
  await assertGreetings(() => '1.10!')
  assert.match(
    await desk.read(`cluster-os remove node1 --no-wait ${SIGNED}`),
    /^node1 is removed\. Erase/m,
  )
  assert.match(await desk.read('cluster-os revoke node1 --explain'), /^node2 +nothing/m)
  assert.doesNotMatch(await desk.read('cluster-os nodes'), /node1/)
})

test.campaign('a node that is up, and is the contact, is drained and removed', async () => {
  const [going, staying] = up
  assert.ok(going && staying)
  const said = await desk.read(`cluster-os remove ${going.name} --via ${going.ipv4} ${SIGNED}`)
  assert.match(said, /draining slurm\n[^]*has left\n[^]*is removed/)
  assert.match(await desk.read('cluster-os status'), /: 1 of 1 nodes up/)
  const again = await desk.sh(`cluster-os join ${going.ipv4} ${SIGNED}`)
  assert.equal(again.exitCode, 2)
  assert.match(again.stderr, /it was removed from this cluster/)
})

test.run()
