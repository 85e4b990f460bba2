// The manual's links resolve, and the commands, flags and make targets that it shows exist.
// Commands and flags are read from the program's own help and completion.
import assert from 'node:assert/strict'
import { globSync } from 'node:fs'
import { resolve } from 'node:path'
import { INTERNAL } from '../agent/src/cli/tools/help-topics.ts'
import { ROOT } from '../lab/site.ts'
import { callCli } from './cli/call.ts'
import { suite } from './harness.ts'
import { type Command, commandCalls, links, makeCalls } from './tidy/manual.ts'
import { type Rule, readRepository } from './tidy/source.ts'

const test = suite('manual')
const repository = readRepository(resolve(import.meta.dirname, '..'))

async function readCommands(): Promise<Map<string, Command>> {
  const commands = new Map<string, Command>()
  const names = (await callCli(['complete', '--', ''])).stdout.trim().split('\n')
  for (const name of [...names, ...INTERNAL]) {
    const help = (await callCli(['help', name])).stdout
    const action = /^Usage: .* [[<]action/m.exec(help)?.[0]
    const spellings = help.match(/^ {2}-[\w-]+(?:, -[\w-]+)*/gm) ?? []
    const flags = new Set(spellings.flatMap((row) => row.trim().split(', ')))
    const offered = action === undefined ? '' : (await callCli(['complete', '--', name, ''])).stdout
    commands.set(
      name,
      offered === '' ? { flags } : { flags, actions: new Set(offered.split('\n')) },
    )
  }
  return commands
}

const commands = await readCommands()
// The manual's example of a site's own command.
commands.set('count', { flags: new Set(['--via', '--help']) })

/** Links may lead to them; the repository's listing leaves binary files out. */
const pictures = globSync('docs/**/*.png', { cwd: ROOT }).map((path) => ({ path, text: '' }))

/** Each rule, a page that obeys it, and pages that break it once. */
const RULES: readonly [sentence: string, rule: Rule, good: string, bad: string[]][] = [
  [
    'links lead to files and headings',
    links,
    '# A `b`, c\n# A b c\n[x](#a-b-c-1) [x](../Makefile) [x](../docs/) [x](https://a.example) `[x](y)`',
    ['[x](gone.md)', '# A\n[x](a.md#b)', '```\n# b\n```\n[x](#b)'],
  ],
  [
    'commands, actions and flags exist',
    (files) => commandCalls(files, commands),
    '`cluster-os config apply FILE --wait | grep -q x`, `systemctl stop cluster-os now`',
    [
      '`cluster-os stat`',
      '    sudo cluster-os config aply FILE',
      '```\n$ npx cluster-os status --wat\n```',
      '`cluster-os logs -z`',
    ],
  ],
  [
    'make targets and variables exist',
    makeCalls,
    "    make up NODES='a B=1'  # make sure",
    ['`make upp`', '    make up NODE=1'],
  ],
]

for (const [sentence, rule, good, bad] of RULES) {
  test(`a violation is found of: ${sentence}`, () => {
    const makefile = { path: 'Makefile', text: '\nup:\n\techo $(NODES)\n' }
    const found = (text: string) => rule([makefile, { path: 'docs/a.md', text }])
    assert.deepEqual(found(good), [])
    for (const text of bad) assert.equal(found(text).length, 1, text)
  })

  test(sentence, () => {
    const found = rule([...repository, ...pictures]).map(
      ({ path, line, message }) => `${path}:${line} ${message}`,
    )
    if (found.length > 0) throw new Error(`\n${found.join('\n')}`)
  })
}

test('docs/use links to nothing outside it, so that it can be served alone', () => {
  const own = [...repository, ...pictures].filter(({ path }) => path.startsWith('docs/use/'))
  assert.ok(own.length > 0)
  assert.deepEqual(links(own), [])
})

test.run()
