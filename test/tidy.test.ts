// Goal: the repository keeps its own rules. Method: each rule is a pure function over paths and
// texts; it must find its planted violation, and nothing in the repository.
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { suite } from './harness.ts'
import { errorCodes, failureTests, lockFile, modulePages } from './tidy/docs.ts'
import {
  buildFolders,
  cycles,
  folderCycles,
  layers,
  packages,
  serviceEntry,
  serviceNames,
  specifiers,
} from './tidy/imports.ts'
import { purity, sleeps } from './tidy/purity.ts'
import { cpuShares, ownFolders } from './tidy/services.ts'
import {
  defaultExports,
  fileSizes,
  folderSizes,
  functionSizes,
  leftovers,
  lineLengths,
  machines,
  names,
  openings,
} from './tidy/shape.ts'
import { type Finding, type Rule, readRepository } from './tidy/source.ts'

const root = resolve(import.meta.dirname, '..')
const repository = readRepository(root)
const test = suite('tidy')

type Planted = [path: string, text: string]

const long = (lines: number) => '  call()\n'.repeat(lines)

/** Each rule, in words, with files that break it; every one of the first files must be found. */
const RULES: [sentence: string, rule: Rule, planted: Planted[][]][] = [
  [
    "a service's TypeScript imports one entry point",
    serviceEntry,
    [[['tasks/a/commands/a.ts', "import { b } from '../../../agent/src/shared/errors.ts'"]]],
  ],
  [
    'only its folder knows a service',
    serviceNames,
    [
      [
        ['tasks/slurm/role.yml', ''],
        ['agent/src/cli/a.ts', '// For SLURM.'],
      ],
      [
        ['tasks/users/role.yml', ''],
        ['agent/src/cli/a.ts', "// Two users.\nroles.get('users')"],
      ],
      [['tasks/a/commands/a.ts', "import { b } from '../../b/commands/b.ts'"]],
    ],
  ],
  [
    "no service uses another's folders",
    ownFolders,
    ['/var/lib/cluster-os-b/state', '../b/vars.yml'].map((path) => [
      ['tasks/a/role.yml', path],
      ['tasks/b/role.yml', path],
    ]),
  ],
  ['a nice unit has a CPU weight', cpuShares, [[['tasks/a/a.service', '[Service]\nNice=10']]]],
  [
    'imports go one way: bin > cli > cluster > engine > shared',
    layers,
    [
      [['agent/src/shared/a.ts', "import { b } from '../engine/b.ts'"]],
      [['agent/src/engine/a.ts', "import type { B } from '../cluster/b.ts'"]],
      [['agent/src/cluster/a.ts', "export { b } from '../cli/b.ts'"]],
      [['agent/src/cli/a.ts', "const b = await import('../bin/b.ts')"]],
      [['agent/src/bin/a.ts', "import { b } from '../../../test/b.ts'"]],
      [['agent/src/elsewhere/a.ts', '']],
    ],
  ],
  [
    'lab/ and images/ do not import each other, and tooling/ imports neither',
    buildFolders,
    [
      [['lab/a.ts', "import { b } from '../images/b.ts'"]],
      [['images/base/a.ts', "import type { B } from '../../lab/b.ts'"]],
      [['tooling/a.ts', "export { b } from '../lab/b.ts'"]],
      [['tooling/a.ts', "import { b } from '../images/b.ts'"]],
    ],
  ],
  [
    'no folders import each other',
    folderCycles,
    [
      [
        ['agent/src/engine/a/one.ts', "import { b } from '../b/one.ts'"],
        ['agent/src/engine/b/two.ts', "import type { A } from '../a/two.ts'"],
      ],
    ],
  ],
  [
    'a folder has at most 24 files',
    folderSizes,
    [Array.from({ length: 25 }, (_, index) => [`agent/src/engine/a${index}.ts`, ''])],
  ],
  [
    'no file imports itself by a detour',
    cycles,
    [
      [
        ['agent/src/yaml/a.ts', "import { b } from './b.ts'"],
        ['agent/src/yaml/b.ts', "import { a } from './c.ts'"],
        ['agent/src/yaml/c.ts', "import { a } from './a.ts'"],
      ],
    ],
  ],
  [
    'fixed packages are imported only in their place',
    packages,
    [
      [['agent/src/inventory/a.ts', "import { load } from 'js-yaml'"]],
      [['agent/src/modules/a.ts', "import nunjucks from 'nunjucks'"]],
      [['agent/src/engine/connection/local.ts', "import { Client } from 'ssh2'"]],
      [['agent/src/engine/connection/ssh.ts', "import { $ } from 'zx/core'"]],
      [['agent/src/commands/a.ts', "import { cac } from 'cac'"]],
      [['test/yaml/a.test.ts', "import { suite } from 'uvu'"]],
    ],
  ],
  [
    'relative imports name the .ts file',
    specifiers,
    [[['agent/src/yaml/a.ts', "import { b } from './b'"]]],
  ],
  [
    'clock, randomness, environment, sockets and files are reached in sys only',
    purity,
    [
      'Date.now()',
      'new Date()',
      'performance.now()',
      'Math.random()',
      'setTimeout(() => {}, 1)',
      "process.env['HOME']",
      'process.exit(1)',
      "import { createSocket } from 'node:dgram'",
      "import { readFile } from 'node:fs/promises'",
      "import { randomBytes } from 'node:crypto'",
      'crypto.getRandomValues(new Uint8Array(1))',
    ].map((text) => [['agent/src/gossip/a.ts', text]]),
  ],
  [
    'tests outside test/lab do not sleep',
    sleeps,
    [[['test/yaml/a.test.ts', 'setTimeout(() => {}, 100)']]],
  ],
  ['a file has at most 400 lines', fileSizes, [[['agent/src/yaml/a.ts', long(401)]]]],
  [
    'a line has at most 100 columns',
    lineLengths,
    [[['agent/src/yaml/a.ts', `const a = ${'b + '.repeat(30)}c`]]],
  ],
  [
    'a function has at most 70 lines',
    functionSizes,
    [
      [['agent/src/yaml/a.ts', `function a() {\n${long(70)}}`]],
      [['agent/src/yaml/a.ts', `const a = () => {\n${long(70)}}`]],
      [['agent/src/yaml/a.ts', `class A {\n  b() {\n${long(70)}  }\n}`]],
    ],
  ],
  [
    'exports are named',
    defaultExports,
    [
      [['agent/src/yaml/a.ts', 'export default 1']],
      [['agent/src/yaml/a.ts', 'const a = 1\nexport { a as default }']],
    ],
  ],
  [
    'nothing has a name that says nothing',
    names,
    [
      [['agent/src/yaml/utils.ts', '']],
      [['agent/src/yaml/a.ts', 'class LeaseManager {}']],
      [['agent/src/yaml/a.ts', 'const parseHelper = 1']],
    ],
  ],
  [
    'a source file opens with a comment',
    openings,
    [[['agent/src/engine/a.ts', 'export const a = 1']]],
  ],
  [
    'nothing unfinished is left in',
    leftovers,
    [[['agent/src/yaml/a.ts', '// TODO: more']], [['docs/a.md', 'This is enough for now.']]],
  ],
  [
    'nothing names a path or a mirror of one machine',
    machines,
    [
      [['docs/a.md', 'see /work/main']],
      [['package-lock.json', '"resolved": "http://mirror.example/a.tgz"']],
    ],
  ],
  [
    'every error code has its paragraph and every paragraph its code',
    errorCodes,
    [
      [['agent/src/shared/errors.ts', '  LAB: 1,\n']],
      [
        ['docs/reference/errors.md', '## GONE\n\nWas once.\n'],
        ['agent/src/shared/errors.ts', ''],
      ],
    ],
  ],
  [
    'every failure mode of the page names tests that are there',
    failureTests,
    [
      [
        ['docs/failure-modes.md', '| failure | tests |\n|---|---|\n| a | lab/a, lab/b |\n'],
        ['test/lab/a.test.ts', ''],
      ],
      [['docs/failure-modes.md', '| a disk is full | nothing |  |\n']],
    ],
  ],
  [
    'the lock file names the packages of all platforms',
    lockFile,
    [[['package-lock.json', '{"packages": {"a": {"optionalDependencies": {"b": "1.0.0"}}}}']]],
  ],
]

