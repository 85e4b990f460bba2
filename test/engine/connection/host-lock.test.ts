// Goal: one run locks a machine at a time, and a dead process holds no lock. Method: local shells
// with a temporary folder for the lock.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, watch } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { HostLockRequest } from '../../../agent/src/engine/connection/host-lock.ts'
import { localTransport } from '../../../agent/src/engine/connection/local.ts'
import type { Transport } from '../../../agent/src/engine/connection/transport.ts'
import { RealHost } from '../../../agent/src/engine/host/remote-host.ts'
import { Session } from '../../../agent/src/engine/host/session.ts'
import { Links, type Reach } from '../../../agent/src/engine/run/targets/connection-pool.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
import { suite } from '../../harness.ts'

const test = suite('engine/connection/host-lock')

const folder = mkdtempSync(join(tmpdir(), 'cluster-os-lease-'))
const transports: Transport[] = []
let unheld = 0

test.after(() => {
  for (const transport of transports) transport.close()
  rmSync(folder, { recursive: true })
})

function onNone(): void {
  unheld += 1
}

function requestOf(
  name: string,
  run: string,
  process: string,
  waitSeconds: number,
): HostLockRequest {
  const since = '2024-01-02T03:04:05Z'
  const turn = Number(process.slice(1))
  return { run, process, turn, who: 'alice@laptop', since, waitSeconds, folder: join(folder, name) }
}

/** A shell whose lock is in the test's folder, whichever user runs the test. */
function shell(name: string, run: string, process: string, waitSeconds = 0) {
  const request = requestOf(name, run, process, waitSeconds)
  const local = localTransport('here')
  const home = `HOME=${join(folder, name)}; export HOME; mkdir -p "$HOME"; `
  const transport = { ...local, openShell: (command: string) => local.openShell(home + command) }
  transports.push(transport)
  const session = new Session(transport, undefined, { request, onNone })
  const host = new RealHost(session, 'here')
  return { session, host, ask: () => host.ask('echo here') }
}

function leaseFile(name: string): string {
  const isRoot = process.getuid?.() === 0
  return join(folder, name, isRoot ? 'lease' : '.cluster-os.lease')
}

function isLease(error: unknown): boolean {
  return (
    error instanceof ClusterError &&
    error.code === 'LEASE' &&
    error.message === 'the host is held by the run one of alice@laptop since 2024-01-02T03:04:05Z'
  )
}

test('a second run is refused and told who holds the host', async () => {
  const one = shell('second', 'one', 'p1')
  await one.ask()
  await assert.rejects(shell('second', 'two', 'p2').ask(), isLease)
  assert.equal(unheld, 0)
})

test('a host where the lease cannot be written is worked with, and named', async () => {
  mkdirSync(leaseFile('unwritable'), { recursive: true })
  const before = unheld
  assert.equal((await shell('unwritable', 'one', 'p1').ask()).stdout.toString(), 'here\n')
  assert.equal(unheld, before + 1)
})

test('the shells of one run share its lease', async () => {
  const shells = [1, 2, 3].map(() => shell('shared', 'one', 'p1'))
  const answers = await Promise.all(shells.map((each) => each.ask()))
  assert.deepEqual(new Set(answers.map(({ stdout }) => stdout.toString())), new Set(['here\n']))
})

test('a shell that follows another of its run takes over the lease when that goes', async () => {
  const first = shell('follows', 'one', 'p1')
  await first.ask()
  const second = shell('follows', 'one', 'p1')
  await second.ask()
  const note = () => readFileSync(leaseFile('follows'), 'utf8')
  const [before, watcher] = [note(), watch(leaseFile('follows'))]
  first.session.close()
  // The kernel wakes the second shell, but a rival that polls at this very moment could be faster.
  while ([before, ''].includes(note())) await once(watcher, 'change')
  watcher.close()
  await assert.rejects(shell('follows', 'two', 'p2').ask(), isLease)
  second.session.close()
  await shell('follows', 'three', 'p3', 20).ask()
})

test('a connection that is reset keeps the lease until the next one has it', async () => {
  const name = 'reset'
  mkdirSync(join(folder, name))
  process.env['HOME'] = join(folder, name)
  const { session: other, ask } = shell(name, 'two', 'p2', 1)
  const reach: Reach = {
    host: 'here',
    owner: 'here',
    connection: 'local',
    ssh: {},
    become: undefined,
  }
  const links = new Links({ lease: requestOf(name, 'one', 'p1', 0) })
  await (await links.real(reach)).ask(':')
  await links.reset('here')
  await assert.rejects(ask(), isLease)
  await (await links.real(reach)).ask(':')
  await assert.rejects(ask(), isLease)
  links.close()
  other.close()
  await shell(name, 'three', 'p3', 20).ask()
})

test('the lease goes with the shell, and a run that waits gets it then', async () => {
  const one = shell('waits', 'one', 'p1')
  await one.ask()
  const two = shell('waits', 'two', 'p2', 20).ask()
  one.session.close()
  assert.equal((await two).stdout.toString(), 'here\n')
})

test('what tasks start does not keep the lease', async () => {
  const one = shell('daemon', 'one', 'p1')
  await one.host.exec({ script: 'sleep 60 >/dev/null 2>&1 & echo $! > "$HOME/pid"' })
  one.session.close()
  await shell('daemon', 'two', 'p2').ask()
  process.kill(Number(readFileSync(join(folder, 'daemon/pid'), 'utf8')))
})

test('what a killed process of the same run left running is ended and taken over', async () => {
  const one = shell('taken', 'one', 'p1')
  await one.ask()
  const long = one.host.exec({ script: 'sleep 61' }).catch((error: unknown) => error)
  await shell('taken', 'one', 'p2').ask()
  assert.ok((await long) instanceof ClusterError)
  assert.match(readFileSync(leaseFile('taken'), 'utf8'), /^one\.2-p2 \d+ alice@laptop since /)
})

test('what is left of a process ends nothing of the one that goes on with its run', async () => {
  const next = shell('left', 'one', 'p2')
  await next.ask()
  const long = next.host.exec({ script: 'sleep 1; echo done' })
  // It waited for the host when its process was ended, and may come to it only now.
  await assert.rejects(shell('left', 'one', 'p1', 20).ask(), isLease)
  assert.equal((await long).stdout.toString(), 'done\n')
})

test.run()
