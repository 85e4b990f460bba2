// A site's own roles get what a service needs from role.yml alone: a leader with an address and
// state, order, secrets, groups, readiness and removal. Three nodes, two of which have the same
// hostname at first. A campaign takes the cluster through four more scenarios.
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DEFAULT_BASE, SERVICES_BASE } from '../../lab/image.ts'
import { isCampaign, labSuite } from '../harness.ts'
import { membersOn, put, untilAllList } from './agents.ts'
import { Cluster, statusOn } from './cluster.ts'
import { LAB_LIMIT_MS, nodesAt, type TestNode } from './nodes.ts'
import { firewall } from './scenarios/firewall.ts'
import { quorum } from './scenarios/quorum.ts'
import { rolling } from './scenarios/rolling.ts'
import { slowMembers } from './scenarios/slow-members.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/services', { timeoutMs: 2 * LAB_LIMIT_MS })

let cluster: Cluster
const bundles = new Map<string, string>()
const names = new Map<TestNode, string>()

const named = (name: string | null | undefined): TestNode => {
  const found = [...names].find(([, each]) => each === name)?.[0]
  assert.ok(found, `no node is called ${name}`)
  return found
}

const count = (node: TestNode, method: string): Promise<string> =>
  node.read(`python3 -c 'import urllib.request as r; print(r.urlopen(r.Request(
    "http://counter.service.internal:8080", method="${method}"), timeout=20).read().decode().strip())'`)

/** Applies roles, each with the rest of its entry, and `more` lines; gives the command's end. */
async function apply(roles: Record<string, string>, more = '', flags = '--wait --timeout 5m') {
  const entries = Object.entries(roles).map(
    ([role, rest]) => `  ${role}: {bundle: ${bundles.get(role)}, ${rest}}`,
  )
  return cluster.desired.applyWith(`roles:\n${entries.join('\n')}\n${more}`, cluster.first, flags)
}

test.before(async () => {
  // The scenario `quorum` needs a fourth machine, and etcd.
  const base = isCampaign ? SERVICES_BASE : DEFAULT_BASE
  cluster = await Cluster.start(isCampaign ? 4 : 3, 'none', { base })
  const [one, two, three] = nodesAt(cluster.started, 1, 2, 3) as [TestNode, TestNode, TestNode]
  await three.read('hostname node1 && echo node1 > /etc/hostname')
  await cluster.join(one, two)
  await cluster.ready('mesh')
  await cluster.join(three)
  await cluster.ready('mesh')
  for (const role of ['counter', 'first', 'second'])
    bundles.set(role, await cluster.desired.push(role, one))
})

test.after(() => cluster.started.remove())

test('site role: a newcomer with a taken hostname gets a suffix, and the first node keeps its name', async () => {
  for (const node of cluster.up) {
    names.set(node, (await membersOn(node)).find(({ isSelf }) => isSelf)?.name ?? '')
  }
  const own = [...names.values()]
  assert.match(own.join(' '), /^node1 node2 node1-[0-9a-f]{6}$/)
  for (const node of cluster.up) {
    const { _meta: meta } = JSON.parse(
      await node.read('cluster-os inventory -i cluster --list'),
    ) as { _meta: { hostvars: object } }
    assert.deepEqual(Object.keys(meta.hostvars).toSorted(), own.toSorted())
  }
})

test('site role: config apply --wait returns once the service answers on every node by its name', async () => {
  const { exitCode, stderr } = await apply({ counter: 'state: on' })
  assert.equal(exitCode, 0, stderr)
  assert.match(stderr, /counter: 3\/3 up to date, 3\/3 ready, leader node/)
  const counts = []
  for (const node of cluster.up) counts.push(await count(node, 'POST'))
  assert.deepEqual(counts, ['1', '2', '3'])
  assert.equal((await cluster.running('counter')).length, 1)
  const third = [...names.values()][2]
  assert.match(await cluster.first.read(`getent hosts ${third}`), /^10\.\d+\.\d+\.\d+ /)
})

test("site role: the role's own programs extend the command line", async () => {
  const { stdout } = await cluster.first.sh('cluster-os selftest')
  assert.match(stdout, /^ok +counter +the count is 3$/m)
  assert.equal(await cluster.first.read('cluster-os count'), '3')
  assert.match(await cluster.first.read('cluster-os help'), /count +Print the count/)
})

