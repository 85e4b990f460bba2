// Goal: a host's WireGuard key is the one that its peers know, whatever key it had before. Method:
// the tasks run locally, with stubs that only print a key.
import assert from 'node:assert/strict'
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { runLocal } from '../../../engine/playbook/local.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/services/mesh/wireguardkey')

const TASKS = resolve(import.meta.dirname, '../../../../tasks/wireguard/key.yml')

let folder: string
test.before.each(() => {
  folder = mkdtempSync(join(tmpdir(), 'wireguardkey-'))
  // The public half of `one` is `ONE`.
  program('wg', 'case $1 in genkey) echo random;; pubkey) tr a-z A-Z;; esac')
})
test.after.each(() => rmSync(folder, { recursive: true }))

function program(name: string, script: string): void {
  writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`)
  chmodSync(join(folder, name), 0o755)
}

/** From now on the machine is this node. */
function become(secret: string): void {
  const id = `echo 'node      ed25519:00'; echo 'wireguard ${secret.toUpperCase()}'`
  program('cluster-os', `case $1 in id) ${id};; key) echo ${secret};; esac`)
}

/** The key after a run, and the tasks that have changed something or would. */
async function make(vars: object = {}, ...args: string[]): Promise<[string, string[]]> {
  const { exitCode, rows, stdout, stderr } = await runLocal({
    plays: [
      {
        vars: { mesh_folder: folder, mesh_ready_key: join(folder, 'ready'), ...vars },
        environment: { PATH: `${folder}:${process.env['PATH']}` },
        tasks: [{ import_tasks: TASKS }],
        handlers: [{ name: 'Reload cos0', debug: { msg: 'it has another key' } }],
      },
    ],
    // The folder is root's on a host.
    args: ['--start-at-task', 'Compare the key with the node identity', ...args],
  })
  assert.equal(exitCode, 0, stdout + stderr)
  const changed = rows.filter(({ status }) => status === 'changed').map(({ task }) => task)
  return [readFileSync(join(folder, 'cos0.key'), 'utf8').trim(), changed]
}

const MADE = 'Create the private key'
const TAKEN = 'Remove a key of another identity'

test('a host without an identity makes a key once', async () => {
  program('cluster-os', 'echo there is no identity >&2; exit 1')
  assert.deepEqual(await make(), ['random', [MADE]])
  assert.deepEqual(await make(), ['random', []])
})

test('a key from before is replaced by that of the node, as check mode says, and once', async () => {
  writeFileSync(join(folder, 'cos0.key'), 'random\n')
  become('one')
  assert.deepEqual(await make({}, '--check'), ['random', [TAKEN]])
  assert.deepEqual(await make(), ['one', [TAKEN, MADE]])
  assert.deepEqual(await make(), ['one', []])
  become('two')
  assert.deepEqual(await make(), ['two', [TAKEN, MADE]])
})

test('where the record of the node is known it says which key that is', async () => {
  writeFileSync(join(folder, 'cos0.key'), 'one\n')
  become('two')
  assert.deepEqual(await make({ cluster_os_wireguard_key: 'ONE' }), ['one', []])
  assert.deepEqual(await make({ cluster_os_wireguard_key: 'TWO' }), ['two', [TAKEN, MADE]])
})

test('a key that the agent has laid ready is taken without a program, unless it is another', async () => {
  writeFileSync(join(folder, 'ready'), 'one\n')
  program('cluster-os', 'exit 1')
  assert.deepEqual(await make({ cluster_os_wireguard_key: 'ONE' }), ['one', [MADE]])
  become('two')
  assert.deepEqual(await make(), ['two', [TAKEN, MADE]])
})

test.run()
