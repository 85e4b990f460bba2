// Goal: commands that ask the agent show what it says and find members by name. Method: the control
// socket with a made-up agent behind it; a real one answers in test/lab/membership.
import assert from 'node:assert/strict'
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import type { Diagnosis } from '../../agent/src/cluster/agent/control/doctor.ts'
import { answerRequest, type ControlPort } from '../../agent/src/cluster/agent/control/server.ts'
import type { MemberView } from '../../agent/src/cluster/node/member-view.ts'
import type { Details } from '../../agent/src/cluster/node/parse-details.ts'
import type { RoleView } from '../../agent/src/cluster/node/role-view.ts'
import { nodeIdOf } from '../../agent/src/cluster/protocol/encoding/node-id.ts'
import type { ClusterError } from '../../agent/src/shared/errors.ts'
import { serveUnix } from '../../agent/src/shared/net/unix.ts'
import { suite } from '../harness.ts'
import { callCli } from './call.ts'
import { at, call, done, lab, WITH, withHome } from './operator.ts'

const test = suite('cli/members')
withHome(test)

const member = (byte: number, hostname: string): MemberView => ({
  id: nodeIdOf(new Uint8Array(32).fill(byte)),
  short: '',
  isSelf: false,
  state: 'alive',
  hostname,
  addresses: [`10.0.0.${byte}:4665`],
  boot: 1,
  incarnation: 0,
  roles: [],
  mayCoordinate: true,
  health: [],
  overlayIpv6: `fd00::${byte}`,
  overlayNetwork: '10.77.0.0/16',
})

/** Steers a terminal, and turns the direction of a line. */
const STEERING = '\u009b31m\u202e'

const GIB = 2 ** 30
const DETAILS: Details = {
  cpu: { model: 'Xeon', cores: 8 },
  memory: { bytes: 64 * GIB },
  gpus: [{ model: 'H200' }, { model: 'MI300X', memoryBytes: 192 * GIB }],
  disks: [
    { name: 'nvme0n1', bytes: 1024 * GIB },
    { name: 'sda', bytes: GIB / 2 },
  ],
  network: { eth0: 1000, eth1: 25_000 },
  labels: { rack: 'a1' },
}

const MEMBERS: readonly MemberView[] = [
  member(1, 'node-a'),
  member(2, 'node-b'),
  member(3, 'node-b'),
  member(0xdb, 'node-c'),
  member(0xee, 'dbdb'),
  { ...member(5, 'node-e'), overlayIpv4: '10.77.0.5', details: { labels: { rack: STEERING } } },
  { ...member(6, 'node-f'), details: DETAILS },
  member(7, 'node-g'),
  { ...member(8, 'node-g'), state: 'dead', health: ['loaded'] },
]

const ROLES: readonly RoleView[] = [
  { role: 'mesh', coordinator: { id: nodeIdOf(new Uint8Array(32)), hostname: 'node-b' }, term: 3 },
  { role: 'slurm' },
  {
    role: 'web',
    coordinator: { id: nodeIdOf(new Uint8Array(32)), hostname: 'c' },
    term: 1,
    isGone: true,
  },
]

const FOUND: Diagnosis = { what: 'the agent was asked', mend: 'nothing' }

/** The command line with an agent that has these members, and finds this wrong. */
async function withAgent<T>(use: (socket: string) => Promise<T>, found = [FOUND]): Promise<T> {
  const status = { id: 'me', cluster: 'lab', stage: 'serve', sinceMs: 0, members: {}, view: '0' }
  const more = { port: 4665, addresses: [], roles: ROLES, warnings: [], rootKeyPlaces: [at('pw')] }
  const overview: Partial<ControlPort['overview']> = {
    members: () => MEMBERS,
    roles: () => ({ roles: [{ role: 'mesh' }], voters: [], version: 0, areEnough: false }),
    status: () => ({ ...status, ...more }),
    doctor: () => Promise.resolve(found),
  }
  const { id, hostname } = member(1, 'node-a')
  const port: Partial<ControlPort> = {
    overview: overview as ControlPort['overview'],
    // One event, and then there is no room for another listener.
    onEvent: (listener) => {
      listener({ kind: 'member', id, hostname, state: 'dead', before: undefined, at: 'now' })
      return undefined
    },
    log: () => undefined,
    reload: () => ['hints', 'port'],
    add: (statements: readonly string[]) =>
      Promise.resolve(statements.map((text) => `${Buffer.from(text, 'base64').length} bytes`)),
  }
  const socket = at('agent.sock')
  const server = await serveUnix(socket, (line, answer) =>
    answerRequest(line, answer, port as unknown as ControlPort),
  )
  try {
    return await use(socket)
  } finally {
    await server.close()
  }
}

test('revoke takes the name of a member, and says whose id it is', async () => {
  const said = await withAgent((socket) => done(`revoke node-a --socket ${socket} ${WITH}`))
  assert.match(said, /^node-a is ed25519:0101/)
  assert.ok(readdirSync(lab('revocations')).some((name) => name.startsWith('node-0101')))
})

