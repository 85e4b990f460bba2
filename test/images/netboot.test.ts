// What `netboot accept` seals, the installer's own script opens; and whom it accepts.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { chosen, type Machine } from '../../tasks/netboot/commands/machines.ts'
import { fingerprintOf, seal } from '../../tasks/netboot/commands/seal.ts'
import { suite } from '../harness.ts'

const test = suite('images/netboot')

const folder = mkdtempSync(join(tmpdir(), 'netboot-'))
test.after(() => rmSync(folder, { recursive: true }))

const script = readFileSync(resolve(import.meta.dirname, '../../images/installer/network'), 'utf8')
const bash = (lines: string): string =>
  execFileSync(
    'bash',
    ['-c', `from=${folder}\n${script.replaceAll('/run/', `${folder}/`)}\n${lines}`],
    {
      encoding: 'utf8',
      stdio: 'pipe',
    },
  )
const newKey = (): string =>
  bash(
    'openssl genpkey -algorithm X25519 -out $key; openssl pkey -in $key -pubout -outform DER | base64',
  )

test('only the machine with the key opens a sealed seed', () => {
  const seed = 'secret: "a\\b"\nmore: ü\n'
  const sealed = seal(seed, ['S 1', 'S2'], newKey())
  writeFileSync(join(folder, 'answer'), sealed)
  assert.equal(bash('unseal; cat $from/erase-disks.txt $from/seed.yml'), `S 1\nS2\n${seed}`)
  newKey()
  assert.doesNotMatch(bash('rm $from/seed.yml; unseal; cat $from/seed.yml; :'), /secret/)
})

const machine = (disks: string | string[], state = 'waiting'): Machine => {
  const key = newKey()
  return {
    key,
    fingerprint: fingerprintOf(key),
    state,
    address: '',
    mac: '',
    model: '',
    disks: [disks].flat(),
  }
}

test('a machine without a blank disk is accepted only with its serial number, or by force', () => {
  const blank = machine('/dev/sda: blank (1 MiB, x, serial A)')
  const used = machine('/dev/sda: has data (1 MiB, x: blank , serial wd-1)')
  const all = [blank, used, machine('/dev/sda: blank (1 MiB, x, serial B)', 'accepted')]
  assert.deepEqual(chosen(all, [], [], false), [blank])
  assert.deepEqual(chosen(all, [], ['WD-1'], false), [blank, used])
  assert.throws(() => chosen(all, [used.fingerprint], ['1'], false), /has no blank disk/)
  assert.deepEqual(chosen(all, [used.fingerprint.toUpperCase()], [], true), [used])
  assert.throws(() => chosen(all, [blank.fingerprint.slice(0, 9)], [], false), /no machine waits/)
})

test('a machine with several blank disks needs a serial number, and a mistyped one is refused', () => {
  const disks = ['A', 'B', 'unknown'].map((serial) => `/dev/sd: blank (1 MiB, x, serial ${serial})`)
  const all = [machine(disks)]
  const words = all.map(({ fingerprint }) => fingerprint)
  assert.deepEqual(chosen(all, [], [], false), [])
  assert.throws(() => chosen(all, words, [], false), /has several blank disks/)
  assert.deepEqual(chosen(all, words, ['b'], false), all)
  assert.throws(() => chosen(all, words, ['A', 'B'], false), /has several disks to erase/)
  const again = [machine(['/dev/sda: installed (1 MiB, x, serial C)', ...disks.slice(0, 1)])]
  assert.deepEqual([chosen(again, [], [], false), chosen(again, [], ['C'], false)], [[], again])
  for (const serial of ['C', 'unknown']) {
    assert.throws(() => chosen(all, words, [serial], true), /none of these machines has a disk/)
  }
})

test.run()