test('site role: role move takes the service, its address and its last state to another node', async () => {
  const before = named((await cluster.ready('counter')).leader)
  const next = cluster.up.find((node) => node !== before) as TestNode
  assert.equal(await count(next, 'POST'), '4')
  await before.read(`cluster-os role counter move ${names.get(next)}`)
  await cluster.ready('counter', ({ leader }) => leader === names.get(next))
  await until('the count is there', async () => (await count(before, 'GET').catch(String)) === '4')
  assert.deepEqual(await cluster.running('counter'), [next.name])
})

test('site role: an agent that systemd stops hands over what its service writes last', async () => {
  const before = named((await cluster.ready('counter', ({ copies }) => copies === 3)).leader)
  const [folder, last] = ['/run/systemd/system/counter.service.d', '/var/lib/counter/last']
  await before.read(`mkdir -p ${folder}
    printf '[Service]\\nExecStop=+sh -c "sleep 2; touch ${last}"\\n' >${folder}/slow.conf
    systemctl daemon-reload; systemctl stop cluster-os`)
  cluster.lose(before)
  const next = await cluster.ready('counter', ({ leader }) => leader !== names.get(before))
  await before.read(`rm -r ${folder}; systemctl daemon-reload; systemctl start cluster-os`)
  cluster.up.push(before)
  await named(next.leader).read(`rm ${last}`)
})

test('site role: a hung agent loses its service before another node starts it, with the same count', async () => {
  const before = named((await cluster.ready('counter', ({ copies }) => copies === 3)).leader)
  assert.equal(await count(before, 'POST'), '5')
  cluster.lose(before)
  const newest =
    'tar -xzOf "$(ls -t /var/lib/cluster-os/state/services/counter/*-*.tar.gz | head -n 1)"'
  for (const node of cluster.up) await untilThere(node, `test "$(${newest})" = 5`)
  await before.read('systemctl kill --kill-whom=main --signal=STOP cluster-os')
  const next = named(
    (await cluster.ready('counter', ({ leader }) => leader !== names.get(before))).leader,
  )
  await until(
    'the count is there',
    async () => (await count(cluster.first, 'GET').catch(String)) === '5',
  )
  // The nodes of a lab share one clock.
  const stopped = await before.read(
    "journalctl -o short-unix -u counter | grep -E 'Stopped|Deactivated|signal' | tail -n 1",
  )
  const started = await next.read('journalctl -o short-unix -u counter | grep Started | tail -n 1')
  assert.ok(Number.parseFloat(stopped) < Number.parseFloat(started), `${stopped}\n${started}`)
  await before.read('systemctl kill --kill-whom=main --signal=CONT cluster-os')
  cluster.up.push(before)
  assert.equal((await cluster.ready('counter')).leader, names.get(next))
  assert.deepEqual(await cluster.running('counter'), [next.name])
})

test('site role: switching a role off stops the service and runs its removal playbook; the state stays', async () => {
  const leader = named((await cluster.ready('counter')).leader)
  const { exitCode, stderr } = await apply({ counter: 'state: off' })
  assert.equal(exitCode, 0, stderr)
  assert.deepEqual(await cluster.running('counter'), [])
  for (const node of cluster.up) await node.read('test ! -e /usr/local/bin/counter')
  assert.equal(await leader.read('cat /var/lib/counter/count'), '5')
})

const GROUPS = 'groups: {chosen: {count: 1, replace_after: 1s}}\n'
const both = (command: string, second = 'state: on') => ({
  first: `vars: {command: ${JSON.stringify(command)}}`,
  second,
})

test('site role: a long task shows as started, holds back the role after it, and not the repair of the mesh', async () => {
  const command =
    'touch /root/first-began; until test -e /root/go; do sleep 0.2; done; touch /root/first-done'
  await apply(both(command), GROUPS, '')
  for (const node of cluster.up) await untilThere(node, 'test -e /root/first-began')
  const waiting = await cluster.untilService(
    'second',
    ({ pending }) =>
      pending.filter(({ reason }) => reason === 'waiting for the role first').length === 3,
  )
  assert.deepEqual([waiting.health, waiting.failed], ['converging', []])
  await untilThere(cluster.first, "cluster-os logs first --diff | grep -q ' started: '")
  await cluster.first.read('ip link delete cos0')
  // A start joins a run that is under way, which may have checked the interface already.
  const repair = 'systemctl start cluster-os-mesh && ip link show cos0'
  await untilThere(cluster.first, repair)
  for (const node of cluster.up) await node.read('test ! -e /root/first-done && touch /root/go')
  await cluster.ready('second')
})

