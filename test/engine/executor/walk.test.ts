// Goal: a host with the program executes a play itself, with few round trips and no change before
// the play has reached it. After any fault, the run ends as an agentless one would. Method: this
// machine as the host, behind an SSH server that runs commands and counts round trips.
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ExecutorRequest } from '../../../agent/src/engine/executor/launch.ts'
import { localZone, offsetText, pause, systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { callCli } from '../../cli/call.ts'
import { suite } from '../../harness.ts'
import { startSshd, type TestSshd } from '../host/sshd.ts'
import { checkoutExecutor } from './program.ts'

const test = suite('engine/executor/walk')

interface Trial {
  readonly tasks: readonly unknown[]
  readonly hosts?: readonly string[]
  readonly vars?: Readonly<Record<string, unknown>>
  readonly files?: Readonly<Record<string, string>>
}

interface Tried {
  readonly folder: string
  readonly sshd: TestSshd
  /** Hosts that were worked with from here after all. */
  readonly left: string[]
  /** Runs the play; returns the task names and results for each host. */
  readonly run: (executor?: ExecutorRequest) => Promise<{ code?: number; said: string[] }>
}

async function within(trial: Trial, use: (tried: Tried) => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'executor-'))
  const sshd = await startSshd({ isRunning: true })
  const left: string[] = []
  const hosts = Object.fromEntries((trial.hosts ?? ['h']).map((name) => [name, {}]))
  const vars = {
    ansible_host: '127.0.0.1',
    ansible_port: sshd.port,
    ansible_user: 'somebody',
    ansible_ssh_common_args: '-F none -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null',
    folder,
    ...trial.vars,
  }
  const play = [{ hosts: 'all', gather_facts: false, tasks: trial.tasks }]
  writeFileSync(join(folder, 'play.yml'), JSON.stringify(play))
  writeFileSync(join(folder, 'hosts.yml'), JSON.stringify({ all: { vars, hosts } }))
  for (const [name, text] of Object.entries(trial.files ?? {})) {
    writeFileSync(join(folder, name), text)
  }
  const run: Tried['run'] = async (executor = checkoutExecutor(left)) => {
    const words = ['run', join(folder, 'play.yml'), '-i', join(folder, 'hosts.yml')]
    const called = await callCli([...words, '--output', 'jsonl'], { executor })
    if (called.error !== undefined) throw called.error
    const lines = called.stdout.split('\n').filter((line) => line !== '')
    const results = lines.map((line) => JSON.parse(line)).filter(({ event }) => event === 'result')
    return {
      ...(called.exitCode === undefined ? {} : { code: called.exitCode }),
      said: results.map(({ host, name, status }) => `${host} ${name} ${status}`),
    }
  }
  try {
    await use({ folder, sshd, left, run })
  } finally {
    sshd.cut()
    await sshd.close()
    rmSync(folder, { recursive: true, force: true })
  }
}

const file = (name: string) => ({
  name: `file ${name}`,
  copy: { content: 'x\n', dest: `{{ folder }}/${name}` },
})
const look = { name: 'look', command: 'true', changed_when: false }

/** A task that appends a line, to record the order of the steps. */
const write = (step: number) => ({
  name: `step ${step}`,
  shell: `echo ${step} >> {{ folder }}/order`,
})

test('a converged play on one host costs one round trip, whatever its length', async () => {
  const tasks = 'a b c d e f g h'
    .split(' ')
    .map(file)
    .flatMap((task) => [task, look])
  const template = { name: 'made', template: { src: 't.j2', dest: '{{ folder }}/t' } }
  const files = { 't.j2': 'folder {{ folder }}\n' }
  await within({ tasks: [...tasks, template], files }, async ({ run, sshd, left }) => {
    const first = await run()
    assert.equal(first.said.filter((line) => line.endsWith('changed')).length, 9)
    assert.deepEqual(sshd.turns, [10], 'one for the play, and one for each change')
    const second = await run()
    assert.equal(second.said.filter((line) => line.endsWith('ok')).length, 17)
    assert.deepEqual(left, [])
    assert.deepEqual(sshd.turns, [10, 1])
  })
})

test('several hosts wait for each other where something is changed or run', async () => {
  const tasks = [look, write(1), file('{{ inventory_hostname }}'), write(2)]
  await within({ tasks, hosts: ['h', 'k'] }, async ({ folder, sshd, run, left }) => {
    assert.equal((await run()).code, 0)
    assert.deepEqual(sshd.turns, [5, 5], 'one for the play, and one for each of the tasks')
    assert.equal(readFileSync(join(folder, 'order'), 'utf8'), '1\n1\n2\n2\n')
    assert.deepEqual(left, [])
  })
})

