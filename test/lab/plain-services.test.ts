// (Campaign.) The commands and examples that need all services, as a user types them:
// test/plain/services.txt. With LAB= it uses a running lab, and leaves out the last test, which
// destroys Kubernetes.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { $ } from '../../tooling/command.ts'
import { ensurePrograms } from '../../tooling/programs.ts'
import { labSuite } from '../harness.ts'
import { Desk } from '../plain/desk.ts'
import { readStory } from '../plain/story.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { addReleaseDisk } from './release/disk.ts'

const test = labSuite('lab/plain-services', {
  timeoutMs: 1_700_000,
  campaign: true,
})
const lab = new ServicesLab()
const desk = new Desk('services')

test.before(async () => {
  // For env build.
  await ensurePrograms({ mksquashfs: 'squashfs-tools', '/usr/bin/pip3': 'python3-pip' })
  await desk.open()
  await lab.start('all', addReleaseDisk)
  const { lab: site, nodes } = lab.cluster.started
  desk.connect(site, nodes)
  await $`cp -a ${join(site.folder, 'operator/.cluster-os')} ${desk.home}`
  desk.password = readFileSync(join(site.folder, 'operator/password'), 'utf8').trim()
  await $({ env: desk.environment() })`cluster-os members --via ${`root@${lab.node.ipv4}`}`
})

test.after(async () => {
  desk.remove()
  await lab.cluster.started.remove()
})

const scenes = readStory('services.txt')
const last = scenes.pop()
assert.ok(last)
for (const scene of scenes) test(scene.title, () => desk.play(scene))
if (process.env['LAB']) test.skip(last.title, 'it would destroy the running lab')
else test(last.title, () => desk.play(last))

test.run()
