// Own passwords and the end of an account, on three nodes with the role users alone.
import assert from 'node:assert/strict'
import { quoteWords } from '../../../agent/src/engine/connection/quote.ts'
import { labSuite } from '../../harness.ts'
import { ServicesLab } from '../acceptance/lab.ts'
import { put } from '../agents.ts'
import { classList, isPassword, passwd, untilPassword } from '../logins.ts'
import { untilThere } from '../wait.ts'

const test = labSuite('lab/release/logins', { timeoutMs: 1_200_000 })
const lab = new ServicesLab()

/** Answers each question of passwd on a terminal. */
const TYPIST = `import os, pty, sys
pid, terminal = pty.fork()
if pid == 0: os.execv("/bin/bash", ["bash", "-lc", "passwd"])
for answer in sys.argv[1:]:
    shown = b""
    while not shown.endswith((b"password: ", b"[Y/n] ")): shown += os.read(terminal, 999)
    os.write(terminal, answer.encode() + b"\\n")
sys.exit(os.waitpid(pid, 0)[1] != 0)`

test.before(() => lab.start('users'))
test.after(() => lab.cluster.started.remove())

test('passwd holds on all nodes, through a round, and for a node that was down', async () => {
  const [first, second, third] = lab.nodes
  await passwd(third, 'demo', lab.password, 'my own words')
  await untilPassword(lab.nodes, 'demo', 'my own words')
  await lab.operator.operated('user add demo --groups physics')
  await lab.cluster.kill(third)
  await passwd(second, 'demo', 'my own words', 'a second choice')
  await lab.cluster.restart(third)
  await untilPassword(lab.nodes, 'demo', 'a second choice')
  const hash = await first.read('getent shadow demo | cut -d: -f2')
  const readable = await lab.tryAs(
    'other',
    `grep -rlsF -D skip '${hash}' /etc /run /var/lib/cluster-os*`,
  )
  assert.equal(readable.stdout, '')
  assert.ok(!(await first.read('journalctl; cluster-os members --json')).includes(hash))
})

test('on a terminal, passwd offers to end the other ways in', async () => {
  const [first, second] = lab.nodes
  const change = (old: string, fresh: string, answer: string) =>
    first.read(
      `runuser -u demo -- ${quoteWords(['python3', '-c', TYPIST, old, fresh, fresh, answer])}`,
    )
  const hasKeys = 'test -e ~demo/.ssh/authorized_keys'
  await lab.as('demo', 'mkdir -p .ssh; touch .ssh/authorized_keys', second)
  await change('a second choice', 'and yet a third', 'n')
  await untilPassword(lab.nodes, 'demo', 'and yet a third')
  await second.read(hasKeys)
  await change('and yet a third', 'the very last one', '')
  await untilThere(second, `! ${hasKeys} && ls ~demo/.ssh/authorized_keys.set-aside-*`)
  await untilPassword(lab.nodes, 'demo', 'the very last one')
})

test("the operator's reset wins, and an emptied password is put back", async () => {
  await lab.operator.operated('user add demo --user-password-file /root/demo-password')
  for (const node of lab.nodes) await node.read(isPassword('demo', lab.password))
  await lab.node.read('passwd --delete demo')
  await untilPassword(lab.nodes, 'demo', lab.password)
})

test('an expired or removed user loses open and new SSH sessions, and keeps the files', async () => {
  const [{ node }, second] = [lab, lab.nodes[1]]
  const ssh =
    'ssh -i /root/jane -o BatchMode=yes -o StrictHostKeyChecking=accept-new jane.doe@node2'
  await node.read("ssh-keygen -q -t ed25519 -N '' -f /root/jane")
  for (const [at, ending] of ['add jane.doe --expires 2020-01-01', 'remove jane.doe'].entries()) {
    await lab.operator.operated('user add jane.doe --ssh-key /root/jane.pub --expires never')
    const session = node.sh(`${ssh} 'touch thesis-${at}; sleep 600'`)
    await untilThere(second, `test -e /home/jane.doe/thesis-${at}`)
    await lab.operator.operated(`user ${ending}`)
    assert.equal((await session).exitCode, 255)
    assert.equal((await node.sh(`${ssh} true`)).exitCode, 255)
  }
  assert.equal(await second.read('ls /home/jane.doe'), 'thesis-0\nthesis-1')
})

test.campaign('a namesake gets a new local home, and the same person the old one', async () => {
  await lab.operator.operated('user add tom')
  const uid = await lab.as('tom', 'touch diary; id -u')
  for (const [flags, files] of [
    ['', ''],
    [`--same-person --uid ${uid}`, 'diary'],
  ]) {
    await lab.operator.operated('user remove tom')
    await lab.operator.operated(`user add tom ${flags}`)
    assert.equal(await lab.as('tom', 'ls ~'), files)
  }
})

test.campaign('a thousand imported users get their accounts', async () => {
  await put(lab.node, Buffer.from(classList(1000)), '/root/class.csv')
  for (const words of [
    'import /root/class.csv --group year --url https://hub.example',
    'add late',
  ]) {
    const startMs = Date.now()
    await lab.operator.operated(`user ${words}`)
    console.log(`user ${words}: ${Math.round((Date.now() - startMs) / 1000)} s`)
  }
  for (const node of lab.nodes)
    assert.equal(await node.read('grep -c ^student /etc/passwd'), '1000')
})

test.run()
