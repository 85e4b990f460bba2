// Goal: another user of a member's machine reads no secret of it and asks its agent for nothing,
// whatever the mask that the agent was started with. Method: all that a running agent has made is
// walked as a stranger would, and the units are read that start it and its programs.
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { asUnit } from '../../../agent/src/cluster/node/transient-unit.ts'
import { suite } from '../../harness.ts'
import { startAgent } from './running.ts'

const test = suite('cluster/agent/localuser')

const PACKAGE = resolve(import.meta.dirname, '../../../agent/package')
const STRANGER_ENTERS = 0o001
const STRANGER_DOES = 0o006

/** Below a folder: what somebody can open who is neither its owner nor in its group. */
function openBelow(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name)
    const { mode } = statSync(path)
    const inside = entry.isDirectory() && (mode & STRANGER_ENTERS) !== 0 ? openBelow(path) : []
    return (mode & STRANGER_DOES) === 0 ? inside : [entry.name, ...inside]
  })
}

test('another user opens neither sockets, keys nor state of an agent', async () => {
  const before = process.umask(0)
  try {
    const agent = await startAgent()
    const folder = dirname(agent.socket)
    const made = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    const open = openBelow(folder)
    await agent.stop()
    for (const name of ['sock', 'gate/socket', 'gate/user_key', 'gate/host_key', 'identity/seed']) {
      assert.ok(made.includes(name), `${name} in ${made.join(' ')}`)
    }
    assert.deepEqual(open, [])
  } finally {
    process.umask(before)
  }
})

/** What keeps others out of what a unit of the package makes, and of its memory. */
const UNITS: readonly [string, readonly string[]][] = [
  [
    'cluster-os.service',
    ['RuntimeDirectoryMode=0700', 'StateDirectoryMode=0700', 'UMask=0077', 'LimitCORE=0'],
  ],
  ['cluster-os-resident.service', ['LimitCORE=0']],
  ['cluster-os-gate.service', ['UMask=0077', 'LimitCORE=0']],
  ['cluster-os-executor.service', ['LimitCORE=0']],
  ['cluster-os-executor.socket', ['SocketMode=0600', 'DirectoryMode=0700']],
  ['cluster-os-mesh.service', ['LimitCORE=0']],
  ['cluster-os-watch.service', ['LimitCORE=0']],
]

for (const [unit, lines] of UNITS) {
  test(`${unit} leaves nothing to other users`, () => {
    const text = readFileSync(join(PACKAGE, unit), 'utf8').split('\n')
    for (const line of lines) assert.ok(text.includes(line), line)
  })
}

test('programs that the agent starts leave no memory behind when they crash', () => {
  const command = asUnit('x', [], ['act', 'web'])
  assert.ok(command.includes('--property=LimitCORE=0'))
})

test.run()
