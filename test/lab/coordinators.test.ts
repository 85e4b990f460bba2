// Goal: all members converge to the desired state and stay there. If a coordinator dies in a round,
// the work is finished with nothing done twice. Method: systemd nodes with the real package, and a
// role of ten steps that each write a line. COUNT coordinators are lost, in four ways by turns, at
// moments drawn from SEED.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { Prng } from '../../agent/src/cluster/gossip/state/prng.ts'
import { pause, systemClock } from '../../agent/src/shared/sys/clock.ts'
import { ensurePackage, lastStartMs, newerPackage } from '../../lab/agents.ts'
import { joinNodes } from '../../lab/create.ts'
import { awaitPings } from '../../lab/pings.ts'
import { labSuite } from '../harness.ts'
import { quantile } from '../quantile.ts'
import { seed } from '../seed.ts'
import { Figures } from '../tried.ts'
import {
  areLed,
  beginUse,
  DEADLINE_MS,
  handOvers,
  lastSaid,
  put,
  reportedSince,
  rolesOn,
  split,
  unitsSaid,
} from './agents.ts'
import { Desired } from './desired.ts'
import { driftsOf, untilTold } from './drifts.ts'
import { putAsker } from './gate/asker.ts'
import { LOSSES, type Loss } from './losses.ts'
import { LAB_LIMIT_MS, type Started, startNodes, type TestNode } from './nodes.ts'
import { beginPings, clearPings, endPings } from './pinging.ts'
import { assertHidden, untilShared } from './sharing.ts'
import { actedAfter, assertOnce, assertTold, LINES, linesOn, untilThrough } from './steps.ts'
import { until, untilThere } from './wait.ts'

const COUNT = Number(process.env['COUNT'] ?? 4)
const IS_MEASURING = COUNT >= 30
const RESTARTS = Number(process.env['RESTARTS'] ?? 2)
const test = labSuite('lab/coordinators', {
  campaign: true,
  timeoutMs: LAB_LIMIT_MS + (COUNT + RESTARTS) * 90_000,
})

const SPLIT_MS = Number(process.env['SECONDS'] ?? 20) * 1000

const NODES = 5
/** The CPU share of an idle agent; checked only by the long trial, which has the machine to itself. */
const MAX_IDLE_PERCENT = 1

const figures = new Figures()

let lab: Started
let desired: Desired
let bundle: string

test.before(async () => {
  const deb = await ensurePackage()
  lab = await startNodes(NODES)
  desired = new Desired(lab)
  const text = desired.operator.seed('nodes')
  await joinNodes(lab.nodes, deb, text)
  await awaitPings(lab.nodes, DEADLINE_MS)
  const meshedMs = Date.now()
  figures.add({ meshSeconds: (meshedMs - (await lastStartMs(lab.nodes))) / 1000, through: 0 })
  await untilCoordinated()
  bundle = await desired.push('steps', lab.nodes[0] as TestNode)
  await putAsker(lab)
})

test.after(async () => {
  await lab.remove()
})

/** Waits until all name the same coordinator of the mesh, and reach one another by it. */
async function untilCoordinated(): Promise<void> {
  await until('the mesh has a coordinator', async () => {
    const held = await Promise.all(lab.nodes.map((one) => coordinatorOn(one, 'mesh')))
    return held.every((name) => name !== undefined && name === held[0])
  })
  await until('each role has one coordinator', () => areLed(lab.nodes))
}

async function coordinatorOn(one: TestNode, role: string): Promise<string | undefined> {
  const view = await rolesOn(one)
  return view?.roles.find((each) => each.role === role)?.coordinator?.hostname
}

const without = (other: TestNode | undefined): TestNode[] =>
  lab.nodes.filter((one) => one !== other)

/** Has all members go through the steps, each line with this word. */
async function begin(word: string, by: TestNode, seconds: number | string = 0.4): Promise<void> {
  const vars = `{steps_round: ${word}, steps_seconds: "${seconds}"}`
  await desired.apply(`roles: {steps: {bundle: ${bundle}, vars: ${vars}}}\n`, by)
}

test('status tells the same members, roles, coordinators and terms on each', async () => {
  const status = "cluster-os status -v | grep -E '^(members|role) '"
  await until('all tell the same', async () => {
    const [told = '', ...others] = new Set(
      await Promise.all(lab.nodes.map((one) => one.read(status))),
    )
    return others.length === 0 && /5 alive.*mesh: coordinator node\d, term \d/s.test(told)
  })
})

test('what an operator applies on one member comes about on all', async () => {
  await begin('first', lab.nodes[1] as TestNode)
  await untilThrough('first', lab.nodes)
  for (const one of lab.nodes) {
    assert.equal((await linesOn(one, 'first')).length, LINES, one.name)
  }
})

