// Goal: a program counts as missing only if no task of this run may install it. Method: an
// in-memory host without programs, under an overlay that simulates the planned changes.
import assert from 'node:assert/strict'
import type { Effect } from '../../../../agent/src/engine/host/change.ts'
import { UnknownResult } from '../../../../agent/src/engine/modules/common/module.ts'
import { findProgram } from '../../../../agent/src/engine/modules/common/require-program.ts'
import { Unknown } from '../../../../agent/src/shared/value/value.ts'
import { suite } from '../../../harness.ts'
import { makeHost } from '../trial.ts'

const test = suite('engine/modules/common/require-program')

function believing(effects: readonly Effect[]) {
  const host = makeHost({ programs: [] })
  return host.apply({ summary: 'an earlier task', script: ':', effects }).then(() => host)
}

test('a program that nothing brings is not there', async () => {
  assert.equal(await findProgram(await believing([]), ['crontab']), undefined)
})

test('the first program that is there is found', async () => {
  const host = makeHost({ programs: ['yum'] })
  assert.equal(await findProgram(host, ['dnf', 'yum']), '/usr/bin/yum')
})

test('a planned package may bring it', async () => {
  const state = { name: 'cron', version: '3' }
  const host = await believing([{ kind: 'package', name: 'cron', state }])
  await assert.rejects(findProgram(host, ['crontab']), UnknownResult)
})

test('a task of unknown verdict about packages may bring it', async () => {
  const reason = new Unknown('not run', 'memory')
  const host = await believing([{ kind: 'taint', words: ['apt'], reason }])
  await assert.rejects(findProgram(host, ['crontab']), UnknownResult)
})

test.run()
