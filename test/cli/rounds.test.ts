// Goal: coordinators and members run a role as the agent specifies it, and any member can show
// their runs and dry runs, whatever another has written. Method: a fake agent behind the control
// socket, with its own gate. Real members are tested in test/lab/coordinators.
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { answerRequest, type ControlPort } from '../../agent/src/cluster/agent/control/server.ts'
import { GateRefusal } from '../../agent/src/cluster/gate/stream.ts'
import type { MemberView } from '../../agent/src/cluster/node/member-view.ts'
import type { Work } from '../../agent/src/cluster/reconciler/assignment.ts'
import { answerReports } from '../../agent/src/cluster/reconciler/reports/handlers.ts'
import { runName } from '../../agent/src/cluster/reconciler/reports/run-id.ts'
import { ReportFiles } from '../../agent/src/cluster/reconciler/reports/store.ts'
import { serveUnix } from '../../agent/src/shared/net/unix.ts'
import { systemClock } from '../../agent/src/shared/sys/clock.ts'
import { memberAt, openRoom, type Room } from '../cluster/gate/gates.ts'
import { suite } from '../harness.ts'
import { type Called, callCli, type Surroundings } from './call.ts'

const test = suite('cli/rounds')

const folder = mkdtempSync(join(tmpdir(), 'rounds-'))
const reports = join(folder, 'reports')
const SELF = memberAt(61).member.id
const MEMBER: Partial<MemberView> = {
  id: SELF,
  isSelf: true,
  state: 'alive',
  hostname: 'node1',
  addresses: ['10.0.0.1:4665'],
  roles: [],
}
const token = { role: 'motd', term: 3, coordinator: SELF, certificate: '' }
const coordinator = { id: SELF, hostname: 'node1' }
const ROLES = [{ role: 'voters', coordinator }, { role: 'motd', coordinator }, { role: 'idle' }]
const VOTERS = [
  { ...coordinator, isHere: true },
  { id: 'ed25519:other', hostname: 'node2\u009b31m', isHere: false },
]

let room: Room
let gateFolder: string
/** What the coordinator has come to, line by line. */
let planned: readonly object[] = []
let isBusy = false
const resumed: string[] = []

test.before(async () => {
  room = await openRoom(61)
  const { gate, folder: own } = await room.gate(61)
  gateFolder = own
  answerReports(gate.calls, {
    // Tests put files there themselves.
    get files() {
      return new ReportFiles(reports, systemClock)
    },
    clock: systemClock,
  })
  gate.calls.add('plan', {
    for: 'members',
    answer: async ({ lane }) => {
      const wasBusy = isBusy
      isBusy = false
      if (wasBusy) throw new GateRefusal({ refused: 'busy' })
      lane.begin({})
      for (const line of planned) lane.write(`${JSON.stringify(line)}\n`)
    },
  })
})
test.after(async () => {
  await room.close()
  rmSync(folder, { recursive: true })
})

async function resume(_: 'resume', role: string): Promise<string | undefined> {
  resumed.push(role)
  return role === 'motd' ? undefined : 'nobody coordinates it'
}

/** The command line beside an agent that has this role to run. */
async function callWith(
  words: string,
  own: Partial<Work> = {},
  surroundings: Surroundings = {},
): Promise<Called> {
  const playbook = join(folder, 'site.yml')
  writeFileSync(playbook, '- hosts: gpu\n  tasks: [{ ping: }]\n')
  const work = { role: 'motd', playbook, bundle: 'b', scope: 'node', config: 1, vars: {}, ...own }
  const overview = {
    members: () => [MEMBER],
    roles: () => ({ roles: ROLES, voters: VOTERS, version: 1, areEnough: true }),
    config: () => ({ documents: [], gate: { self: SELF, folder: gateFolder } }),
  }
  const socket = join(folder, 'sock')
  const server = await serveUnix(socket, (line, answer) =>
    answerRequest(line, answer, {
      overview,
      coordinating: { work: () => work, tell: resume },
    } as unknown as ControlPort),
  )
  try {
    return await callCli(words.split(' '), {
      stateFolder: join(folder, 'state'),
      environment: (name) => (name === 'CLUSTER_OS_SOCKET' ? socket : undefined),
      ...surroundings,
    })
  } finally {
    await server.close()
  }
}