const HOLD = '/run/steps.hold'
/** The last step waits while HOLD exists. Otherwise the play could end before the takeover. */
const heldPace = (word: string): string =>
  `0.4; while test -e ${HOLD} && grep -qx '${word} ${LINES - 1}' /var/lib/steps; do sleep 0.2; done`

test('whichever way a coordinator is lost, the next one finishes what it had begun', async () => {
  const prng = new Prng(seed)
  const seconds: number[] = []
  for (let round = 0; round < COUNT; round++) {
    const loss = LOSSES[round % LOSSES.length] as Loss
    const { way } = loss
    const word = `round${round}`
    // Wait until the previously lost node is back in the mesh.
    await awaitPings(lab.nodes, DEADLINE_MS)
    await beginPings(lab.nodes)
    const sinceS = Date.now() / 1000
    await Promise.all(lab.nodes.map((one) => one.read(`touch ${HOLD}`)))
    await begin(word, lab.nodes[round % NODES] as TestNode, heldPace(word))
    const hasBegun = `grep -qs '^${word} ' /var/lib/steps`
    await Promise.any(lab.nodes.map((one) => untilThere(one, hasBegun)))
    await pause(systemClock, 2500 * prng.fraction())
    const name = await coordinatorOn(lab.nodes[round % NODES] as TestNode, 'steps')
    const lost = lab.nodes.find((one) => one.name === name)
    assert.ok(lost !== undefined)
    const lostS = await loss.lose(lost)
    const others = without(lost)
    const [by] = others
    assert.ok(by !== undefined)
    try {
      await until('the next one acts', async () => {
        const acted = Math.min(...(await Promise.all(others.map((one) => actedAfter(one, lostS)))))
        if (Number.isFinite(acted)) seconds.push(acted - lostS)
        return Number.isFinite(acted)
        // oxlint-disable-next-line typescript/no-misused-promises -- `finally` awaits the result.
      }).finally(() => Promise.all(lab.nodes.map((one) => one.sh(`rm ${HOLD}`))))
      await untilThrough(word, others)
      await assertTold(others, { word, sinceS, by, way })
      const [slowest, middle] = [Math.max(...seconds), quantile(seconds, 0.5)]
      figures.add({ count: seconds.length, slowest, middle })
      await endPings(others)
    } catch (error) {
      // The tests that follow need it.
      await loss.mend(lost, lostS).catch(() => undefined)
      throw error
    }
    await loss.mend(lost, lostS)
    // It is a member like others, and comes to its end too.
    await untilThrough(word, [lost])
    await assertTold(lab.nodes, { word, sinceS, by, way })
    await clearPings(lost)
    figures.add({ through: round + 1 })
  }
  // What was ended for the next coordinator has left a program running, and has not failed.
  for (const one of lab.nodes) {
    assert.equal(await one.read("systemctl list-units --failed --no-legend 'cluster-os-act-*'"), '')
  }
})

test('of two halves the larger one goes on, the other keeps its tunnels and follows later', async () => {
  // A node that has just returned has no vote yet, and three voters may have their majority in the
  // smaller half.
  await until('all vote', async () => {
    const views = await Promise.all(lab.nodes.map(rolesOn))
    return views.every((view) => view?.voters.length === NODES)
  })
  const name = await coordinatorOn(lab.nodes[0] as TestNode, 'steps')
  const [lost, ...others] = lab.nodes.toSorted((one) => (one.name === name ? -1 : 1))
  const [small, large] = [[lost as TestNode, ...others.slice(0, 1)], others.slice(1)]
  await split(small, large)
  const splitMs = performance.now()
  await begin('halves', large[0] as TestNode)
  await untilThrough('halves', large)
  await pause(systemClock, Math.max(0, SPLIT_MS - (performance.now() - splitMs)))
  await awaitPings(small, DEADLINE_MS)
  for (const one of small) {
    assert.deepEqual(await linesOn(one, 'halves'), [], one.name)
    const view = await rolesOn(one)
    assert.ok(
      view?.roles.every(({ leaseMs }) => leaseMs === undefined),
      `${one.name} coordinates`,
    )
    await untilThere(one, "cluster-os status | grep -q '3 of 5 voters are gone'")
  }
  const healedS = Date.now() / 1000
  for (const one of lab.nodes) await one.read('nft flush ruleset; systemctl reload cluster-os-gate')
  await untilThrough('halves', small)
  const known = small.map((one) => lastSaid(one, 'steps has a coordinator'))
  assert.ok(Math.max(...(await Promise.all(known))) > healedS, 'they learn of the new coordinator')
  await untilCoordinated()
  for (const one of lab.nodes) assertOnce(await linesOn(one, 'halves'), one.name)
})

