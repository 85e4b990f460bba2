// On a starved machine the drift watcher can exceed its time limit. That fails no play.
import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Convergence } from '../../../../agent/src/cluster/reconciler/member/converge.ts'
import type { ApplyEvent } from '../../../../agent/src/cluster/reconciler/reports/member-report.ts'
import { LIVE } from '../../../../agent/src/engine/inventory/inventory.ts'
import { ROOT } from '../../../../tooling/paths.ts'
import { surround } from '../../../cli/call.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/reconciler/member/slow-watcher')

const AT = { file: LIVE, line: 1, column: 1 }
const PLAYBOOK = `
- hosts: all
  gather_facts: false
  tasks:
    - copy: {content: text, dest: "{{ folder }}/file"}
`

test('a play succeeds although the watcher times out, and the next check restores the watch', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-slow-watcher-'))
  const [playbook, slow] = [join(folder, 'site.yml'), join(folder, 'slow')]
  const baseline = join(folder, 'state', 'watch-0', 'good')
  const errors: string[] = []
  const converge = async (watcher: { watch: string; watchLimitMs?: number }) => {
    const events: ApplyEvent[] = []
    await new Convergence({
      ...watcher,
      work: { role: 'web', playbook, scope: 'cluster', config: 1, vars: { folder } },
      host: 'a',
      basis: '',
      ownBasis: '',
      folder: join(folder, 'state'),
      play: 0,
      say: (event) => void events.push(event),
      readMembers: async (draft) => draft.addHost('a', 'all', undefined, AT),
      context: { ...surround({}).context, writeError: (text) => void errors.push(text) },
    }).settle({})
    const end = events.at(-1)
    return end?.event === 'settled' ? (end.failure ?? end.did) : end?.event
  }
  try {
    writeFileSync(playbook, PLAYBOOK)
    writeFileSync(slow, '#!/bin/sh\nexec sleep 60\n', { mode: 0o755 })
    assert.equal(await converge({ watch: slow, watchLimitMs: 20 }), 'ran')
    assert.equal(await converge({ watch: slow, watchLimitMs: 20 }), 'looked')
    assert.match(
      errors.join(''),
      /^web: cannot record the baseline for drift detection .*took over/,
    )
    assert.equal(existsSync(baseline), false)
    assert.equal(await converge({ watch: join(ROOT, 'agent/package/watch') }), 'looked')
    assert.ok(existsSync(baseline))
  } finally {
    rmSync(folder, { recursive: true })
  }
})

test.run()
