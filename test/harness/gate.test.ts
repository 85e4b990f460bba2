import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { suite } from '../harness.ts'
import { progressOf, STAGES, stagesLeft } from '../runner/gate.ts'

const test = suite('runner/gate')

const STORED = JSON.stringify({ version: 1, commit: 'abc', passed: { upgrade: 1, use: 2 } })
const ALL = STAGES.map(({ name }) => name)

const left = (text: string, commit: string, hasCluster: boolean) =>
  stagesLeft(progressOf(text, commit), hasCluster).map(({ name }) => name)

test('on the same commit, the gate resumes at the stage that failed', () => {
  assert.deepEqual(left(STORED, 'abc', true), ['faults', 'recovery', 'labs', 'stick'])
})

test('if the upgraded cluster is gone, it is made again for the stages that need it', () => {
  assert.deepEqual(left(STORED, 'abc', false), ['upgrade', 'faults', 'recovery', 'labs', 'stick'])
  const later = STORED.replace('"use":2', '"use":2,"faults":3,"recovery":4')
  assert.deepEqual(left(later, 'abc', false), ['labs', 'stick'])
})

test('another commit, another version or a damaged file starts over', () => {
  assert.deepEqual(left(STORED, 'def', true), ALL)
  for (const text of ['', 'null', '{"version":', STORED.replace('"version":1', '"version":2')]) {
    assert.deepEqual(left(text, 'abc', true), ALL)
  }
})

test('every file of a stage exists', () => {
  const files = STAGES.flatMap(({ files, withCampaign = [] }) => [...files, ...withCampaign])
  assert.deepEqual(
    files.filter((file) => !existsSync(`test/lab/${file}.test.ts`)),
    [],
  )
})

test('an unknown stage is refused with the names of all', () => {
  const ended = spawnSync(process.execPath, ['test/release.ts', 'fault'], { encoding: 'utf8' })
  assert.equal(ended.status, 2)
  assert.match(ended.stderr, /no stage fault; choose from upgrade, use, faults, /)
})

test.run()