test('revoke refuses a name of two members', async () => {
  const { error } = await withAgent((socket) => call(`revoke node-b --socket ${socket} ${WITH}`))
  assert.match(String(error), /2 members are called node-b/)
})

test('of two that are called so the one that is there is meant, where a mistake does no harm', async () => {
  const shown = await withAgent((socket) => done(`member node-g --socket ${socket}`))
  assert.match(shown, /^node +ed25519:0707/)
  const { error } = await withAgent((socket) => call(`revoke node-g --socket ${socket} ${WITH}`))
  const { hint = '' } = error as ClusterError
  assert.match(hint, /ed25519:070707070707 \(alive\), ed25519:080808080808 \(dead\)/)
})

test('what a member said of its health before it died is not shown', async () => {
  const shown = await withAgent((socket) => done(`members --socket ${socket}`))
  assert.match(shown, /node-g +ed25519:0808\S* +dead .* - *$/m)
})

test('events name whom they are about', async () => {
  const { stdout } = await withAgent((socket) => call(`events --socket ${socket}`))
  assert.equal(stdout, 'now node-a (ed25519:010101010101) is dead\n')
})

test('revoke takes a beginning of an id for one only from eight digits on', async () => {
  for (const name of ['db', 'ed25519:', 'ed25519:dbdbdbd', 'dbdbdbd']) {
    const { error } = await withAgent((socket) => call(`revoke ${name} --socket ${socket} ${WITH}`))
    assert.match(String(error), new RegExp(`there is no member ${name}$`))
    assert.match((error as ClusterError).hint ?? '', /at least 8 digits/)
  }
  for (const [name, id] of [
    ['dbdbdbdb', 'dbdb'],
    ['ed25519:01010101', '0101'],
    // Of a node that is called so, whatever ids begin with it.
    ['dbdb', 'eeee'],
  ]) {
    const said = await withAgent((socket) => done(`revoke ${name} --socket ${socket} ${WITH}`))
    assert.match(said, new RegExp(` is ed25519:${id}`))
  }
})

test('revoke without an agent says that a name needs one', async () => {
  const { error } = await call(`revoke node-a --socket ${at('none')} ${WITH}`)
  assert.match(String(error), /no local agent is running to look up names/)
})

test('members are an inventory, asked of the agent that the environment names', async () => {
  const { error, stdout } = await withAgent((socket) =>
    callCli(['inventory', '-i', 'cluster', '--graph'], {
      environment: (name) => (name === 'CLUSTER_OS_SOCKET' ? socket : undefined),
    }),
  )
  assert.equal(error, undefined)
  assert.match(stdout, /--node-a$/m)
})

test('status warns as long as the root key lies on the member', async () => {
  await withAgent(async (socket) => {
    assert.ok(existsSync(at('pw')))
    const warning = /warning +the root key is on this member, at .*pw/
    assert.match(await done(`status --socket ${socket}`), warning)
    rmSync(at('pw'))
    assert.doesNotMatch(await done(`status --socket ${socket}`), warning)
  })
})

test('status shows health and the hardware of nodes, as text and as JSON', async () => {
  const said = await withAgent((socket) => done(`status --socket ${socket}`))
  assert.match(said, /^degraded: \d+ of \d+ nodes up, 8 CPUs, 64\.0 GiB, 2 GPUs\n/)
  assert.match(said, /^node-f +alive +10\.0\.0\.6 +8 +64\.0 GiB +1 x H200, 1 x MI300X$/m)
  const text = await withAgent((socket) => done(`status --json --socket ${socket}`))
  const { id, health, nodes } = JSON.parse(text) as { id: string; health: string; nodes: unknown[] }
  assert.deepEqual([id, health, nodes.length], ['me', 'degraded', MEMBERS.length])
})

test('status tells who coordinates each role, and in which term', async () => {
  const said = await withAgent((socket) => done(`status -v --socket ${socket}`))
  assert.match(said, /^role +mesh: coordinator node-b, term 3\nrole +slurm: no coordinator$/m)
  assert.match(said, /^role +web: coordinator c \(gone\), term 1$/m)
})

test('member tells where its machine is in the overlay', async () => {
  for (const [name, where] of [
    ['node-e', '10.77.0.5 fd00::5'],
    ['node-f', 'fd00::6'],
  ]) {
    const said = await withAgent((socket) => done(`member ${name} --socket ${socket}`))
    assert.match(said, new RegExp(`^mesh +${where}$`, 'm'))
  }
})

test('member tells what its machine has', async () => {
  const said = await withAgent((socket) => done(`member node-f --socket ${socket}`))
  const rows = said.split('\n').map((line) => line.trimEnd().split(/ {2,}/))
  assert.deepEqual(
    rows.filter(([name = '']) => /^(?:cpu|memory|gpus|disks|network|labels)$/.test(name)),
    [
      ['cpu', '8 x Xeon'],
      ['memory', '64.0 GiB'],
      ['gpus', 'H200, MI300X 192.0 GiB'],
      ['disks', 'nvme0n1 1.0 TiB, sda 512.0 MiB'],
      ['network', 'eth0 1000, eth1 25000 Mbit/s'],
      ['labels', 'rack=a1'],
    ],
  )
})

