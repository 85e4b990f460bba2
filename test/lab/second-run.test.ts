// Goal: for any valid arguments and starting state, check mode predicts a module's first run, and
// its second run changes nothing. Method: random cases share one node and one playbook, and the
// node's files and accounts are read around each run. Where a second run changes something,
// ansible-core runs that case twice, and must change the same. SEED and COUNT choose the cases.
import assert from 'node:assert/strict'
import { statusOf } from '../engine/modules/oracle/compare.ts'
import { isCampaign, labSuite } from '../harness.ts'
import { ensureAnsible } from '../oracle.ts'
import { seed } from '../seed.ts'
import { LAB_LIMIT_MS, type Started, startNodes } from './nodes.ts'
import { drawCases } from './second-run/cases.ts'
import { CaseNode, changedBy, type Run } from './second-run/node.ts'

const COUNT = Number(process.env['COUNT'] || (isCampaign ? 1200 : 240))
/** Result fields that a prediction must have right, where it gives them. */
const FIELDS = ['mode', 'owner', 'group', 'uid', 'gid', 'checksum', 'home', 'shell', 'found']

const test = labSuite('lab/second-run', { timeoutMs: LAB_LIMIT_MS + COUNT * 1000 })

const again = (name: string): string => `${name} again`
const status = (run: Run, name: string) => statusOf(run.results.get(name))

let lab: Started

test.before(async () => {
  await ensureAnsible()
  lab = await startNodes(1)
})

test.after(async () => {
  await lab.remove()
})

function wrongStatus(predicted: string, run: Run, name: string): string[] {
  if (predicted === status(run, name)) return []
  const message = run.results.get(name)?.['msg'] ?? ''
  return [`${predicted}, but it was ${status(run, name)} ${JSON.stringify(message)}`]
}

function wrongFields(check: Run, first: Run, name: string): string[] {
  return FIELDS.flatMap((field) => {
    const [predicted, real] = [check, first].map(({ results }) =>
      JSON.stringify(results.get(name)?.[field]),
    )
    if (predicted === undefined || predicted.startsWith('"<unknown') || predicted === real)
      return []
    return [`${field} ${predicted}, but it was ${real}`]
  })
}

/** All that a run did after an earlier one, in status and on the node. */
function effectsOf(earlier: Run, run: Run, name: string): string[] {
  const [before, result] = [earlier, run].map(({ results }) => results.get(name))
  return [
    ...(result?.['changed'] === true ? ['status changed'] : []),
    ...(result?.['failed'] === true && before?.['failed'] !== true ? ['status failed'] : []),
    ...changedBy(run, name),
  ]
}

type Runs = Readonly<Record<'check' | 'first' | 'second' | 'theirFirst' | 'theirSecond', Run>>

function faultsOf(name: string, { check, first, second, theirFirst, theirSecond }: Runs): string[] {
  const wrong = wrongStatus(status(check, name), first, name)
  const repeat = status(check, again(name))
  const allowed = effectsOf(theirFirst, theirSecond, name)
  return Object.entries({
    'check mode changed': changedBy(check, name),
    'check mode predicted': wrong.length > 0 ? wrong : wrongFields(check, first, name),
    'check mode predicted for the second run':
      wrong.length > 0 || repeat === 'unknown' ? [] : wrongStatus(repeat, second, name),
    'the first run reported ok, but changed':
      status(first, name) === 'ok' ? changedBy(first, name) : [],
    "the second run, unlike ansible-core's, had": effectsOf(first, second, name).filter(
      (effect) => !allowed.includes(effect),
    ),
  }).flatMap(([kind, found]) => (found.length === 0 ? [] : [`${kind}: ${found.join(', ')}`]))
}

test(`check mode predicts ${COUNT} random tasks, and their second run changes nothing`, async () => {
  const cases = await drawCases(seed, COUNT)
  const node = new CaseNode(lab)
  await node.reset(cases)
  // Each task comes twice, so the second sees check mode's model of the first.
  const repeats = cases.map((each) => ({ ...each, name: again(each.name) }))
  const check = await node.ours([...cases, ...repeats], ['--check'])
  const first = await node.ours(cases)
  const second = await node.ours(cases)
  const changing = cases.filter(({ name }) => effectsOf(first, second, name).length > 0)
  await node.reset(changing)
  const theirFirst = await node.ansible(changing)
  const theirSecond = await node.ansible(changing)
  const reports = cases.flatMap(({ name, module, args, start }) => {
    const faults = faultsOf(name, { check, first, second, theirFirst, theirSecond })
    const lines = [
      name,
      ...faults,
      `${module}: ${JSON.stringify(args)}`,
      `from: ${start.join('; ')}`,
    ]
    return faults.length === 0 ? [] : [lines.join('\n  ')]
  })
  const working = cases.filter(({ name }) => changedBy(first, name).length > 0).length
  const summary =
    `SEED=${seed} COUNT=${COUNT}: ${working} cases change the node, ` +
    `${changing.length} do so twice, and ${reports.length} fail`
  console.log([summary, ...reports].join('\n'))
  assert.equal(reports.length, 0, summary)
  assert.ok(working > COUNT / 3, summary)
})

test.run()
