// Goal: a member applies only its own copy of a role, whatever a coordinator asks. It does nothing
// when converged, and records failures. Method: local plays in a temporary folder, and a socket in
// place of the agent.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import type { Work } from '../../../../agent/src/cluster/reconciler/assignment.ts'
import { readRunHistory, unreportedFile } from '../../../../agent/src/cluster/reconciler/backoff.ts'
import { type View, viewOf } from '../../../../agent/src/cluster/reconciler/member/apply.ts'
import {
  type ConvergeMode,
  Convergence,
} from '../../../../agent/src/cluster/reconciler/member/converge.ts'
import type { ApplyEvent } from '../../../../agent/src/cluster/reconciler/reports/member-report.ts'
import type { RunEvent } from '../../../../agent/src/engine/run/events/events.ts'
import { serveUnix, type UnixServer } from '../../../../agent/src/shared/net/unix.ts'
import { callCli, surround } from '../../../cli/call.ts'
import { suite } from '../../../harness.ts'
import { member } from '../../identity/cluster.ts'

const test = suite('cluster/reconciler/member/converge')

const WATCH = resolve(import.meta.dirname, '../../../../agent/package/watch')

/** `log` has a line for each run of the command. */
const PLAYBOOK = `
- hosts: all
  gather_facts: false
  tasks:
    - copy: {content: "{{ text }}", dest: "{{ folder }}/file"}
    - command: "test ! -e {{ folder }}/broken"
      changed_when: false
- hosts: all
  gather_facts: false
  tasks:
    - shell: "echo ran >> {{ folder }}/log"
`

let folder: string
let agent: UnixServer
let work: Work
/** What members say of themselves. */
let details: object
const environment = (name: string): string | undefined =>
  name === 'CLUSTER_OS_SOCKET' ? join(folder, 'agent.sock') : undefined

test.before.each(async () => {
  folder = mkdtempSync(join(tmpdir(), 'cluster-os-settle-'))
  writeFileSync(join(folder, 'site.yml'), PLAYBOOK)
  const bundle = 'b'.repeat(64)
  const vars = { folder, text: 'one' }
  work = {
    role: 'web',
    playbook: join(folder, 'site.yml'),
    bundle,
    scope: 'cluster',
    config: 1,
    vars,
  }
  details = {}
  agent = await serveUnix(join(folder, 'agent.sock'), (line, answer) => {
    const { ask } = JSON.parse(line) as { ask: string }
    if (ask === 'work') answer.write(work)
    for (const name of ask === 'members' ? ['a', 'b'] : []) {
      const own = { id: member(name).id, hostname: name, isSelf: name === 'a' }
      answer.write({ ...own, state: 'alive', addresses: ['10.0.0.1:1'], roles: [], details })
    }
    answer.end()
  })
})

test.after.each(async () => {
  await agent.close()
  rmSync(folder, { recursive: true })
})

const view = (context = surround({ environment }).context): Promise<View> =>
  viewOf('web', {}, context)

/** Gives what it says, the last of it first. */
async function settle(
  play: number,
  mode: ConvergeMode = {},
  context = surround({ environment }).context,
  onEvent?: (event: RunEvent) => void,
): Promise<ApplyEvent[]> {
  const events: ApplyEvent[] = []
  const say = (event: ApplyEvent): void => void events.unshift(event)
  const own = { ...(await view(context)), folder: join(folder, 'state'), context, watch: WATCH }
  await new Convergence({ ...own, play, say, onEvent }).settle(mode)
  rmSync(unreportedFile(own.folder, play), { force: true })
  return events
}

const read = (name: string): string => readFileSync(join(folder, name), 'utf8')
const didOf = ([end]: readonly ApplyEvent[]): string => (end?.event === 'settled' ? end.did : '')

test('what differs is changed and told, and then it is looked at only', async () => {
  const [end, ...tasks] = await settle(0)
  assert.deepEqual(end, { event: 'settled', did: 'ran', changed: 1, unknown: 0, ok: 1 })
  assert.deepEqual(tasks.map(({ event }) => event).toSorted(), ['started', 'task'])
  assert.equal(read('file'), 'one')
  assert.deepEqual([didOf(await settle(0)), (await settle(0)).length], ['looked', 1])
  writeFileSync(join(folder, 'file'), 'moved')
  assert.equal(didOf(await settle(0)), 'ran')
  assert.equal(read('file'), 'one')
})

