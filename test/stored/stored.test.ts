// Goal: what any release has stored opens with today's code. Method: open.sh, on each archive here.
import assert from 'node:assert/strict'
import { globSync } from 'node:fs'
import { basename, join } from 'node:path'
import { ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import { suite } from '../harness.ts'
import { ensureRestic } from '../restic.ts'

const test = suite('stored', { timeoutMs: 300_000 })

const PARTS = {
  keys: "the operators' keys sign, and a role's folder is built",
  playbooks: 'the vaults open, the plan is applied, and the runs resume',
  node: 'the node starts with its identity, settings, configuration and blobs',
  seed: 'the seed admits a node, which accepts the bundle and the configuration',
  backup: 'the recovery file opens the backup, which is recovered',
}
const WITHOUT_BACKUPS = ['preview-1', 'preview-2']

let env: NodeJS.ProcessEnv

test.before(async () => {
  // The bundle starts ten times as fast as the sources.
  await $`${process.execPath} ${join(ROOT, 'agent/build.ts')}`
  env = { ...process.env, PATH: `${await ensureRestic()}:${process.env['PATH']}` }
})

for (const archive of globSync(join(import.meta.dirname, '*.tar.gz')).toSorted()) {
  const release = basename(archive, '.tar.gz')
  for (const [part, title] of Object.entries(PARTS)) {
    if (part === 'backup' && WITHOUT_BACKUPS.includes(release)) continue
    test(`${release}: ${title}`, async () => {
      const script = join(import.meta.dirname, 'open.sh')
      const { exitCode, stderr } = await $({ env, nothrow: true })`${script} ${archive} ${part}`
      assert.equal(exitCode, 0, stderr)
    })
  }
}

test.run()
