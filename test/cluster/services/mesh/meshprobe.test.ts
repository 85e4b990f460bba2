// Goal: a broken mesh interface is recreated, but only if a new one would come up. Method: the
// probing task's script, with test files and stubs for `ip` and `systemctl`.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { suite } from '../../../harness.ts'

const test = suite('cluster/services/mesh/meshprobe')

const folder = mkdtempSync(join(tmpdir(), 'meshprobe-'))
test.after(() => rmSync(folder, { recursive: true }))

const tasks = readFileSync(
  resolve(import.meta.dirname, '../../../../tasks/wireguard/main.yml'),
  'utf8',
)
const [, written = ''] =
  /- name: Read the key, routes and unit state\n.*\n((?: {4}.*\n)+)/.exec(tasks) ?? []
const script = written
  .replaceAll('{{ mesh_folder }}', folder)
  .replaceAll('{{ mesh_network }}', '77')
  .replace('/etc/systemd/system/cos0.service', folder)
  .replace('/proc/sys/net/ipv6/conf/default', folder)

const IPV4 = '3: cos0 inet 10.77.0.9/32'
const BOTH = `${IPV4} 3: cos0 inet6 fd00::9/128`

const CASES: [what: string, addresses: string, unit: string, isOff: 0 | 1, said: string][] = [
  ['a whole interface is left alone', BOTH, 'true', 0, ''],
  ['one that is gone or down is broken', '', 'true', 0, 'unit: broken\n'],
  ['one without its IPv6 address is broken', IPV4, 'true', 0, 'unit: broken\n'],
  ['one is kept for its IPv4 where IPv6 was switched off', IPV4, 'true', 1, ''],
  ['a unit that is stopped needs no more than a start', '', 'false', 0, ''],
]

for (const [what, addresses, unit, isOff, said] of CASES) {
  test(what, () => {
    const program = (name: string, body: string): void =>
      writeFileSync(join(folder, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 })
    program('ip', `case "$*" in *address*) echo '${addresses}';; esac`)
    program('systemctl', unit)
    writeFileSync(join(folder, 'disable_ipv6'), `${isOff}\n`)
    const env = { PATH: `${folder}:${process.env['PATH']}` }
    assert.equal(execFileSync('sh', ['-c', script], { env, encoding: 'utf8' }), said)
  })
}

test.run()