test('what somebody changes on a machine is put back, and told', async () => {
  const beforeS = Date.now() / 1000
  const drifts = driftsOf(NODES, 'halves')
  const changed = drifts.map((drift, at) => ({ ...drift, one: lab.nodes[at] as TestNode }))
  for (const { one, change } of changed) await one.read(change)
  await Promise.all(
    changed.map(({ one, what, isMended }) =>
      until(`${what} is put back`, async () => (await one.sh(isMended)).exitCode === 0),
    ),
  )
  await untilTold(changed, lab.nodes[4] as TestNode, beforeS)
})

/** A whole number of the times between two looks for drift (agent/package/watch). */
const CALM_S = IS_MEASURING ? 75 : 25
/** The coordinator may still check a recent drift, which would show in the journals. */
const CALM_TRIES = 2

const latestRun = async (): Promise<string | undefined> => {
  const runs = await (lab.nodes[0] as TestNode).read('cluster-os runs --json')
  return (JSON.parse(runs) as { run: string }[]).at(-1)?.run
}

test('where nothing changes nothing is done, and no unit says a word', async () => {
  let said = ''
  for (let tries = 0; tries === 0 || (said !== '' && tries < CALM_TRIES); tries++) {
    const isStill = "! systemctl list-units 'cluster-os-act-*' 'cluster-os-role-*' | grep running"
    await Promise.all(lab.nodes.map((one) => untilThere(one, isStill)))
    const run = await latestRun()
    const uses = await Promise.all(lab.nodes.map(beginUse))
    const sinceS = Date.now() / 1000
    await pause(systemClock, CALM_S * 1000)
    const used = await Promise.all(uses.map((end) => end()))
    const seconds = Date.now() / 1000 - sinceS
    said = (await Promise.all(lab.nodes.map((one) => unitsSaid(one, sinceS)))).join('')
    if (said === '') assert.equal(await latestRun(), run)
    figures.add({ idlePercent: (100 * Math.max(...used)) / seconds })
  }
  assert.equal(said, '')
  const idlePercent = figures.of('idlePercent')
  assert.ok(!IS_MEASURING || idlePercent <= MAX_IDLE_PERCENT, `${idlePercent} % of a core`)
})

/** With a pause, or without. */
const paused = (more = ''): string =>
  `roles: {steps: {bundle: ${bundle}, vars: {steps_round: pause, steps_seconds: "0"}${more}}}\n`

test('a role that is paused is left alone, and a plan says what is due', async () => {
  const [first, second] = lab.nodes
  assert.ok(first !== undefined && second !== undefined)
  await desired.apply(paused(), first)
  await untilThrough('pause', lab.nodes)
  await desired.apply(paused(', paused: 2099-01-01T00:00:00Z'), first)
  await until('all know of the pause', async () => {
    const shown = await Promise.all(lab.nodes.map((one) => one.sh('cluster-os config show')))
    return shown.every(({ stdout }) => stdout.includes('2099'))
  })
  await until('what was begun comes to its end', async () => {
    const units = "systemctl list-units --no-legend 'cluster-os-*-steps:*'"
    return (await Promise.all(lab.nodes.map((one) => one.read(units)))).every((at) => at === '')
  })
  await second.read('echo other > /var/lib/steps.begun')
  const plan = await first.sh('cluster-os plan --role steps --detailed-exitcode')
  assert.match(plan.stdout, new RegExp(`${second.name}: 1 would change`))
  assert.equal(plan.exitCode, 3, plan.stderr)
  assert.equal(await second.read('cat /var/lib/steps.begun'), 'other')
  await desired.apply(paused(), first)
  await until('it goes on', async () => {
    return (await second.read('cat /var/lib/steps.begun')) === 'pause'
  })
})

test('what rests after a failure goes on when a person says so, and logs tell of it', async () => {
  const [first, second] = lab.nodes
  assert.ok(first !== undefined && second !== undefined)
  // A step sleeps for as long as a file says, which the second node has not.
  for (const one of without(second)) await one.read('echo 0 > /root/pace')
  const sinceS = Date.now() / 1000
  await begin('resumed', first, '$(cat /root/pace)')
  await until('it has failed there', async () => {
    const told = await reportedSince(first, sinceS)
    return told.some(({ host, status }) => host === second.name && status === 'failed')
  })
  await first.read('cluster-os logs -f steps > /root/logs 2>&1 & echo $! > /root/logs.pid')
  await untilThere(first, `grep -q '${second.name} failed: Step' /root/logs`)
  await second.read('echo 0 > /root/pace')
  assert.match(await first.read('cluster-os resume steps'), /logs -f steps/)
  await untilThrough('resumed', lab.nodes)
  await untilThere(first, `grep -q '${second.name} changed: Step' /root/logs`)
  await first.read('kill $(cat /root/logs.pid)')
})

