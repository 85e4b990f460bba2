// Goal: when too few machines are on, the first problem of `status` names those to switch on.
import assert from 'node:assert/strict'
import { healthOf } from '../../../../agent/src/cli/node/health.ts'
import type { Status } from '../../../../agent/src/cluster/agent/control/server.ts'
import { tooFewRisks } from '../../../../agent/src/cluster/agent/control/too-few.ts'
import type { MemberView } from '../../../../agent/src/cluster/node/member-view.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/agent/control/too-few')

/** Of five members, the first `down` are off. `voters` and `servers` count from the first. */
function room(down: number, voters: number, servers = 0) {
  const ids = ['a', 'b', 'c', 'd', 'e']
  const set = { founded: true, members: ids.slice(0, servers) }
  const members = ids.map((id, at) => ({
    id,
    hostname: `pc-${id}`,
    state: at < down ? 'dead' : 'alive',
    health: [],
    isSelf: id === 'e',
    details: { cluster: { roles: { kubernetes: { servers: set } } } },
  })) as unknown as MemberView[]
  const seats = members.map(({ id, hostname, state }) => ({
    id,
    hostname,
    isHere: state !== 'dead',
  }))
  return {
    members,
    risks: tooFewRisks(
      { roles: [], voters: seats.slice(0, voters), version: 1, areEnough: false },
      members,
    ),
  }
}

const said = (...args: Parameters<typeof room>) => room(...args).risks.map(({ what }) => what)

test('it names the voters and the servers that are needed, and how many of them', () => {
  assert.deepEqual(said(2, 5), [])
  assert.deepEqual(said(1, 3, 3), [])
  assert.deepEqual(said(1, 1), ['too few machines are on: switch on pc-a'])
  assert.deepEqual(said(2, 3, 3), ['too few machines are on: switch on one of pc-a, pc-b'])
  assert.deepEqual(said(4, 5), ['too few machines are on: switch on 2 of pc-a, pc-b, pc-c, pc-d'])
  assert.deepEqual(said(2, 5, 3), [
    'too few machines are on for kubernetes: switch on one of pc-a, pc-b',
  ])
})

test('a machine that sees no other voter may be the one that is cut off', () => {
  assert.doesNotMatch(room(3, 5).risks[0]?.fix ?? '', /cut off/)
  assert.match(room(4, 5).risks[0]?.fix ?? '', /cut off or revoked; .*voters reset --to NODE$/)
})

test('it is the first problem, and a role without a leader is not called failed', () => {
  const { members, risks } = room(2, 3)
  const failed = [{ node: 'cluster', reason: 'no leader', code: 'no-leader' }]
  const services = [{ role: 'slurm', health: 'failed', failed, pending: [] }]
  const whats = (status: object) =>
    healthOf(status as Status, members).problems.map(({ what }) => what)
  assert.deepEqual(whats({ services, warnings: [], risks }), [
    'too few machines are on: switch on one of pc-a, pc-b',
    'pc-a, pc-b: down',
  ])
  assert.match(whats({ services, warnings: [] })[1] ?? '', /^slurm has failed/)
})

test.run()
