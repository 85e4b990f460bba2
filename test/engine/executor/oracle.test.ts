// Goal: a play gives the same results on the host's own runner as in agentless mode. Method:
// playbooks of the oracle, which mean the same as under ansible-core, are run with a runner on each
// host and without. COUNT=all takes every one, as `make campaign` does; else one in 32.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isRoot } from '../../../tooling/programs.ts'
import { suite } from '../../harness.ts'
import { allCases, type Case, needsRoot, ours } from '../playbook/oracle/compare.ts'
import { checkoutExecutor } from './program.ts'

const test = suite('engine/executor/oracle')

const EVERY = process.env['COUNT'] === 'all' ? 1 : 32

/** Runs a case in a temporary folder. */
async function answer(entry: Case, executor?: ReturnType<typeof checkoutExecutor>) {
  const work = mkdtempSync(join(tmpdir(), 'executor-'))
  try {
    return await ours(entry, work, executor === undefined ? {} : { executor })
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
}

for (const [index, entry] of allCases().entries()) {
  if (index % EVERY !== 0) continue
  if (needsRoot(entry) && !isRoot()) {
    test.skip(`${entry.name} means the same`, 'only root becomes another user unasked')
    continue
  }
  test(`${entry.name} means the same`, async () => {
    assert.deepEqual(await answer(entry, checkoutExecutor()), await answer(entry))
  })
}

test.run()
