// The commands and examples that need no cluster, as a user types them: local.txt.
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { ensurePrograms } from '../../tooling/programs.ts'
import { SMALL_RELEASE, STICK_TOOLS } from '../cli/image/small-release.ts'
import { suite } from '../harness.ts'
import { Desk } from './desk.ts'
import { parseStory, readStory } from './story.ts'

const test = suite('plain/local')
const desk = new Desk('local')

test.before(async () => {
  await ensurePrograms(STICK_TOOLS)
  await desk.open()
  execFileSync('sh', ['-c', SMALL_RELEASE], { cwd: join(desk.home, 'work') })
})
test.after(() => desk.remove())

for (const scene of readStory('local.txt')) test(scene.title, () => desk.play(scene))

const PROGRESS = String.raw`== a step's output lacks the progress lines that the terminal has erased
$ printf 'first\n1 s\r\033[2K2 s\r\033[2Ksecond\n'
  ^first\nsecond$
$ printf '/\033[1G\033[0K|\033[1G\033[0Kthird\n'
  ^third$`
for (const scene of parseStory(PROGRESS, 'PROGRESS')) test(scene.title, () => desk.play(scene))

test.run()