/** Of what the tunnels are made, and the addresses. */
const RENDERED = `cd /etc/cluster-os/wireguard && sha256sum cos0.conf cos0.env cos0.key
  ip -o addr show dev cos0 | grep -v ' fe80' | tr -s ' ' | cut -d ' ' -f 4 | sort`

const rendered = (): Promise<string[]> => Promise.all(lab.nodes.map((one) => one.read(RENDERED)))

test('machines that all start again at once are the same cluster, to the byte', async () => {
  const before = await rendered()
  for (let count = 0; count < RESTARTS; count++) {
    await Promise.all(lab.nodes.map((one) => one.restart()))
    await untilCoordinated()
    assert.deepEqual(await rendered(), before)
  }
})

test('members are upgraded one by one while a role runs, and nothing of it is lost', async () => {
  const newer = await newerPackage(await ensurePackage(), lab.lab.folder)
  const [first] = lab.nodes
  assert.ok(first !== undefined)
  const sinceS = Date.now() / 1000
  await begin('upgrade', first, 1.5)
  for (const one of lab.nodes) {
    await put(one, readFileSync(newer), '/root/newer.deb')
    await one.read('dpkg -i /root/newer.deb >/dev/null 2>&1')
  }
  await untilThrough('upgrade', lab.nodes)
  for (const one of lab.nodes) {
    const lines = await linesOn(one, 'upgrade')
    // This node's agent restarted once, and so did each coordinator's.
    assert.ok(lines.length <= LINES + NODES, `${one.name}: ${lines.join(' ')}`)
    assert.match(await one.read('dpkg -s cluster-os | grep ^Version'), /\+newer$/)
  }
  await untilCoordinated()
  // Each agent was away once.
  assert.ok((await handOvers(lab.nodes, 'steps', sinceS)) <= NODES)
  // The playbook of the mesh is another one, which all have by now.
  await untilThere(first, 'cluster-os plan --role mesh --detailed-exitcode > /dev/null')
})

test('a role below the floor that was set is not run again, whoever asks for it', async () => {
  const [first] = lab.nodes
  assert.ok(first !== undefined)
  const newer = await desired.push('steps', first, '1.1.0')
  const setDesired = (digest: string, word: string): Promise<void> => {
    const vars = `{steps_round: ${word}, steps_seconds: "0"}`
    return desired.apply(
      `roles: {steps: {bundle: ${digest}, floor: 1.1.0, vars: ${vars}}}\n`,
      first,
    )
  }
  await setDesired(newer, 'newer')
  await untilThrough('newer', lab.nodes)
  await setDesired(bundle, 'older')
  await until('all say that it rests', async () => {
    const said = await Promise.all(lab.nodes.map((one) => one.read('cluster-os status')))
    return said.every((status) => status.includes('its version 1.0.0 is below 1.1.0'))
  })
  for (const one of lab.nodes) assert.deepEqual(await linesOn(one, 'older'), [], one.name)
})

test('machines of a role share a secret, and no journal or report has it', async () => {
  const [first] = lab.nodes
  assert.ok(first !== undefined)
  const steps = `{bundle: ${await desired.push('steps', first, '1.1.0')}, floor: 1.1.0, state: off}`
  const sharing = `{bundle: ${await desired.push('sharing', first)}}`
  await desired.apply(`roles: {steps: ${steps}, sharing: ${sharing}}\n`, first)
  await assertHidden(lab.nodes, await untilShared(lab.nodes))
})

test('after a coordinator was revoked no member has anything of it', async () => {
  const name = await coordinatorOn(lab.nodes[0] as TestNode, 'sharing')
  const last = lab.nodes.find((one) => one.name === name)
  const [first] = without(last)
  assert.ok(first !== undefined && last !== undefined)
  const known = await untilShared(lab.nodes)
  const id = /^node +(\S+)/m.exec(await last.read('cluster-os status -v'))?.[1] ?? ''
  await put(first, desired.operator.revoke(['revoke', id]), '/root/last.statement')
  await first.read('cluster-os statement add /root/last.statement')
  const { stdout, exitCode } = await first.sh(`cluster-os revoke ${id} --explain`)
  assert.equal(exitCode, 0, stdout)
  assert.equal(stdout.trim().split('\n').length, NODES)
  // What it shared with others is worth nothing now.
  await untilShared(without(last), known)
  await assertHidden(without(last), known)
})

test.run()