test('what a host cannot know the controller does, and the host goes on', async () => {
  const tasks = [
    { name: 'local', shell: 'echo from here', delegate_to: 'localhost', register: 'said' },
    { name: 'taken', copy: { content: '{{ said.stdout }}', dest: '{{ folder }}/said' } },
    { name: 'found', copy: { content: "{{ lookup('file', 'word') }}", dest: '{{ folder }}/word' } },
    { name: 'other', copy: { content: '{{ hostvars.k.own }}', dest: '{{ folder }}/own' } },
    { name: 'brought', include_tasks: 'more.yml' },
    { name: 'last', command: 'echo {{ more.stdout }}', register: 'last' },
    { name: 'told', assert: { that: 'last.stdout == "included"' } },
  ]
  const more = '- { name: more, command: echo included, register: more }'
  const files = { word: 'of a file', 'more.yml': more }
  await within({ tasks, files, hosts: ['h'] }, async ({ folder, run, left }) => {
    const inventory = JSON.parse(readFileSync(join(folder, 'hosts.yml'), 'utf8'))
    inventory.all.children = { others: { hosts: { k: { own: 'of k' } } } }
    writeFileSync(join(folder, 'hosts.yml'), JSON.stringify(inventory))
    const play = JSON.parse(readFileSync(join(folder, 'play.yml'), 'utf8'))
    writeFileSync(join(folder, 'play.yml'), JSON.stringify([{ ...play[0], hosts: 'h' }]))
    const { code, said } = await run()
    assert.deepEqual([code, said.at(-1)], [0, 'h told ok'])
    assert.equal(readFileSync(join(folder, 'said'), 'utf8'), 'from here')
    assert.equal(readFileSync(join(folder, 'word'), 'utf8'), 'of a file')
    assert.equal(readFileSync(join(folder, 'own'), 'utf8'), 'of k')
    assert.deepEqual(left, [])
  })
})

test("the name of the time zone is the controller's to tell", async () => {
  const content = "{{ '%Z %z' | strftime }}"
  const tasks = [{ name: 'zone', template: { src: 'zone.j2', dest: '{{ folder }}/zone' } }]
  await within({ tasks, files: { 'zone.j2': content } }, async ({ folder, run, left }) => {
    assert.deepEqual(await run(), { code: 0, said: ['h zone changed'] })
    const { name, offsetMinutes } = localZone(systemClock.wall())
    assert.equal(readFileSync(join(folder, 'zone'), 'utf8'), `${name} ${offsetText(offsetMinutes)}`)
    assert.deepEqual(left, [])
  })
})

test('a host without the program is worked with from afar, and that is told', async () => {
  await within({ tasks: [file('a')] }, async ({ run }) => {
    const left: string[] = []
    const executor = { ...checkoutExecutor(left), program: () => ':' }
    assert.deepEqual((await run(executor)).said, ['h file a changed'])
    assert.deepEqual(left, ['h: no executor of the same version runs there'])
  })
})

test('a connection that is lost ends what was running, and the host is unreachable', async () => {
  const tasks = [{ name: 'long', shell: 'echo $$ > {{ folder }}/pid; sleep 60; echo' }]
  await within({ tasks }, async ({ folder, sshd, run }) => {
    const running = run()
    const pid = await until(() => readFileSync(join(folder, 'pid'), 'utf8').trim())
    sshd.cut()
    const { code, said } = await running
    assert.deepEqual([code, said], [4, ['h long unreachable']])
    await until(() => assert.throws(() => process.kill(Number(pid), 0)))
  })
})

test('a runner that dies before anything was changed is done without', async () => {
  await within({ tasks: [file('a')] }, async ({ run }) => {
    const left: string[] = []
    const executor = { ...checkoutExecutor(left), program: () => 'echo "$mark ready"; exit' }
    assert.deepEqual((await run(executor)).said, ['h file a changed'])
    assert.equal(left.length, 1)
  })
})

/** What `look` gives once it no longer throws. */
async function until<T>(look: () => T): Promise<T> {
  for (;;) {
    try {
      return look()
    } catch {
      await pause(systemClock, 50)
    }
  }
}

test.run()
