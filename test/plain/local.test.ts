// The commands and examples that need no cluster, as a user types them: local.txt.
import { suite } from '../harness.ts'
import { Desk } from './desk.ts'
import { readStory } from './story.ts'

const test = suite('plain/local')
const desk = new Desk('local')

test.before(() => desk.open())
test.after(() => desk.remove())

for (const scene of readStory('local.txt')) test(scene.title, () => desk.play(scene))

test.run()
