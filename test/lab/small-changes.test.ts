// (Campaign.) A change of users, groups or courses starts no play and restarts nothing, and is in
// effect when `--wait` ends. The tests count; none takes a time.
import assert from 'node:assert/strict'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { put } from './agents.ts'
import { assertNothingPending, costOf } from './costs.ts'
import { converge } from './kubernetes.ts'
import type { TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/small-changes', { timeoutMs: 1_700_000, campaign: true })
const lab = new ServicesLab()

const WAIT = '--wait --timeout 15m'
const COURSE = 'course add physics /root/class.csv --teachers demo --force --out /root/links.csv'
const TIMETABLE = 'roles.slurm.vars.slurm_timetable'
const LESSONS = 'scontrol show reservations | grep -c timetable-for-physics || :'
const STARTS = `systemctl show -p Id -p InvocationID ssh.service munge.service 'slurm*.service' \
  glusterd.service cluster-os.service cluster-os-environments.service 'cluster-os-controller-*' \
  cluster-os-accounting-db.service | sort`

test.before(async () => {
  await lab.start('users,shared,slurm,accounting,tools,environments')
  // The first course would switch it on, and its software takes minutes to install.
  await lab.operate(`config set roles.nbgrader.state off ${WAIT}`)
  const key = await $`cat ${lab.cluster.started.lab.privateKey}.pub`
  await put(lab.node, Buffer.from(key.stdout), '/root/key.pub')
  await lab.operate(`user add demo --ssh-key /root/key.pub ${WAIT}`)
})
test.after(() => lab.cluster.started.remove())

const onAll = (script: string) => Promise.all(lab.nodes.map((node) => node.read(script)))

/** Runs the operator's command with `--wait`, and `check` as soon as that has ended. */
async function withoutPlay(words: string, check: () => Promise<unknown>): Promise<void> {
  const started = await onAll(STARTS)
  const cost = await costOf(lab.cluster, () => lab.operate(`${words} ${WAIT}`).then(check))
  for (const node of lab.nodes) {
    cost.assert('plays', node, [])
    cost.assert('visits', node, [])
  }
  assert.deepEqual(await onAll(STARTS), started)
}

/** From this machine, with the lab's key. */
async function logIn(user: string, node: TestNode, script: string): Promise<string> {
  const { privateKey, knownHosts } = lab.cluster.started.lab
  const options = ['-o', `UserKnownHostsFile=${knownHosts}`, '-o', 'BatchMode=yes']
  return (await $`ssh -i ${privateKey} ${options} ${`${user}@${node.ipv4}`} ${script}`).stdout
}

/** Each job reads the file that the login on its node has written into the home. */
const work = (user: string) => (node: TestNode) =>
  `echo ${user} >${node.name}; srun -w ${node.name} sh -c 'cat ${node.name}; hostname'`

test('a new user starts no play, and can log in, use a home and run a job on every node', () =>
  withoutPlay('user add ada --ssh-key /root/key.pub', async () => {
    for (const node of lab.nodes)
      assert.equal(await logIn('ada', node, work('ada')(node)), `ada\n${node.name}\n`)
    assert.equal(await lab.as('ada', 'ls'), 'node1\nnode2\nnode3')
  }))

test('a course with hours starts no play, and its student can work on every node', async () => {
  await put(lab.node, Buffer.from('Username\nbea\n'), '/root/class.csv')
  // Days from now, so that the lesson holds up no job.
  const day = new Date(Date.now() + 3 * 86_400_000).toUTCString().slice(0, 3)
  await withoutPlay(`${COURSE} --url https://hub.test --hours "${day} 10:00-12:00"`, async () => {
    assert.notEqual(await lab.node.read(LESSONS), '0')
    for (const node of lab.nodes) {
      const script = `touch physics-shared/hand-in/bea/${node.name}; ${work('bea')(node)}`
      const login = `SBATCH_TIMELIMIT=1 ssh -o BatchMode=yes ${node.name} "${script}"`
      assert.equal(await lab.as('bea', login), `bea\n${node.name}`)
    }
  })
})

test('a dry run names a new timetable, and a pause holds it back', async () => {
  await lab.node.read(`cluster-os config show | sed 's/10:00-12:00/10:00-13:00/' >/root/next.yml`)
  const preview = await lab.operate('config apply /root/next.yml --check --diff')
  assert.match(preview, /Give the controller the new slurm_timetable/)
  const leader = await lab.cluster.leaderOf('slurm')
  await lab.operate('pause slurm --for 1h')
  await lab.operate(`config set ${TIMETABLE} '[]' ${WAIT}`)
  const unit = 'cluster-os-controller-slurm'
  await leader.read(`systemctl restart ${unit}`)
  const log = `journalctl -o cat _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID ${unit})`
  await untilThere(leader, `${log} | grep -x ready`)
  assert.notEqual(await lab.node.read(LESSONS), '0')
  await lab.operate('unpause slurm')
  await untilThere(lab.node, `test $(${LESSONS}) = 0`)
})

test('a timetable with a template goes through the playbook', async () => {
  const lesson = '[{nodes: all, course: physics, hours: "{{ \\"Sun 3:00-4:00\\" }}"}]'
  await lab.operate(`config set ${TIMETABLE} '${lesson}' ${WAIT}`)
  await untilThere(lab.node, `test $(${LESSONS}) != 0`)
  await lab.operate(`config set ${TIMETABLE} '[]' ${WAIT}`)
  await untilThere(lab.node, `test $(${LESSONS}) = 0`)
})

test('a data set, which is listed with the environments, starts no play', async () => {
  await lab.node.read('mkdir -p /root/set; echo one >/root/set/word')
  await withoutPlay('data add words /root/set', async () =>
    assert.deepEqual(await onAll('cat /opt/cluster-os/data/words/word'), ['one', 'one', 'one']),
  )
})

test('a new group, a reset and a removal start no play', async () => {
  await withoutPlay('user add ada --groups lab', () => lab.as('ada', 'touch lab-shared/common/x'))
  await withoutPlay('user add ada --user-password-file /root/demo-password', () =>
    onAll(`getent shadow ada | grep -F 'ada:$6$'`),
  )
  await withoutPlay('user remove ada', () => onAll('! getent passwd ada'))
})

test('switching a role off or on plays no other', async () => {
  for (const [action, roles] of [
    ['set roles.tools.state off', []],
    ['enable tools', ['tools']],
  ] as const) {
    const cost = await costOf(lab.cluster, () => lab.operate(`config ${action} ${WAIT}`))
    for (const node of lab.nodes) cost.assert('plays', node, roles)
  }
})

test('drift of an account is corrected', async () => {
  const [, node] = lab.nodes
  await node.read('gpasswd -d bea physics; rm /etc/ssh/cluster-os-keys/demo')
  await untilThere(node, 'id -Gn bea | grep -w physics && test -s /etc/ssh/cluster-os-keys/demo')
})

test('a failure is shown with its node and its cause', async () => {
  const [, node] = lab.nodes
  await node.read('useradd -M cy')
  const { exitCode, stderr } = await lab.operator.operate(`user add cy ${WAIT}`)
  assert.equal(exitCode, 2)
  assert.match(stderr, /users has failed on node2: .*cy was not created: a local account has/)
  await node.read('userdel cy')
  await untilThere(node, 'runuser -l cy -c "test -O /shared/home/cy"')
  await converge(lab.node)
})

test('a node that was away catches up', async () => {
  const leaders = [await lab.cluster.leaderOf('slurm'), await lab.cluster.leaderOf('accounting')]
  const away = lab.nodes.slice(1).find((node) => !leaders.includes(node)) ?? lab.nodes[2]
  await lab.cluster.kill(away)
  await lab.operate('user add dan --groups physics --ssh-key /root/key.pub')
  await lab.operate('user remove cy')
  await lab.cluster.restart(away)
  lab.cluster.up = [...lab.nodes]
  await untilThere(away, '! getent passwd cy && runuser -l dan -c "test -d physics-shared"')
  await converge(lab.node)
  assert.equal(await logIn('dan', away, work('dan')(away)), `dan\n${away.name}\n`)
  await assertNothingPending(lab.node)
})

test.run()
