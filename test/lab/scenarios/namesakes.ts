// A login name passes to another person and back, and then the files of both are purged.
import assert from 'node:assert/strict'
import type { ServicesLab } from '../acceptance/lab.ts'
import { isPassword } from '../logins.ts'
import { scenario } from '../scenario.ts'
import { untilThere } from '../wait.ts'

const JOBS = 'sacct -nXP -S now-1days -o jobname'

let lab: ServicesLab
let firstUid: string

const test = scenario('namesakes', (given: ServicesLab) => {
  lab = given
})

const onAll = (script: string) => Promise.all(lab.nodes.map((node) => untilThere(node, script)))
const ssh = (key: string): string =>
  `ssh -n -i /root/tom-${key} -o BatchMode=yes -o StrictHostKeyChecking=accept-new tom@node2`

async function add(flags: string): Promise<void> {
  await lab.operator.operated(`user add tom ${flags}`)
  await onAll('test "$(stat -c %U /shared/home/tom)" = tom')
}

async function runJob(name: string): Promise<void> {
  await lab.as('tom', `srun -J ${name} true`)
  await untilThere(lab.node, `${JOBS} -u tom | grep -qx ${name}`)
}

test('a name that returns has an empty home and no jobs, and the old keys are refused', async () => {
  const { node } = lab
  await node.read("for n in old own new; do ssh-keygen -q -t ed25519 -N '' -f /root/tom-$n; done")
  await add('--ssh-key /root/tom-old.pub --user-password-file /root/demo-password')
  firstUid = await node.read('id -u tom')
  const key = await node.read('cat /root/tom-own.pub')
  await lab.as(
    'tom',
    `umask 077; echo mine >diary; mkdir -p .ssh; echo '${key}' >.ssh/authorized_keys`,
  )
  assert.equal(await node.read(`${ssh('own')} cat diary`), 'mine')
  await runJob('first')

  // With no wait between them, a node may see only the second change.
  await lab.operate('user remove tom')
  await untilThere(node, 'cluster-os config show | grep tom=')
  await add('--ssh-key /root/tom-new.pub')
  await onAll(`test "$(id -u tom)" != ${firstUid} && ! ${isPassword('tom', lab.password)}`)
  assert.equal(await node.read(`${ssh('new')} ls`), '')
  for (const old of ['old', 'own']) {
    assert.match((await node.sh(`${ssh(old)} true`)).stderr, /Permission denied/)
  }
  const reading = await lab.tryAs('tom', `cat /shared/home/tom@${firstUid}/diary`)
  assert.match(reading.stderr, /Permission denied/)
  await runJob('second')
  assert.equal(await lab.as('tom', JOBS), 'second')
})

test("a removal cancels jobs, and with the operator's word the files are back", async () => {
  await lab.as('tom', 'sbatch -o /dev/null --wrap "sleep 900" && sbatch --hold --wrap true')
  const uid = await lab.node.read('id -u tom')
  const ofTom = `queue=$(squeue -aho %U) && test "$(echo "$queue" | grep -cx ${uid})"`
  await untilThere(lab.node, `${ofTom} = 2`)
  const other = await lab.as('demo', 'sbatch --parsable --hold --wrap true')
  await lab.operator.operated('user remove tom')
  await untilThere(lab.node, `${ofTom} = 0`)
  assert.equal(await lab.node.read(`squeue -hj ${other} -o %t; scancel ${other}`), 'PD')
  await add(`--same-person --uid ${firstUid}`)
  for (const node of lab.nodes) assert.equal(await lab.as('tom', 'cat diary', node), 'mine')
})

test('a purge lists the homes, needs a confirmation, and archives them first', async () => {
  await lab.operator.operated('user remove tom')
  const { exitCode, stdout, stderr } = await lab.operator.operate('user purge tom')
  assert.equal(stdout.match(/^tom .* all +\/shared\/home\/tom/gm)?.length, 2, stdout + stderr)
  assert.notEqual(exitCode, 0)
  await lab.node.read('mkdir /root/term')
  await lab.operator.operated('user purge tom --archive /root/term --force')
  const archived = `tar -xOf /root/term/tom-${firstUid}-all.tar.gz home-${firstUid}/diary`
  assert.equal(await lab.node.read(archived), 'mine')
  await onAll('test -d /shared/home/demo && ! ls -d /shared/home/tom*')
  assert.match((await lab.operator.operate(`user add ann --uid ${firstUid}`)).stderr, /purged/)
})

export { test as namesakes }
