// Goal: doctor names what is wrong with a node. Method: a healthy node's symptoms with one of them
// changed. Collecting symptoms is tested on nodes (test/lab/membership-hosts).
import assert from 'node:assert/strict'
import {
  certificateSymptoms,
  diagnose,
  type Symptoms,
} from '../../../../agent/src/cluster/agent/control/doctor.ts'
import { makeRevocation } from '../../../../agent/src/cluster/identity/issue.ts'
import { suite } from '../../../harness.ts'
import {
  DAY,
  delegation,
  hand,
  member,
  NOW,
  OPERATOR,
  operator,
  trustStoreOf,
} from '../../identity/cluster.ts'

const test = suite('cluster/agent/control/doctor')

const HEALTHY: Symptoms = {
  settings: { port: 4665, interfaces: [], identity: '/ids', seed: '/stick/s.yml' },
  addresses: ['10.0.0.1:4665'],
  interfaces: ['lo', 'eth0', 'docker0'],
  others: 2,
  dead: [],
  isConflict: false,
  standing: 'admitted',
  receipts: 1,
  isFirst: false,
  hostname: 'a1',
  roles: ['web'],
  rolesOfAll: ['web', 'db'],
  allowedRoles: undefined,
  isTakenBack: false,
  dateS: 1_000_000,
  datesElsewhereS: [1_000_003, 999_999, 1_000_000],
  validFrom: 0,
  validTo: 2_000_000,
  newestDateS: 1_000_000,
  ignored: {},
  sendFailures: {},
  stateFailure: undefined,
  seedFailure: undefined,
  uptimeMs: 60_000,
}

function choosing(...interfaces: string[]): Pick<Symptoms, 'settings'> {
  return { settings: { ...HEALTHY.settings, interfaces } }
}

const NO_CREDENTIALS = { validFrom: undefined, validTo: undefined }

