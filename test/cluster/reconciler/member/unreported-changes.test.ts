// Goal: each change is reported with its diff, even if the coordinator that requested it never
// received it. Method: local plays whose results are never acknowledged.
import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { unreportedFile } from '../../../../agent/src/cluster/reconciler/backoff.ts'
import { viewOf } from '../../../../agent/src/cluster/reconciler/member/apply.ts'
import {
  type ConvergeMode,
  Convergence,
} from '../../../../agent/src/cluster/reconciler/member/converge.ts'
import type { ApplyEvent } from '../../../../agent/src/cluster/reconciler/reports/member-report.ts'
import { serveUnix, type UnixServer } from '../../../../agent/src/shared/net/unix.ts'
import { surround } from '../../../cli/call.ts'
import { suite } from '../../../harness.ts'
import { member } from '../../identity/cluster.ts'

const test = suite('cluster/reconciler/member/unreported-changes')

let folder: string
let agent: UnixServer

test.before.each(async () => {
  folder = mkdtempSync(join(tmpdir(), 'cluster-os-untold-'))
  const playbook = join(folder, 'site.yml')
  const tasks = [{ name: 'Write', copy: { content: 'wanted', dest: join(folder, 'file') } }]
  writeFileSync(playbook, JSON.stringify([{ hosts: 'all', gather_facts: false, tasks }]))
  const work = { role: 'web', playbook, bundle: 'b'.repeat(64), scope: 'cluster', config: 1 }
  const self = { id: member('a').id, hostname: 'a', isSelf: true, state: 'alive', roles: [] }
  agent = await serveUnix(join(folder, 'agent.sock'), (line, answer) => {
    const { ask } = JSON.parse(line) as { ask: string }
    answer.write(ask === 'work' ? work : { ...self, addresses: ['10.0.0.1:1'] })
    answer.end()
  })
  await settle()
  rmSync(unreportedFile(join(folder, 'state'), 0))
  writeFileSync(join(folder, 'file'), 'moved')
})

test.after.each(async () => {
  await agent.close()
  rmSync(folder, { recursive: true })
})

/** The reported tasks, each with its status, whether it was restored, and the previous content. */
async function settle(mode: ConvergeMode = {}): Promise<string[]> {
  const environment = (name: string): string | undefined =>
    name === 'CLUSTER_OS_SOCKET' ? join(folder, 'agent.sock') : undefined
  const { context } = surround({ environment })
  const told: string[] = []
  const say = (event: ApplyEvent): void => {
    if (event.event !== 'task') return
    const before = (event.diff as { before: string }[] | undefined)?.[0]?.before
    told.push(`${event.status} ${event.restored === true ? 'before' : 'now'}, was ${before}`)
  }
  const view = await viewOf('web', {}, context)
  const own = { ...view, folder: join(folder, 'state'), play: 0, watch: 'true' }
  await new Convergence({ ...own, say, context }).settle(mode)
  return told
}

/** As if its run had been killed before it wrote the lines of these kinds into its journal. */
async function settleKilled(kinds: string): Promise<void> {
  const runs = join(folder, 'state', 'runs')
  const earlier = readdirSync(runs)
  await settle()
  const lost = new RegExp(`.*"kind":"(?:${kinds})".*\\n`, 'g')
  for (const name of readdirSync(runs).filter((each) => !earlier.includes(each))) {
    const text = readFileSync(join(runs, name), 'utf8')
    writeFileSync(join(runs, name), text.replace(lost, '').replace(/"stamp":"[^"]*"/, '"stamp":""'))
  }
}

test('a change that nobody has heard is told at each visit, and in no plan', async () => {
  assert.deepEqual(await settle(), ['changed now, was moved'])
  assert.deepEqual(await settle({ isCheck: true }), [])
  assert.deepEqual(await settle(), ['changed before, was moved'])
  assert.deepEqual(await settle(), ['changed before, was moved'])
})

test('a change of the same thing that comes after it is told beside it', async () => {
  await settle()
  writeFileSync(join(folder, 'file'), 'other')
  assert.deepEqual(await settle(), ['changed before, was moved', 'changed now, was other'])
})

test('what a machine has told in a report of its own is not told again', async () => {
  assert.deepEqual(await settle({ isHere: true }), ['changed now, was moved'])
  assert.deepEqual(await settle(), [])
})

for (const kinds of ['end', 'done|end']) {
  test(`a run that is gone on with, killed before ${kinds}, tells a change once`, async () => {
    await settleKilled(kinds)
    assert.deepEqual(await settle(), ['changed before, was moved'])
  })
}

for (const isHere of [false, true]) {
  const by = isHere ? 'the machine itself' : 'a coordinator'
  test(`a task that was killed at work has the difference that was foreseen, for ${by}`, async () => {
    await settleKilled('done|end')
    const path = unreportedFile(join(folder, 'state'), 0)
    writeFileSync(path, readFileSync(path, 'utf8').replace(/\n.*"status":"changed".*/, '\n{"cut'))
    assert.deepEqual(await settle({ isHere }), ['changed now, was moved'])
  })
}

test.run()