test('nobody begins anything for a role that is paused', async () => {
  const paused = { token, pausedUntilMs: Date.UTC(2100, 0) }
  for (const words of ['coordinate motd', 'act motd --here']) {
    const { error } = await callWith(words, paused)
    assert.match(String(error), /motd is paused until 2100-01-01 00:00:00 UTC/)
  }
  const { stdout } = await callWith('act motd --play 0 --basis x', paused)
  assert.match(stdout, /"reason":"paused"/)
})

test('a coordinator that only looks tells it, also while its role is paused', async () => {
  const { exitCode, stdout } = await callWith('coordinate motd --check', {
    token,
    pausedUntilMs: Date.UTC(2100, 0),
  })
  const lines = stdout.trimEnd().split('\n')
  assert.deepEqual(
    [exitCode, lines.map((line) => (JSON.parse(line) as { kind: string }).kind)],
    [0, ['begin', 'end']],
  )
})

test('roles tell who coordinates each, and who elects them', async () => {
  const { stdout } = await callWith('roles')
  assert.match(
    stdout,
    /^motd +node1 [^]*^idle +nobody [^]*^Voters: node1, node2\\x9b31m \(gone\)$/m,
  )
})

const on = (host: string, event: object) => ({ kind: 'event', atMs: 1, host, ...event })
const looked = { event: 'settled', did: 'looked', ok: 1, unknown: 0, changed: 0 }
const diff = [
  { before: 'a\n', after: 'b\n', before_header: '/etc/motd', after_header: '/etc/motd' },
]
const WOULD_CHANGE = [
  { kind: 'begin', atMs: 1 },
  on('node1', looked),
  on('node2', { event: 'task', task: 'Greet\u009b31m', status: 'would change', diff }),
  on('node2', { ...looked, changed: 1 }),
]
const END = { kind: 'end', atMs: 1, exitCode: 0 }

test('plan tells of each member what its coordinator would have it do', async () => {
  planned = [...WOULD_CHANGE, END]
  isBusy = true
  const { exitCode, stdout } = await callWith('plan --role motd --detailed-exitcode')
  assert.equal(exitCode, 3)
  assert.equal(
    stdout,
    `motd, planned by node1:
  up to date: node1
  node2: 1 would change, 0 unknown
    would change: Greet\\x9b31m
    --- /etc/motd
    +++ /etc/motd
    @@ -1,1 +1,1 @@
    -a
    +b
`,
  )
  assert.equal((await callWith('plan --role motd')).exitCode, 0)
})

test('plan tells who could not be asked, and ends with 4', async () => {
  planned = [on('node3', { event: 'lost', message: 'no way' }), on('__proto__', looked), END]
  const { exitCode, stdout } = await callWith('plan')
  assert.equal(exitCode, 4)
  assert.match(stdout, /node3: unreachable\n {4}not done: no way/)
  assert.match(stdout, /^idle[^]*incomplete: it has no coordinator$/m)
  planned = WOULD_CHANGE
  const broken = await callWith('plan --role motd --json')
  assert.equal(broken.exitCode, 4)
  const [plan] = JSON.parse(broken.stdout) as { failure: string; hosts: { node2: object } }[]
  assert.match(plan?.failure ?? '', /ended early/)
  assert.ok(plan?.hosts.node2)
})

