// Goal: a node's status warns of roles that failed there, and explains why no coordinator is
// elected. Method: a role's run history, and missing voters.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { failuresOf } from '../../../../agent/src/cluster/agent/control/warnings.ts'
import { votersWarning } from '../../../../agent/src/cluster/node/role-view.ts'
import {
  afterRun,
  readRunHistory,
  writeRunHistory,
} from '../../../../agent/src/cluster/reconciler/backoff.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/agent/control/warnings')

/** The warning when `gone` of five voters are down. */
function warning(gone: number): string | undefined {
  const voters = Array.from({ length: 5 }, (_, at) => {
    return { id: `id${at}`, hostname: `node${at + 1}`, isHere: at >= gone }
  })
  return votersWarning({ roles: [], voters, version: 1, areEnough: gone < 3 })
}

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

test('where most voters are gone it says so, and where all others are asks first for this machine', () => {
  assert.equal(warning(2), undefined)
  assert.match(warning(3) ?? '', /^3 of 5 .*node1, node2, node3.* elected: bring them back, or/)
  assert.match(warning(4) ?? '', /^4 of 5 .* whether this machine is cut off or revoked; bring/)
})

test.run()
