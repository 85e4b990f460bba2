// How a live PC divides its memory, by the script of the initramfs.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { resolve } from 'node:path'
import { suite } from '../harness.ts'

const test = suite('images/live-sizes')

const SCRIPT = resolve(import.meta.dirname, '../../images/installer/live-sizes')
const IMAGE_MIB = 900
const TERMS = `format 1
until 18:00
file packed/role.jupyter.env 600
file packed/science.env 250
file packed/role.kubernetes.env 190 pods
`

const run = (totalMib: number, input = TERMS) =>
  spawnSync('bash', [SCRIPT, `${totalMib}`, `${IMAGE_MIB}`], { input, encoding: 'utf8' })

function sizesOf(totalMib: number) {
  const words = run(totalMib).stdout.trim().split(' ')
  const [system = 0, users = 0, reserved = 0] = words.map(Number)
  return { system, users, reserved, files: words.slice(3) }
}

test('a PC of 4 GB has room for jobs, and one of 8 GB also for pods', () => {
  const [small, large] = [sizesOf(3900), sizesOf(7800)]
  assert.deepEqual(small.files, ['packed/role.jupyter.env', 'packed/science.env'])
  assert.ok(3900 - small.reserved >= 1200 && 3900 - small.reserved < 3500)
  assert.equal(large.files.at(-1), 'packed/role.kubernetes.env')
  assert.ok(7800 - large.reserved >= 3500)
})

test("programs are never promised the memory of the system or of users' files", () => {
  for (const total of [3900, 5800, 7800, 15_800, 64_000]) {
    const { system, users, reserved } = sizesOf(total)
    assert.ok(reserved > IMAGE_MIB + 850 + users && users >= 256, `${total}`)
    // The agent's store needs a second copy of the largest file, and 256 MiB more.
    assert.ok(system > 850 + 600 + 256, `${total}`)
  }
})

test('too little memory and a damaged file are explained', () => {
  const { status, stdout } = run(1950)
  assert.equal(status, 1)
  assert.match(stdout, /too little memory.*it has 1950 MiB, and needs 3\d{3} MiB/)
  for (const text of [
    '',
    'format 2\n',
    `${TERMS}file ../x 1\n`,
    `${TERMS}file packed/x a[$(id)]\n`,
  ]) {
    assert.match(run(7800, text).stdout, /live\.txt is damaged/)
  }
})

test.run()