function inWords(findings: readonly Finding[]): string {
  return findings.map(({ path, line, message }) => `${path}:${line} ${message}`).join('\n')
}

function assertNone(findings: readonly Finding[]): void {
  if (findings.length > 0) throw new Error(`\n${inWords(findings)}`)
}

for (const [sentence, rule, planted] of RULES) {
  test(`a violation is found of: ${sentence}`, () => {
    for (const files of planted) {
      const found = rule(files.map(([path, text]) => ({ path, text })))
      assert.equal(found.length, 1, `${JSON.stringify(files)}\n${inWords(found)}`)
    }
  })

  test(sentence, () => {
    assertNone(rule(repository))
  })
}

test('a violation is found of: every module has its page and golden cases', () => {
  const page = { path: 'docs/reference/modules/copy.md', text: '' }
  const golden = { path: 'test/engine/modules/copy/new.yml', text: '' }
  assert.equal(modulePages(['copy'], [page, golden]).length, 0)
  assert.equal(modulePages(['copy'], [page]).length, 1)
  assert.equal(modulePages(['copy'], [golden]).length, 1)
  assert.equal(modulePages([], [page]).length, 1)
})

test('every module has its page and golden cases', async () => {
  const index = resolve(root, 'agent/src/engine/modules/index.ts')
  const { MODULES } = existsSync(index)
    ? ((await import(pathToFileURL(index).href)) as { MODULES: ReadonlyMap<string, unknown> })
    : { MODULES: new Map<string, unknown>() }
  assertNone(modulePages([...MODULES.keys()], repository))
})

test.run()