test('what others say of their machines steers no terminal, not as JSON either', async () => {
  for (const words of ['members', 'member node-e', 'members --json', 'member node-e --json']) {
    const said = await withAgent((socket) => done(`${words} --socket ${socket}`))
    assert.match(said, /node-e/)
    assert.doesNotMatch(said, /[\u009b\u202e]/, words)
  }
  const said = await withAgent((socket) => done(`member node-e --json --socket ${socket}`))
  assert.equal((JSON.parse(said) as MemberView).details?.labels?.['rack'], STEERING)
})

test('reload says which settings wait for a restart, and how to make it', async () => {
  const said = await withAgent((socket) => done(`reload --socket ${socket}`))
  assert.match(said, /^hints, port: .* systemctl restart cluster-os\n$/)
})

test('doctor asks the agent of the settings that it is told', async () => {
  const settings = at('agent.yml')
  await withAgent(async (socket) => {
    writeFileSync(settings, `socket: ${socket}\n`)
    const { stdout, exitCode } = await call(`doctor --settings ${settings}`)
    assert.match(stdout, /^the agent was asked\n/)
    assert.equal(exitCode, 1)
  })
  const { stdout } = await call(`doctor --settings ${settings} --socket ${at('none')}`)
  assert.doesNotMatch(stdout, /the agent was asked/)
})

const askDoctor = (found: Diagnosis[]) =>
  withAgent((socket) => call(`doctor --socket ${socket}`), found)

test('doctor ends well where a healthy node may have all that it tells', async () => {
  const note = { ...FOUND, isNote: true }
  const { stdout, exitCode } = await askDoctor([note])
  assert.match(stdout, /^no problems found\nnote: the agent was asked\n {2}nothing\n$/)
  assert.equal(exitCode, 0)
  assert.equal((await askDoctor([note, FOUND])).exitCode, 1)
})

test('doctor tells of settings that a running agent has refused', async () => {
  const settings = at('agent.yml')
  writeFileSync(settings, 'rolez: [gpu]\n')
  const told = await withAgent(
    (socket) => call(`doctor --socket ${socket} --settings ${settings}`),
    [],
  )
  assert.match(told.stdout, /^\/.*agent\.yml:1:1: .*rolez\n {2}fix: did you mean roles/)
  assert.equal(told.exitCode, 1)
})

test('doctor tells a machine without a cluster that it needs a seed, and where', async () => {
  const settings = at('agent.yml')
  writeFileSync(settings, `identity: ${at('identity')}\nseed: ${at('seed.yml')}\n`)
  const { stdout, exitCode } = await call(`doctor --settings ${settings} --socket ${at('none')}`)
  assert.match(stdout, /belongs to no cluster, and there is no seed at .*\/seed\.yml\n/)
  assert.equal(exitCode, 1)
})

test('doctor tells what is wrong with a seed by which no agent starts', async () => {
  const settings = at('agent.yml')
  writeFileSync(at('seed.yml'), 'version: 1\n', { mode: 0o600 })
  writeFileSync(settings, `identity: ${at('identity')}\nseed: ${at('seed.yml')}\n`)
  const { stdout } = await call(`doctor --settings ${settings} --socket ${at('none')}`)
  assert.match(stdout, /^\/.*\/seed\.yml:1:1: the seed has no cluster\n {2}fix: make a new one/)
})

test('more statements than one request holds are handed over one request after another', async () => {
  const files = Array.from({ length: 300 }, (_, index) => {
    writeFileSync(at(`${index}.statement`), Buffer.alloc(1120 - (index % 9)))
    return at(`${index}.statement`)
  })
  const words = `statement add ${files.join(' ')}`
  const { stdout, error } = await withAgent((socket) => call(`${words} --socket ${socket}`))
  assert.equal(error, undefined)
  const said = files.map((file, index) => `${file}: ${1120 - (index % 9)} bytes\n`)
  assert.equal(stdout, said.join(''))
})

test('a file too long for a statement is refused by name, and the others are handed over', async () => {
  writeFileSync(at('long'), Buffer.alloc(1121))
  writeFileSync(at('huge'), Buffer.alloc(1_000_000))
  writeFileSync(at('short'), Buffer.alloc(3))
  const words = `statement add ${at('long')} ${at('short')} ${at('huge')}`
  const { stdout, exitCode } = await withAgent((socket) => call(`${words} --socket ${socket}`))
  assert.match(stdout, /long: refused: .* 1120 bytes\n.*short: 3 bytes\n.*huge: refused: .*\n$/)
  assert.equal(exitCode, 1)
})

test.run()
