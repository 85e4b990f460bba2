// Goal: a node's status warns of roles that failed there. Method: a role's run history.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { failuresOf } from '../../../../agent/src/cluster/agent/control/warnings.ts'
import {
  afterRun,
  readRunHistory,
  writeRunHistory,
} from '../../../../agent/src/cluster/reconciler/backoff.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/agent/control/warnings')

test('a role that has failed on this machine is named with its reason until it succeeds', () => {
  const folder = mkdtempSync(join(tmpdir(), 'roles-'))
  const own = join(folder, 'motd')
  const end = { basis: 'a', ownBasis: 'b', atMs: 0 }
  const tryIt = (failure?: string): string[] => {
    const more = failure === undefined ? {} : { failure }
    writeRunHistory(own, afterRun(readRunHistory(own), '0', { ...end, ...more }))
    return failuresOf(folder, ['motd', 'mesh'])
  }
  try {
    assert.deepEqual(failuresOf(folder, ['motd', 'mesh']), [])
    assert.match(tryIt('no space')[0] ?? '', /^the role motd has failed here: no space; /)
    assert.match(tryIt('no space\nx')[0] ?? '', /has failed here, 2 times so far: no space; see/)
    assert.deepEqual(tryIt(), [])
  } finally {
    rmSync(folder, { recursive: true })
  }
})

test.run()
