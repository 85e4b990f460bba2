// Goal: invalid credentials admit nobody. Method: the simulator, with an attacker who knows the
// discovery secret.
import assert from 'node:assert/strict'
import {
  type AdmissionStatement,
  type CertificateStatement,
  makeStatement,
} from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import { derivePublicKey, simSuite } from '../sim/suite.ts'
import { World } from '../sim/world.ts'
import {
  certificateOf,
  type DelegationForgery,
  delegationOf,
  EXPIRED,
  receiptOf,
  revocationOf,
  START_S,
  secretOf,
  signerOf,
  WEEK_S,
} from './forge.ts'
import { Stage } from './stage.ts'

const test = suite('cluster/gossip/credentials')

const OTHER = secretOf('other')

// Invalid credentials, which must not admit even a holder of the discovery secret.

interface Forgery {
  readonly name: string
  readonly credentials: (stage: Stage) => AdmissionStatement[]
}

/** The attacker's valid credentials. Each forgery replaces one of them. */
const own = (stage: Stage): AdmissionStatement[] =>
  stage.world.cluster.credentials.admit(stage.node(3).id)

function withSeed(
  stage: Stage,
  forgery: DelegationForgery,
  mayCoordinate = false,
): AdmissionStatement[] {
  const delegation = delegationOf(stage.world, { admissionKey: derivePublicKey(OTHER), ...forgery })
  const certificate = certificateOf(stage.world, stage.node(3).id, delegation, mayCoordinate, OTHER)
  return [stage.world.cluster.credentials.operator, delegation, certificate]
}

function reSigned(stage: Stage, at: number, secret: Uint8Array): AdmissionStatement[] {
  const credentials = own(stage)
  const statement = credentials[at] as AdmissionStatement
  credentials[at] = makeStatement(
    statement.kind,
    statement.body as never,
    signerOf(stage.world, secret),
    simSuite,
  ) as AdmissionStatement
  return credentials
}

const FORGERIES: readonly Forgery[] = [
  { name: 'an empty list of credentials', credentials: () => [] },
  { name: 'no certificate', credentials: (stage) => own(stage).slice(0, 2) },
  {
    name: 'no delegation',
    credentials: (stage) => own(stage).filter(({ kind }) => kind !== 'delegation'),
  },
  { name: 'no operator', credentials: (stage) => own(stage).slice(1) },
  { name: 'a certificate by the wrong key', credentials: (stage) => reSigned(stage, 2, OTHER) },
  {
    name: 'a certificate by the node itself',
    credentials: (stage) => reSigned(stage, 2, stage.node(3).machine.seed),
  },
  { name: 'an operator by the wrong root', credentials: (stage) => reSigned(stage, 0, OTHER) },
  {
    name: 'a delegation of its own making',
    credentials: (stage) => withSeed(stage, { operatorSecret: OTHER }),
  },
  {
    name: 'a delegation that the admission key has signed',
    credentials: (stage) =>
      withSeed(stage, { operatorSecret: stage.world.cluster.credentials.admissionSecret }),
  },
  {
    name: 'an expired delegation',
    credentials: (stage) => withSeed(stage, EXPIRED),
  },
  {
    name: 'a delegation that is not good yet',
    credentials: (stage) => withSeed(stage, { notBefore: START_S + WEEK_S / 2 }),
  },
  {
    name: 'a certificate with a right that its delegation lacks',
    credentials: (stage) => withSeed(stage, { mayCoordinate: false }, true),
  },
  {
    name: 'the certificate of another node',
    credentials: (stage) => stage.world.cluster.credentials.admit(stage.node(1).id),
  },
  {
    name: 'credentials of another cluster',
    credentials: (stage) => {
      const other = new World({ seed: 77, nodes: 1 })
      return other.cluster.credentials.admit(stage.node(3).id)
    },
  },
]

for (const { name, credentials } of FORGERIES) {
  test(`no node is admitted by ${name}`, () => {
    const stage = new Stage()
    const attacker = stage.node(3)
    attacker.machine.disk.statements = credentials(stage)
    stage.world.start(attacker)
    stage.pass(20_000)
    for (const index of [0, 1, 2]) assert.equal(stage.listed(index), 3, `node ${index}`)
  })
}

test('the same machine is admitted with valid credentials', () => {
  const stage = new Stage()
  stage.world.start(stage.node(3))
  stage.pass(5000)
  assert.equal(stage.listed(0), 4)
})

test('a node with a revoked seed gets the revocation from the member it contacts', () => {
  const stage = new Stage()
  const { operatorSecret, delegation } = stage.world.cluster.credentials
  const target = { kind: 'admission', key: delegation.body.admissionKey } as const
  const statement = revocationOf(stage.world, operatorSecret, target)
  stage.brings(statement)
  stage.pass(5000)
  const late = stage.node(3)
  stage.world.start(late)
  stage.pass(20_000)
  for (const index of [0, 1, 2]) assert.equal(stage.listed(index), 3, `node ${index}`)
  assert.ok(late.machine.disk.statements.some(({ digest }) => digest === statement.digest))
})

test('an expired seed does not come in by a receipt that it gives itself', () => {
  const stage = new Stage()
  const credentials = withSeed(stage, EXPIRED)
  const receipts = [stage.node(3).machine.seed, secretOf('accomplice')].map((acceptor) =>
    receiptOf(stage.world, acceptor, credentials[2] as CertificateStatement, EXPIRED.notAfter - 60),
  )
  stage.node(3).machine.disk.statements = [...credentials, ...receipts]
  stage.world.start(stage.node(3))
  stage.pass(20_000)
  assert.equal(stage.listed(0), 3)
})

test.run()
