// Goal: playbooks mean what they mean to ansible-core. Method: its answers to the playbooks of
// oracle/books, recorded by oracle/generate.py, are compared with ours: every result, what is
// returned, the recap, the exit code and the files in the end. What differs is named in
// oracle/divergences.json with its reason, and docs/reference/playbooks/ansible-differences.md has
// the reasons.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isRoot } from '../../../tooling/programs.ts'
import { suite } from '../../harness.ts'
import {
  allCases,
  assertSame,
  type Case,
  keptAnswers,
  needsRoot,
  ours,
  withoutOk,
} from './oracle/compare.ts'
import { divergences } from './oracle/divergences.ts'

const test = suite('engine/playbook/oracle')

const answers = keptAnswers()
let differing = 0

/** Playbooks whose meaning changed after ansible-core 2.14, and which keep the earlier one here. */
const earlier = keptAnswers('answers-2.14.json')

async function compare(entry: Case, kept = answers): Promise<void> {
  const theirs = kept[entry.name]
  assert.ok(theirs, 'no answer kept: run make oracle')
  const work = mkdtempSync(join(tmpdir(), 'oracle-'))
  try {
    const mine = await ours(entry, work)
    assertSame(mine, kept === earlier ? withoutOk(theirs) : theirs, entry)
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
}

for (const entry of allCases()) {
  if (needsRoot(entry) && !isRoot()) {
    test.skip(`${entry.name} means the same`, 'only root becomes another user unasked')
    continue
  }
  if (Object.hasOwn(earlier, entry.name)) {
    test(`${entry.name} means what it meant in 2.14`, () => compare(entry, earlier))
    continue
  }
  const reason = divergences.get(entry.name)
  if (reason === undefined) {
    test(`${entry.name} means the same`, () => compare(entry))
    continue
  }
  differing += 1
  test(`${entry.name} differs, as is written down`, async () => {
    await assert.rejects(compare(entry), `${entry.name} is the same now: remove it (${reason})`)
  })
}

test('at most one playbook in a hundred differs from both releases', () => {
  assert.ok(differing / allCases().length <= 0.01, `${differing} differ`)
})

test.run()