test("a member's own files are looked at without starting a program for each", async () => {
  await settle(0)
  const before = await settle(0, { isCheck: true })
  const path = process.env['PATH']
  writeFileSync(join(folder, 'stat'), '#!/bin/sh\nexit 2\n', { mode: 0o755 })
  process.env['PATH'] = `${folder}:${path}`
  const after = await settle(0, { isCheck: true }).finally(() => (process.env['PATH'] = path))
  assert.deepEqual(after, before)
})

test('a look changes nothing, and tells what would change', async () => {
  const [end, ...tasks] = await settle(0, { isCheck: true })
  const task = tasks.at(-1)
  assert.equal(end?.event === 'settled' && end.did, 'looked')
  assert.equal(task?.event === 'task' && task.status, 'would change')
  assert.throws(() => read('file'), { code: 'ENOENT' })
})

test('a command whose effect nobody can foresee runs once for what it rests on', async () => {
  assert.equal(didOf(await settle(1)), 'ran')
  assert.equal(didOf(await settle(1)), 'looked')
  work = { ...work, vars: { ...work.vars, text: 'two' } }
  assert.equal(didOf(await settle(1)), 'ran')
  assert.equal(read('log'), 'ran\nran\n')
})

/** Applies the play, and stops it at the first event of this kind. */
async function stoppedAt(play: number, kind: RunEvent['kind']): Promise<ApplyEvent[]> {
  const stop = new AbortController()
  const { context } = surround({ environment, signal: stop.signal })
  const events = await settle(play, {}, context, (event) => {
    if (event.kind === kind) stop.abort()
  })
  assert.ok(stop.signal.aborted)
  return events
}

test('who is stopped as the last command ends does not run it again for the next coordinator', async () => {
  await stoppedAt(1, 'run-end')
  assert.equal(didOf(await settle(1)), 'looked')
  assert.equal(read('log'), 'ran\n')
})

test('a look that is broken off does not find that nothing is to be done', async () => {
  await settle(0)
  rmSync(join(folder, 'file'))
  assert.deepEqual(await stoppedAt(0, 'play-start'), [])
})

test('what failed rests for a while, unless it is pressing or rests on something else', async () => {
  writeFileSync(join(folder, 'broken'), '')
  const [end] = await settle(0)
  assert.match((end?.event === 'settled' && end.failure) || '', /command/)
  assert.equal(didOf(await settle(0)), 'rested')
  assert.equal(didOf(await settle(0, { ignoreBackoff: true })), 'ran')
  assert.equal(readRunHistory(join(folder, 'state')).failing['0']?.count, 2)
  rmSync(join(folder, 'broken'))
  work = { ...work, vars: { ...work.vars, text: 'two' } }
  assert.equal(didOf(await settle(0)), 'ran')
  assert.deepEqual(readRunHistory(join(folder, 'state')).failing, {})
})

test('what failed five times is in quarantine, and rests by that name', async () => {
  writeFileSync(join(folder, 'broken'), '')
  const told: (boolean | undefined)[][] = []
  for (let count = 1; count <= 5; count++) {
    const ends = [await settle(0, { ignoreBackoff: true }), await settle(0)]
    told.push(ends.map(([end]) => (end?.event === 'settled' ? end.isQuarantined : undefined)))
  }
  const before = [undefined, false]
  assert.deepEqual(told, [before, before, before, before, [true, true]])
})

test('a playbook has the secret of its role, and what is told of it has not', async () => {
  const value = 'c'.repeat(64)
  const text = '{{ cluster_os_secret }}'
  const earlier = 'd'.repeat(64)
  writeFileSync(join(folder, 'file'), earlier)
  const secrecy = { without: '', earlier: [earlier], secret: { value, without: '' } }
  work = { ...work, vars: { ...work.vars, text }, secrecy }
  const told = JSON.stringify(await settle(0))
  assert.equal(read('file'), value)
  assert.match(told, /secret>/)
  for (const hidden of [value, earlier]) assert.ok(!told.includes(hidden))
})

