// The role users on one node: by hand, and with its controller following the configuration.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { ROOT } from '../../lab/site.ts'
import { labSuite } from '../harness.ts'
import { put } from './agents.ts'
import { Cluster } from './cluster.ts'
import { assertNothingPending, costOf } from './costs.ts'
import { clusterOs } from './engine.ts'
import { Environments } from './environments.ts'
import { LAB_LIMIT_MS, type TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/accounts', { campaign: true, timeoutMs: LAB_LIMIT_MS })
const ODD_NAME = 'Zoë "%m" O\\Brien, {{ 7 }}'

let cluster: Cluster
let operator: Environments
/** It never joins. */
let plain: TestNode

test.before(async () => {
  cluster = await Cluster.start(2, 'users,shared')
  plain = cluster.started.nodes[1] as TestNode
  await cluster.join(cluster.started.nodes[0] as TestNode)
  operator = await Environments.on(cluster.first, cluster)
})
test.after(() => cluster.started.remove())

const DEFAULTS = { comment: '', shell: '/bin/sh', groups: [], ssh_keys: [], password: '' }
const user = (name: string, uid: number, more: object = {}) => ({ name, uid, ...DEFAULTS, ...more })

async function signed(words: string): Promise<void> {
  const { exitCode, stderr } = await operator.operate(words)
  assert.equal(exitCode, 0, stderr)
}

function byHand(users: readonly object[], ...flags: readonly string[]) {
  const site = join(ROOT, 'playbooks/users.yml')
  const variables = JSON.stringify({ cluster_os_users: users })
  const hosts = ['-i', cluster.started.lab.inventory, '--limit', plain.name]
  return clusterOs(['run', site, ...hosts, '-e', variables, ...flags])
}

async function converge(users: readonly object[], ...flags: readonly string[]): Promise<string> {
  const ran = await byHand(users, ...flags)
  assert.equal(ran.exitCode, 0, ran.stdout + ran.stderr)
  return ran.stdout
}

test('by hand, a dry run names the accounts, a run makes them, and the next changes nothing', async () => {
  const groups = [{ name: 'lab', gid: 10_001 }]
  const own = { groups, password: '$6$a$b', ssh_keys: ['ssh-ed25519 AAAA'], expires: '2040-01-01' }
  const users = [user('ada', 20_001, own), user('bob.b', 20_002)]
  assert.match(await converge(users, '--check'), /create the account ada.*account bob\.b/s)
  await plain.read('! id ada')
  await converge(users)
  assert.equal(
    await plain.read('id ada'),
    'uid=20001(ada) gid=20001(ada) groups=20001(ada),10001(lab)',
  )
  assert.equal(await plain.read('getent shadow ada | cut -d: -f2,8'), '$6$a$b:25568')
  assert.match(await plain.read('sshd -T -C user=ada'), /cluster-os-keys\/%u/)
  for (const flags of [[], ['--check']]) assert.match(await converge(users, ...flags), /changed=0/)
  await converge([user('ada', 20_001), user('bob.b', 20_002)])
  assert.equal(await plain.read('id -Gn ada; getent shadow ada | cut -d: -f2,8'), 'ada\n*:')
})

test('a lost home in /home is created again, and one on a missing mount is not', async () => {
  await converge([user('ada', 20_001), user('bob.b', 20_002)])
  await plain.read('rm -r /home/ada && usermod -d /mnt/away/bob bob.b')
  await converge([user('ada', 20_001), user('bob.b', 20_002, { comment: 'second' })])
  assert.equal(await plain.read("stat -c '%U %a' /home/ada"), 'ada 700')
  assert.equal(await plain.read('getent passwd bob.b | cut -d: -f5,6'), 'second:/mnt/away/bob')
  await plain.read('test ! -e /mnt/away')
})

test('a namesake gets a new home, and a clash or a failure holds up no other user', async () => {
  await converge([user('ada', 20_001), user('bob.b', 20_002)])
  await plain.read('touch /home/ada/first && useradd --uid 1500 local')
  const namesake = user('ada', 20_003, { former_uids: [20_001] })
  const clash = await byHand([user('local', 20_004), namesake])
  assert.match(clash.stdout, /local was not created: a local account has that name/)
  assert.equal(await plain.read('id -u ada; id -u local; ! id bob.b 2>/dev/null'), '20003\n1500')
  await plain.read('test -e /home/ada@20001/first && test ! -e /home/ada/first')
  const failed = await byHand([user('cy', 20_005, { shell: 'no' }), user('di', 20_006), namesake])
  assert.match(failed.stdout, /cannot create the account cy: useradd: /)
  assert.equal(await plain.read('id -u di'), '20006')
})

test('a class is created with no play, in one batch, and as useradd would', async () => {
  const node = cluster.first
  const odd = `odd,"${ODD_NAME.replaceAll('"', '""')}"`
  const rows = [...Array.from({ length: 70 }, (_, at) => `s${at},Student ${at}`), odd, 'a.b,A B']
  await put(node, Buffer.from(`Username,Name\n${rows.join('\n')}\n`), '/root/class.csv')
  const command = 'user import /root/class.csv --no-invite --group class --expires 2040-01-01'
  const cost = await costOf(cluster, async () => {
    await operator.operated(command)
    // The command has waited for the controllers.
    assert.equal(await node.read('ls /shared/home | wc -l'), String(rows.length))
  })
  cost.assert('plays', node, [])
  assert.equal(await node.read('getent passwd odd | cut -d: -f5'), ODD_NAME)
  for (const name of ['s7', 'odd', 'a.b']) {
    const fields = `id -Gn ${name}; getent shadow ${name} | cut -d: -f2,8; stat -c %U ~${name}`
    assert.equal(await node.read(fields), `${name} class\n*:25568\n${name}`)
  }
  const ranges = await node.read(
    'cut -d: -f2 /etc/subuid | sort | uniq -d; grep -c ^s7: /etc/sub?id',
  )
  assert.equal(ranges, '/etc/subgid:1\n/etc/subuid:1')
  const log = await node.read('journalctl -o cat -u cluster-os-controller-users')
  assert.deepEqual(log.match(/^create the account .*/gm), ['create the account a.b'])
  await operator.operated('user add s0 --groups class-teachers')
  const trusted = await node.read('cat /etc/cluster-os-shared-handouts.gitconfig')
  assert.match(trusted, /insteadOf = \/shared\/groups\/class\/handouts\/$/m)
  await node.read('pwck -qr && grpck -r')
  await assertNothingPending(node)
})

test('a preview names a new user, a pause holds the user back, and drift is repaired', async () => {
  const node = cluster.first
  await node.read("cluster-os config show | sed '/^users:/a\\  late: {}' > /root/next.yml")
  const preview = await operator.operate('config apply /root/next.yml --check --diff')
  assert.match(preview.stdout, /create the account late/, preview.stderr)
  await node.read('! id late')
  await signed('pause users --for 1h')
  await signed('user add late')
  await node.read('userdel s1')
  await untilThere(node, "cluster-os plan --role users | grep 'create the account late'")
  await node.read('! id late && ! id s1')
  await signed('unpause users')
  await untilThere(node, 'id late && id s1')
  await node.read('userdel s2')
  await untilThere(node, 'id s2')
})

test.run()
