// Each action of each command, and each example, is in a story or in the list of exceptions.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../lab/site.ts'
import { suite } from '../harness.ts'
import { examplesIn, missingFrom, PAGES, readRequired } from './required.ts'
import { parseStory, readStory } from './story.ts'

const test = suite('plain/coverage')

/** What no story runs, and why. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  usb: 'needs the image; lab/vm/install.test.ts runs it with only --seed and -o, to a file',
  'cluster-os usb cluster-os.img.zst --seed seed.yml -o /dev/sdX': 'not run: needs a stick',
  'live prepare': 'is of use only with the image; lab/vm/live.test.ts runs it',
  'cluster-os live prepare --out first.yml --user ada --ask-user-password --until 18:00 --timezone Europe/Berlin':
    'as live prepare',
  'cluster-os netboot accept --all': 'lab/vm/ready-root.test.ts runs it',
  'disk add': 'not run: needs a disk; lab/vm/upkeep.test.ts runs it with --erase and --force',
  'cluster-os disk add node2 /dev/sdb --for shared': 'not run: as disk add',
  'backup rotate-password': 'lab/lost-machine.test.ts runs it, as revoke prints it',
  'kubernetes rotate-keys': 'as backup rotate-password',
  'certificate install': 'needs a name and files; lab/address/certificates.ts runs it',
  'cluster-os certificate install hub.crt hub.key': 'as certificate install',
  'certificate acme': 'needs an ACME server; lab/address/acme.ts runs it',
  'cluster-os certificate acme https://acme.example.edu/directory --email it@example.edu':
    'as certificate acme',
  'folder leave': 'ends the login that runs it; lab/acceptance/shared-folders.ts runs it',
  'make verify': 'runs these tests; CI runs it',
  'https://NAME/hub/courses/physics/handouts/week1':
    'needs a browser; lab/course/handouts.ts opens such a link',
}

const pages = PAGES.map((path) => ({ path, text: readFileSync(join(ROOT, path), 'utf8') }))
const required = await readRequired(pages)
const steps = ['local.txt', 'light.txt', 'services.txt']
  .flatMap(readStory)
  .flatMap((scene) => scene.steps)
const missing = missingFrom(steps, required)

test('a story runs each action with no optional flag, and each example as written', () => {
  const untested = missing.filter((each) => !(each in EXCEPTIONS))
  assert.ok(untested.length === 0, `add to a story in test/plain:\n${untested.join('\n')}`)
})

test('each exception is still needed', () => {
  assert.deepEqual(
    Object.keys(EXCEPTIONS).filter((each) => !missing.includes(each)),
    [],
  )
})

test("the list has the program's actions, those of roles, and the examples of help and pages", () => {
  for (const action of ['status', 'user import', 'role refresh', 'backup recover', 'du']) {
    assert.ok(required.actions.includes(action), action)
  }
  for (const line of ['cluster-os du alice', 'cluster-os cluster init --name lab', 'sacct']) {
    assert.ok(required.examples.includes(line), line)
  }
  const text = 'Run `make up`, see `a.md`.\n\n    sinfo   # nodes\n    ok  jobs\n```\n    a: b\n```'
  assert.deepEqual(examplesIn({ path: 'a.md', text }), ['make up', 'sinfo'])
})

test('an optional flag, a changed example and an expected failure do not count', () => {
  const wanted = { actions: ['user import', 'pause'], examples: ['cluster-os du alice'] }
  const missingIn = (story: string): string[] =>
    missingFrom(parseStory(`== a\n${story}`, 'a')[0]?.steps ?? [], wanted)
  const good = '$ cluster-os user import a\n$ cluster-os pause a --for 1h\n$ cluster-os du alice'
  assert.deepEqual(missingIn(good), [])
  assert.deepEqual(missingIn(good.replace('import a', 'import a --out b')), ['user import'])
  assert.deepEqual(missingIn(good.replace('alice', 'bob')), wanted.examples)
  assert.deepEqual(missingIn(good.replace('1h', '1h\n? exit 1')), ['pause'])
})

test.run()
