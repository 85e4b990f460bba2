// Goal: a member's view shows only those of its claims that are valid. Method: members of a
// simulated cluster, as another member sees them.
import assert from 'node:assert/strict'
import type { TrustStore } from '../../../agent/src/cluster/identity/trust/trust-store.ts'
import { isCutOff, memberViews } from '../../../agent/src/cluster/node/member-view.ts'
import { suite } from '../../harness.ts'
import { Stage } from '../gossip/stage.ts'

const test = suite('cluster/node/member-view')

const NETWORK = { clusterId: new Uint8Array(32), ipv4: 77 }

test('a member has the roles that it requests and its seed allows', () => {
  const stage = new Stage(2)
  const localFields = { roles: ['storage', 'web'] }
  stage.world.input(stage.node(1), { kind: 'publish', localFields })
  stage.pass(2000)
  const { gossip } = stage.node(0)
  assert.ok(gossip)
  const rolesBy = (allowed: readonly string[] | undefined) => {
    const trustStore = Object.create(stage.trustStoreOf(0), {
      rolesOf: { value: () => allowed },
    }) as TrustStore
    Object.defineProperty(trustStore, 'mayCoordinate', { value: () => true })
    const views = memberViews(gossip, trustStore, NETWORK)
    return views.find(({ id }) => id === stage.node(1).id)?.roles
  }
  assert.deepEqual(rolesBy(undefined), ['storage', 'web'])
  assert.deepEqual(rolesBy(['batch', 'web']), ['web'])
})

test('all members agree on the owner of an IPv4 address that two claim', () => {
  const stage = new Stage(3)
  const claim = (index: number, overlayIpv4: string) =>
    stage.world.input(stage.node(index), {
      kind: 'publish',
      localFields: { roles: [], overlayIpv4 },
    })
  claim(0, '10.77.0.1')
  claim(1, '10.77.0.2')
  claim(2, '10.77.0.2')
  stage.pass(2000)
  const seen = [0, 1, 2].map((index) => {
    const { gossip } = stage.node(index)
    assert.ok(gossip)
    const views = memberViews(gossip, stage.trustStoreOf(index), NETWORK)
    return views.flatMap(({ id, overlayIpv4 = [] }) => [id].concat(overlayIpv4).join(' '))
  })
  assert.deepEqual([seen[1], seen[2]], [seen[0], seen[0]])
  assert.equal(seen[0]?.filter((member) => member.endsWith(' 10.77.0.2')).length, 1)
})

test('a node is cut off if all peers are unreachable, but not if they have left', () => {
  const ends: Record<string, (stage: Stage, index: number) => void> = {
    cut: (stage, index) => stage.world.kill(stage.node(index)),
    left: (stage, index) => stage.world.input(stage.node(index), { kind: 'leave' }),
  }
  const seen = Object.values(ends).map((end) => {
    const stage = new Stage(3)
    stage.pass(2000)
    const { gossip } = stage.node(0)
    assert.ok(gossip)
    assert.equal(isCutOff(gossip), false)
    for (const index of [1, 2]) end(stage, index)
    return [8000, 60_000].map((ms) => {
      stage.pass(ms)
      return isCutOff(gossip)
    })
  })
  assert.deepEqual(seen, [
    [true, true],
    [false, false],
  ])
})

test.run()