/** The role as its next bundle has it, in a folder of its own. */
function activate(version: string, tasks: string, handlers: string): void {
  const bundle = join(folder, version)
  mkdirSync(bundle)
  const other = '- {hosts: all, gather_facts: false, tasks: [{debug: }]}'
  const play = `- {name: ${version}, hosts: all, gather_facts: false, tasks: [${tasks}], ${handlers}}`
  writeFileSync(join(bundle, 'site.yml'), `${other}\n${play}\n`)
  work = { ...work, playbook: join(bundle, 'site.yml'), bundle: version.padEnd(64) }
}

const CHANGE = '{copy: {content: x, dest: "{{ folder }}/x"}, notify: restart}'
const RESTART = 'handlers: [{name: restart, shell: "echo restarted >> {{ folder }}/log"}]'

test('a handler that a failed run has left runs with the next version of the role, once', async () => {
  activate('1.0.0', `${CHANGE}, {command: "false"}`, RESTART)
  for (const play of [0, 1]) await settle(play)
  activate('1.0.1', CHANGE, RESTART)
  for (const play of [0, 1, 0, 1]) await settle(play)
  assert.equal(read('log'), 'restarted\n')
})

test('a handler that is owed runs though the play went well before and nothing differs', async () => {
  const check = '{command: "test ! -e {{ folder }}/broken", changed_when: false}'
  activate('1.0.0', `${CHANGE}, ${check}`, RESTART)
  await settle(1)
  rmSync(join(folder, 'x'))
  writeFileSync(join(folder, 'broken'), '')
  await settle(1)
  assert.equal(read('log'), 'restarted\n')
  rmSync(join(folder, 'broken'))
  await settle(1, { ignoreBackoff: true })
  assert.equal(read('log'), 'restarted\nrestarted\n')
})