interface Given {
  readonly secrets: Readonly<Record<string, string>>
  readonly groups: Readonly<Record<string, readonly { name: string; state: string }[]>>
}
const givenOn = async (node: TestNode): Promise<Given> =>
  JSON.parse(await node.read('cat /root/second.json')) as Given

test('site role: a named secret reaches only its group, and a sealed value reaches all; no log has either', async () => {
  const file = join(cluster.started.lab.folder, 'value')
  writeFileSync(file, 'an {{ operator }} value\n')
  const sealed = cluster.desired.operator.seal(file)
  const { exitCode, stderr } = await apply(both('true', `secrets: {own: "${sealed}"}`), GROUPS)
  assert.equal(exitCode, 0, stderr)
  const given = await Promise.all(cluster.up.map(givenOn))
  const chosen = given[0]?.groups['chosen']?.map(({ name }) => name)
  const holders = cluster.up.filter((_, at) => given[at]?.secrets['lasting'] !== undefined)
  assert.deepEqual(
    holders.map((node) => names.get(node)),
    chosen,
  )
  assert.equal(holders.length, 1)
  assert.equal(new Set(given.map(({ secrets }) => secrets['shared'])).size, 1)
  for (const [at, node] of cluster.up.entries()) {
    const { secrets } = given[at] as Given
    assert.match(secrets['shared'] ?? '', /^[0-9a-f]{64}$/)
    assert.equal(secrets['own'], 'an {{ operator }} value')
    await put(node, Buffer.from(Object.values(secrets).join('\n')), '/root/values')
    const kept = '/var/lib/cluster-os/roles /var/lib/cluster-os/state/reports'
    const found = await node.sh(
      `grep -rlFf /root/values ${kept}; journalctl | grep -Ff /root/values`,
    )
    assert.equal(found.stdout, '')
  }
})

test('site role: a task that fails on one node shows there with its exit code and output, in status, doctor and logs', async () => {
  const command = 'test "$(hostname)" != node2 || { echo the output; echo the error >&2; exit 7; }'
  const { exitCode, stderr } = await apply({ first: both(command).first }, GROUPS)
  assert.equal(exitCode, 2, stderr)
  assert.match(
    stderr,
    /first has failed on node2: The command: exit code 7 stderr: the error stdout: the output/,
  )
  const other = named('node1')
  assert.match(
    await other.read('cluster-os status'),
    /first: failed, 2\/3 up to date, 2\/3 ready\n +failed on node2: /,
  )
  const doctor = await other.sh('cluster-os doctor')
  assert.equal(doctor.exitCode, 1)
  assert.match(doctor.stdout, /the role first has failed on node2: The command: exit code 7/)
  assert.match(
    await other.read('cluster-os logs first'),
    /failed on node2: The command: exit code 7\n +stderr: the error\n +stdout: the output/,
  )
  assert.equal((await other.sh('cluster-os selftest')).exitCode, 1)
  assert.equal((await apply({ first: both('true').first }, GROUPS)).exitCode, 0)
  assert.match(await other.read('cluster-os selftest'), /skipped +MPI job/)
})

test('site role: a node that was chosen by count is replaced when it stays down, and the choice then stays', async () => {
  const chosen = async (node = cluster.first): Promise<string | undefined> =>
    (await membersOn(node)).find(({ groups }) => groups?.includes('chosen'))?.name
  const before = named(await chosen())
  cluster.lose(before)
  await before.read('systemctl stop cluster-os')
  await until(
    'another is chosen',
    async () => ![undefined, names.get(before)].includes(await chosen()),
  )
  const next = await chosen()
  await before.read('systemctl start cluster-os')
  cluster.up.push(before)
  await cluster.ready('first')
  await until('the node that was down agrees', async () => (await chosen(before)) === next)
  assert.equal(await chosen(), next)
  assert.equal((await statusOn(before))?.members['alive'], 3)
})

let renamed: Promise<void> | undefined

/** The scenarios address nodes by their hostnames, so node3 gets its own back. */
async function renameThird(): Promise<void> {
  const [three] = nodesAt(cluster.started, 3) as [TestNode]
  await three.read('hostname node3 && echo node3 >/etc/hostname && systemctl restart cluster-os')
  await untilAllList(cluster.up, cluster.up)
  await cluster.ready('mesh')
}

const lab = {
  get cluster(): Cluster {
    return cluster
  },
}

// The last one signs on a node, after which `cluster.desired` no longer knows the version.
for (const each of [firewall, rolling, slowMembers, quorum]) {
  each.addTo((title, body) => {
    test.campaign(title, async () => {
      await (renamed ??= renameThird())
      await body()
    })
  }, lab)
}

test.run()