const CASES: readonly [string, Partial<Symptoms>, RegExp][] = [
  ['whose others have died', { others: 0, dead: ['b2'] }, /are dead: b2; since then/],
  ['without an address', { addresses: [] }, /no interface .* eth0$/],
  [
    'with settings for interfaces of another machine',
    { addresses: [], ...choosing('enp3s0', 'lo') },
    /no interface that agent\.yml names .* enp3s0 \(not there\), lo; others here: eth0$/,
  ],
  [
    'that is alone on the interface of its settings',
    { others: 0, ...choosing('eth1'), interfaces: ['eth1', 'eth0'] },
    /^no other node has answered .* that agent\.yml names: eth1; others here: eth0$/,
  ],
  ['that was revoked', { standing: 'revoked' }, /was revoked/],
  ['above the most of its seed', { standing: 'quarantined' }, /than the seed allows/],
  ['whose disk was copied', { isConflict: true }, /disk was copied/],
  ['that cannot write', { stateFailure: 'no space' }, /write its state: no space/],
  [
    'with a seed that it cannot use',
    { seedFailure: 'it is torn' },
    /s\.yml is not used: it is torn/,
  ],
  ['whose seed was taken back', { isTakenBack: true, receipts: 0 }, /seed .* was revoked/],
  ['with a role its seed lacks', { roles: ['k3s', 'web'], allowedRoles: ['web'] }, /: k3s$/],
  [
    'whose seed expired',
    { receipts: 0, dateS: 3_000_000, datesElsewhereS: [] },
    /expired on 1970-01-24/,
  ],
  ['whose seed is not yet good', { receipts: 0, validFrom: 1_500_000 }, /valid from/],
  [
    'taken out with its seed',
    { standing: 'revoked', isTakenBack: true, receipts: 0, ...NO_CREDENTIALS },
    /seed of this node was revoked, and with it/,
  ],
  [
    'of a seed from a far date',
    { receipts: 0, validFrom: 2 ** 48 - 1, validTo: 2 ** 48 },
    /valid from second 2/,
  ],
  ['in a far time', { newestDateS: 2 ** 48 - 1 }, /signed on second 281474976710655$/],
  ['whose clock is behind', { newestDateS: 1_100_000 }, /clock here says/],
  [
    'whose clock is ahead',
    { dateS: 1_900_000, datesElsewhereS: [1_000_000, 1_000_001] },
    /clock here says 1970-01-22 .* of another member 1970-01-12/,
  ],
  ['beside another cluster', { ignored: { tag: 4 } }, /4 datagrams .* another cluster/],
  ['called as a role is', { hostname: 'db' }, /^db is this machine's name and a role/],
  [
    'that hears one behind a router',
    { ignored: { 'other source': 10 } },
    /10 datagrams .* do not advertise/,
  ],
  ['that cannot send', { sendFailures: { EPERM: 5 } }, /5 datagrams .* EPERM/],
  ['that is alone', { others: 0 }, /no other node has answered/],
]

test('a few strays and a few datagrams that were not sent are nothing wrong', () => {
  assert.deepEqual(
    diagnose({ ...HEALTHY, ignored: { tag: 2, 'other source': 9 }, sendFailures: { EPERM: 2 } }),
    [],
  )
})

test('a clock that is wrong elsewhere is no fault of a node, unless there is no third to ask', () => {
  for (const datesElsewhereS of [[0, 1_000_000], [1_000_000, 0, 1_000_000], []]) {
    assert.deepEqual(diagnose({ ...HEALTHY, datesElsewhereS }), [])
  }
  const [found] = diagnose({ ...HEALTHY, datesElsewhereS: [0] })
  assert.match(found?.mend ?? '', /^set the one that is wrong/)
})

test('a healthy node has nothing wrong', () => {
  assert.deepEqual(diagnose(HEALTHY), [])
})

for (const [name, symptoms, what] of CASES) {
  test(`a node ${name} is told so, and what to do`, () => {
    const found = diagnose({ ...HEALTHY, ...symptoms })
    assert.deepEqual(
      found.map((one) => what.test(one.what)),
      [true],
      JSON.stringify(found),
    )
    assert.ok(found[0]?.mend)
  })
}

const NEEDS_REJOIN: readonly Partial<Symptoms>[] = [
  { standing: 'revoked' },
  { standing: 'quarantined' },
  { isConflict: true },
  { isTakenBack: true, receipts: 0 },
  { roles: ['k3s'], allowedRoles: [] },
  { receipts: 0, dateS: 3_000_000, datesElsewhereS: [] },
  { seedFailure: 'it is of another cluster' },
  { ignored: { tag: 4 } },
]

test('who needs another seed is told all that has to go, and where the seed is looked for', () => {
  const words = /stop the agent, remove \/ids, put a seed at \/stick\/s\.yml, start/
  for (const symptoms of NEEDS_REJOIN) {
    const [found] = diagnose({ ...HEALTHY, ...symptoms })
    assert.match(found?.mend ?? '', words, JSON.stringify(symptoms))
  }
})

const NOTES: readonly [string, Partial<Symptoms>, boolean][] = [
  ['another cluster beside members of its own', { ignored: { tag: 4 } }, true],
  ['another cluster and no member', { ignored: { tag: 4 }, others: 0, uptimeMs: 0 }, false],
  ['nobody, as the cluster was just made there', { others: 0, isFirst: true, receipts: 0 }, true],
  ['nobody, where it has had company', { others: 0, isFirst: true }, false],
  ['nobody, where it came by a seed', { others: 0, receipts: 0 }, true],
]

for (const [what, symptoms, isNote] of NOTES) {
  test(`a node that hears ${what} has ${isNote ? 'no' : 'a'} fault`, () => {
    const found = diagnose({ ...HEALTHY, ...symptoms })
    assert.deepEqual(
      found.map((one) => one.isNote),
      [isNote],
    )
  })
}

const revocationBy = (takesAdmitted: boolean) =>
  makeRevocation(
    hand(OPERATOR),
    { kind: 'admission', key: delegation.body.admissionKey },
    NOW,
    takesAdmitted,
  )

test('a node that is alone is told the port that it was given', () => {
  const settings = { ...HEALTHY.settings, port: 5000 }
  const [found] = diagnose({ ...HEALTHY, others: 0, settings })
  assert.match(found?.mend ?? '', /UDP port 5000 open/)
})

test('a node without credentials has no dates of a seed, and one with them has', () => {
  const { id, certificate } = member('a')
  const bare = certificateSymptoms(trustStoreOf('a'), id)
  assert.deepEqual([bare.validFrom, bare.validTo, bare.isTakenBack], [undefined, undefined, false])
  const whole = certificateSymptoms(trustStoreOf('a', [operator, delegation, certificate]), id)
  assert.deepEqual([whole.validFrom, whole.validTo], [NOW - DAY, NOW + 7 * DAY])
})

test('a node whose seed was revoked knows it, whether it goes with its seed or not', () => {
  const { id, certificate } = member('a')
  for (const takesAdmitted of [false, true]) {
    const credentials = [operator, delegation, certificate, revocationBy(takesAdmitted)]
    const found = certificateSymptoms(trustStoreOf('a', credentials), id)
    assert.equal(found.isTakenBack, true)
    assert.equal(found.standing, takesAdmitted ? 'revoked' : 'admitted')
  }
})

test.run()
