// Goal: the comparison with ansible-core covers the whole language. Method: search the oracles'
// playbooks for each entry of the engine's tables: keywords by level, actions, their values, and
// modules.
import assert from 'node:assert/strict'
import { MODULES } from '../../../agent/src/engine/modules/index.ts'
import {
  BRINGING,
  META_WORDS,
  PLAY_ACTIONS,
} from '../../../agent/src/engine/playbook/builtin-actions.ts'
import { allKeywords, findKeyword } from '../../../agent/src/engine/playbook/keywords.ts'
import { LOOKUPS, LOOP_CONTROL } from '../../../agent/src/engine/playbook/with-loop.ts'
import { suite } from '../../harness.ts'
import { usage } from './oracle/usage.ts'

const test = suite('engine/playbook/usage')

/** What ansible-core cannot be asked about, each with its reason. */
const EXCEPTIONS: ReadonlyMap<string, string> = new Map([
  ['module: apt_key', 'the node has no apt-key, as newer systems have not'],
  ['module: hostname', "Docker's names of nodes are not the system's to change"],
  ['module: modprobe', 'nodes of the lab have no modules of their own'],
  ['module: reboot', 'a node that restarts is asked in test/lab/reboot.test.ts'],
  ['module: deb822_repository', 'its cases are recorded answers'],
  ['module: dnf', 'the lab has no host with RPM'],
  ['module: yum', 'the lab has no host with RPM'],
  ['module: rpm_key', 'the lab has no host with RPM'],
  ['module: dpkg_selections', 'it would change the packages of the machine that asks'],
  [
    'module: synchronize',
    'Ansible needs rsync for it; test/engine/modules/common/trees.test.ts has it',
  ],
  ['module: ufw', 'it would change the firewall of the machine that asks'],
  ['module: role_settings', 'Ansible has no such module'],
])

const KEYWORDS = allKeywords().flatMap(({ name, levels }) =>
  // `on_unreachable` is a keyword of ours alone.
  name === 'on_unreachable' ? [] : levels.map((level) => `${level}: ${name}`),
)

function choices(name: 'strategy' | 'order'): string[] {
  return (findKeyword(name, 'play')?.choices ?? []).map((choice) => `${name}: ${choice}`)
}

const ARGUMENTS = BRINGING.flatMap((action) =>
  Object.keys(PLAY_ACTIONS.get(action)?.params ?? {}).map((name) => `${action}: ${name}`),
)

const TABLES: Readonly<Record<string, readonly string[]>> = {
  keywords: KEYWORDS,
  'strategies and orders': [...choices('strategy'), ...choices('order')],
  'words of meta': Object.keys(META_WORDS).map((word) => `meta: ${word}`),
  'actions of the play': [...PLAY_ACTIONS.keys()].map((name) => `action: ${name}`),
  'arguments of includes and imports': ARGUMENTS,
  'words of loop_control': Object.keys(LOOP_CONTROL).map((word) => `loop_control: ${word}`),
  'loops in the old spelling': LOOKUPS.map((name) => `with_${name}`),
  'keywords of import_playbook': ['name', 'vars', 'when', 'tags'].map(
    (name) => `import_playbook: ${name}`,
  ),
  modules: [...MODULES.keys()].map((name) => `module: ${name}`),
}

const used = usage()

for (const [name, wanted] of Object.entries(TABLES)) {
  test(`playbooks of the oracle use all ${name}`, () => {
    const missing = wanted.filter((word) => !used.has(word) && !EXCEPTIONS.has(word))
    assert.deepEqual(missing, [])
  })
}

test('no exception is used after all, or unknown', () => {
  const words = Object.values(TABLES).flat()
  for (const word of EXCEPTIONS.keys()) assert.ok(words.includes(word) && !used.has(word), word)
})

test.run()
