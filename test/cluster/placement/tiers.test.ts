// What a machine finds out about itself, and how that orders the candidates for a leader.
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { Leaders, type LeadersPort } from '../../../agent/src/cluster/leader/leaders.ts'
import { readDetails } from '../../../agent/src/cluster/node/parse-details.ts'
import type { RoleSpec } from '../../../agent/src/cluster/reconciler/assignment.ts'
import { hasBattery, isOnWifi, levelIn } from '../../../agent/src/shared/sys/machine.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/placement/tiers')
const top = mkdtempSync(join(tmpdir(), 'cluster-os-tiers-'))
test.after(() => rmSync(top, { recursive: true }))

function sysfs(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(`${top}/`)
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), `${text}\n`)
  }
  return folder
}

test('a level needs all of its flags, and those of the levels below', () => {
  const core2 = 'fpu sse2 pni ssse3 cx16 sse4_1 lahf_lm'
  const ivyBridge = `${core2} sse4_2 popcnt xsave avx f16c`
  const haswell = `${ivyBridge} fma movbe abm bmi1 avx2 bmi2`
  const avx512 = 'avx512f avx512dq avx512cd avx512bw avx512vl'
  const all = [core2, ivyBridge, haswell, `${haswell} ${avx512}`, `${ivyBridge} ${avx512}`]
  assert.deepEqual(
    all.map((flags) => levelIn(`fpu\t: yes\nflags\t\t: ${flags}\n`)),
    [1, 2, 3, 4, 2],
  )
  assert.equal(levelIn('Features\t: fp asimd\n'), undefined)
})

test('a machine is on wifi only while no cable has a link', () => {
  const wlan = { 'wlan0/carrier': '1', 'wlan0/phy80211/name': 'phy0' }
  const cases = [{ ...wlan, 'eth0/carrier': '0' }, { ...wlan, 'eth0/carrier': '1' }, {}]
  assert.deepEqual(
    cases.map((files) => isOnWifi(['eth0', 'wlan0'], sysfs(files))),
    [true, false, false],
  )
})

test("a mouse's battery does not make a laptop", () => {
  assert.equal(hasBattery(sysfs({ 'BAT0/type': 'Battery' })), true)
  assert.equal(hasBattery(sysfs({ 'm/type': 'Battery', 'm/scope': 'Device' })), false)
})

/** The details of the nodes a, b, c and so on. */
function candidates(...all: readonly object[]): string {
  const members = all.map((given, at) => ({
    id: 'abcde'[at],
    state: 'alive',
    mayCoordinate: true,
    details: readDetails(
      Buffer.from(JSON.stringify({ cpu: { architecture: 'x86_64' }, ...given })),
    ),
  }))
  const port = { gate: { calls: { add: () => undefined } }, placement: () => ({ members }) }
  return new Leaders(port as unknown as LeadersPort).candidates({ role: 'db' } as RoleSpec).join('')
}

const gib = (count: number): object => ({ memory: { bytes: Math.round(count * 2 ** 30) } })
const laptop = (db: object): object => ({ wifi: true, battery: true, cluster: { roles: { db } } })

test('a wired, steady, large machine leads first', () => {
  assert.equal(candidates({ wifi: true }, { battery: true }, gib(1.9), gib(3.7), gib(7.6)), 'edcba')
})

test('the order stays among similar machines', () => {
  assert.equal(candidates(gib(7.1), gib(7.8), gib(15.5)), 'abc')
})

test('a laptop that leads or has the state stays ahead', () => {
  const lead = { phase: 'running', term: 1, failoverAfterMs: 10_000 }
  assert.equal(candidates({}, laptop({ hasState: true }), laptop({ lead })), 'cba')
})

test.run()