test('plan refuses flags that need a playbook, or need none', async () => {
  for (const [words, said] of [
    ['plan -o x', /needs a playbook for --out/],
    ['plan site.yml --role motd', /--role is for planning the cluster's roles/],
    ['plan --role mtd', /runs no role mtd/],
  ] as const) {
    assert.match(String((await callWith(words)).error), said)
  }
})

/** A report as the coordinator has left it here. */
function keep(run: string, ...lines: readonly unknown[]): void {
  mkdirSync(join(reports, 'aa'), { recursive: true })
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('')
  writeFileSync(join(reports, 'aa', `${run}.jsonl`), text)
}

const begin = (run: string, role: string) => ({
  ...token,
  kind: 'begin',
  atMs: 1,
  run,
  role,
  hostname: 'node1',
  config: 1,
})
const named = (role: string, day: number): string => runName(role, SELF, Date.UTC(2026, 0, day))
const [FIRST, SECOND] = [named('motd', 1), named('motd-b', 2)]

test('logs show differences only with --diff', async () => {
  const diff = [{ before: 'old\n', after: 'new\n' }]
  const changed = { event: 'task', task: 'Greet', status: 'changed', diff } as const
  keep(FIRST, begin(FIRST, 'motd'), on('node2', changed), END)
  const { stdout } = await callWith('logs motd')
  assert.match(stdout, /^changed on node2: Greet$/m)
  assert.doesNotMatch(stdout, /\+new/)
  assert.match((await callWith('logs motd --diff')).stdout, /^ +\+new$/m)
})

test('logs show the latest round of a role, and run show any', async () => {
  keep(FIRST, begin(FIRST, 'motd'), on('node2', { event: 'lost', message: 'gone' }), END)
  keep(SECOND, begin(SECOND, 'motd-b'), END)
  assert.match((await callWith('logs motd')).stdout, /^20260101.*\nnot done on node2: gone\n.*end/)
  assert.match((await callWith('logs')).stdout, /^20260102/)
  assert.match((await callWith(`run show ${FIRST}`)).stdout, /^20260101/)
  assert.match((await callWith('runs')).stdout, /motd {2,}[^]*node2[^]*motd-b/)
})

test('logs of a role that never was are refused, and one that has done nothing is told', async () => {
  assert.match(String((await callWith('logs mtd')).error), /runs no role mtd/)
  assert.match((await callWith('logs idle')).stderr, /No runs yet/)
})

test('logs that follow go on with the next round, though the last one has no end', async () => {
  keep(SECOND, begin(SECOND, 'motd-b'))
  const next = named('motd', 3)
  const abort = new AbortController()
  const { stdout } = await callWith(
    'logs -f',
    {},
    {
      signal: abort.signal,
      onWrite: (stdout) => {
        if (!stdout.includes(next)) keep(next, begin(next, 'motd'), END)
        else if (stdout.includes('end, exit code')) abort.abort()
      },
    },
  )
  assert.match(stdout, /^20260102.*\n20260103.*\n.* end, exit code 0\n$/)
})

test('a round without an end is broken off once its role has another', async () => {
  assert.match((await callWith('runs')).stdout, /motd-b .* {2}running or aborted +-$/m)
  const next = named('motd-b', 3)
  keep(next, begin(next, 'motd-b'), END)
  assert.match((await callWith('runs')).stdout, /motd-b .* {2}aborted +-$/m)
})

test('lines that no coordinator writes break nothing', async () => {
  const run = named('motd', 4)
  const times = { atMs: 1e300, untilMs: 1e300 }
  const strange = [
    null,
    [],
    7,
    { kind: 'event' },
    on('n', { event: 'owed', handlers: 7, ...times }),
  ]
  keep(run, begin(run, 'motd'), ...strange, END)
  const { error, stdout } = await callWith('logs')
  assert.equal(error, undefined)
  assert.match(stdout, /^20260104.*\n.* end, exit code 0\n$/)
})

test('resume has the coordinator of a role go on', async () => {
  assert.match(
    (await callWith('resume motd')).stdout,
    /starts a round; see: cluster-os logs -f motd/,
  )
  assert.match(String((await callWith('resume idle')).error), /nobody coordinates it/)
  assert.deepEqual(resumed, ['motd', 'idle'])
})

test('roles are offered where one is to stand', async () => {
  for (const words of ['logs', 'pause', 'resume', 'plan --role']) {
    assert.equal((await callWith(`complete -- ${words} mo`)).stdout, 'motd\n')
  }
})

test.run()