test('a run that was stopped is finished without the commands that were through', async () => {
  const steps = ['one', 'two'].map((word) => `{shell: "echo ${word} >> {{ folder }}/log"}`)
  activate('1.0.0', steps.join(), 'handlers: []')
  await stoppedAt(1, 'result')
  assert.equal(read('log'), 'one\n')
  // Nobody goes on with the run of a process that still lives, as this one does.
  cut((text) => text.replace(/"stamp":"[^"]*"/, '"stamp":""'))
  await settle(1)
  assert.equal(read('log'), 'one\ntwo\n')
})

test('a handler that the next version has no more is forgotten', async () => {
  activate('1.0.0', `${CHANGE}, {command: "false"}`, RESTART)
  await settle(1)
  activate('1.0.1', CHANGE.replace(', notify: restart', ''), 'handlers: []')
  assert.deepEqual([didOf(await settle(1)), didOf(await settle(1))], ['ran', 'looked'])
  assert.deepEqual(readdirSync(join(folder, 'state', 'owed')), [])
})

/** Changes the journals as a power cut may leave them. */
function cut(change: (text: string) => string): void {
  const runs = join(folder, 'state', 'runs')
  for (const name of readdirSync(runs)) {
    const text = readFileSync(join(runs, name), 'utf8')
    writeFileSync(join(runs, name), change(text))
  }
}

test('a run that was cut short is not gone on with after others have been through', async () => {
  await settle(0)
  cut((text) => text.replace(/.*"kind":"end".*\n/, '').replace(/"stamp":"[^"]*"/, '"stamp":""'))
  work = { ...work, vars: { ...work.vars, text: 'two' } }
  await settle(0)
  work = { ...work, vars: { ...work.vars, text: 'one' } }
  await settle(0)
  assert.equal(read('file'), 'one')
})

test('what somebody changes during a look that finds nothing to do is noticed afterwards', () => {
  const [watched, file] = [join(folder, 'watch-0'), join(folder, 'file')]
  mkdirSync(watched)
  writeFileSync(file, '')
  writeFileSync(join(watched, 'files'), `${file}\n`)
  const tell = (verb: string): string => {
    execFileSync(WATCH, [verb, watched])
    return readFileSync(join(watched, 'good'), 'utf8')
  }
  const good = tell('keep')
  tell('before')
  chmodSync(file, 0o755)
  assert.equal(tell('still'), good)
  assert.notEqual(tell('keep'), good)
})

test('a journal that a full disk has left empty holds up no role', async () => {
  await settle(0)
  cut(() => '')
  writeFileSync(join(folder, 'file'), 'moved')
  assert.equal(didOf(await settle(0)), 'ran')
})

/** As the agent starts it for a coordinator. */
async function act(words: readonly string[]): Promise<ApplyEvent | undefined> {
  const { stdout, error } = await callCli(['act', 'web', ...words], {
    environment,
    stateFolder: join(folder, 'state'),
  })
  if (error !== undefined) throw error
  const lines = stdout.trimEnd().split('\n')
  return JSON.parse(lines.at(-1) ?? '') as ApplyEvent
}

test('a play that also names groups which no member has is brought about', async () => {
  writeFileSync(work.playbook, PLAYBOOK.replace('all', 'all:compute:!label_rack_a1'))
  assert.equal(didOf(await settle(0)), 'ran')
})

/** Of the coordinator, where the only play has these hosts. */
async function planned(hosts: string) {
  writeFileSync(work.playbook, JSON.stringify([{ name: 'Only', hosts, tasks: [] }]))
  work = { ...work, token: { role: 'web', term: 1, coordinator: member('a').id, certificate: '' } }
  return callCli(['coordinate', 'web', '--check'], { environment })
}

test('a name that no member bears stops no round, and a plan tells it', async () => {
  const cases = { compute: 'compute', 'gpu[0]': 'gpu[0]', 'gpu:!spare': 'spare' }
  for (const [hosts, name] of Object.entries(cases)) {
    const { exitCode, stdout } = await planned(hosts)
    assert.equal(exitCode, 0, hosts)
    assert.ok(stdout.includes(`"hosts ${name}"`), stdout)
  }
})

test('a round that cannot begin fails, and says why in its report', async () => {
  const { exitCode, stdout } = await planned('~(')
  assert.equal(exitCode, 2)
  assert.match(
    stdout,
    /"failure":"no play can begin: .*not a valid regular expression at .*site.yml:1:/,
  )
})

/** Ways in which the member's inputs can differ from the coordinator's. */
const OTHERS: readonly [string, () => void][] = [
  ['other files', () => void (work = { ...work, bundle: 'c'.repeat(64) })],
  ['other variables', () => void (work = { ...work, vars: { ...work.vars, text: '$(id)' } })],
  ['other members', () => void (details = { labels: { rack: 'a' } })],
]

for (const [what, change] of OTHERS) {
  test(`a coordinator with ${what} than the member's own has nothing done`, async () => {
    const before = work
    change()
    const { basis } = await view()
    ;[work, details] = [before, {}]
    const end = await act(['--play', '0', '--basis', basis])
    assert.equal(end?.event === 'refused' && end.reason, 'differs')
    assert.throws(() => read('file'), { code: 'ENOENT' })
  })
}

test('a coordinator that names a play beyond the last has nothing done', async () => {
  const { basis } = await view()
  const end = await act(['--play', '2', '--basis', basis, '--check'])
  assert.deepEqual(end, { event: 'settled', did: 'looked', changed: 0, unknown: 0, ok: 0 })
  assert.throws(() => read('log'), { code: 'ENOENT' })
})

test('labels and names of members are data for the plays of a role, whatever they hold', async () => {
  const text = '{{ hostvars.b.cluster_os_labels | to_json }} {{ groups | to_json }}'
  work = { ...work, vars: { folder, text } }
  details = {
    labels: {
      good: 'x1',
      template: '{{ 7 * 7 }}',
      command: '$(id)',
      line: 'a\nb',
      ['__proto__']: 'x',
      'no name': 'x',
      list: ['x'],
      long: 'x'.repeat(64),
    },
  }
  await settle(0)
  assert.match(read('file'), /^\{"good": ?"x1"\} /)
  assert.doesNotMatch(read('file'), /49|id|proto/)
})

const RECEIPTS = { after: [], secrets: {}, hasUsers: true, hasReceipts: true }

test('with receipts, a command runs again for a changed input, and not for a check', async () => {
  const started: unknown[] = []
  for (const reason of ['first play', 'periodic check', 'drift', 'members']) {
    work = { ...work, service: RECEIPTS, reasons: [reason], localData: { unread: reason } }
    for (const event of await settle(1)) if (event.event === 'started') started.push(event.reasons)
  }
  assert.deepEqual(started, [['first play'], ['members']])
  assert.equal(readFileSync(join(folder, 'log'), 'utf8'), 'ran\nran\n')
})

test.run()
