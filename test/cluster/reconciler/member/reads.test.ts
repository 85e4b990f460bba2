// What a play leaves for its receipt. Local plays in a temporary folder.
import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { addMembers } from '../../../../agent/src/cluster/node/live-inventory.ts'
import type { Work } from '../../../../agent/src/cluster/reconciler/assignment.ts'
import { Convergence } from '../../../../agent/src/cluster/reconciler/member/converge.ts'
import { Reads } from '../../../../agent/src/cluster/reconciler/member/reads.ts'
import { surround } from '../../../cli/call.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/reconciler/member/reads')
const MEMBERS = ['a', 'b'].map((id) => ({
  id,
  hostname: id,
  state: 'alive',
  addresses: ['10.0.0.1:1'],
  roles: [],
}))

let folder: string
test.before.each(() => {
  folder = mkdtempSync(join(tmpdir(), 'cluster-os-reads-'))
})
test.after.each(() => rmSync(folder, { recursive: true }))

/** Plays one task, and returns what it has read. */
async function play(task: string, reasons = ['first play'], onEvent?: () => void) {
  const [playbook, vars] = [join(folder, 'site.yml'), '{indirect: "{{ cluster_os_users }}"}']
  writeFileSync(playbook, `- {hosts: all, gather_facts: false, vars: ${vars}, tasks: [${task}]}`)
  const work: Work = {
    role: 'web',
    playbook,
    scope: 'cluster',
    config: 1,
    vars: { text: 'one' },
    reasons,
    service: { after: [], secrets: {}, hasUsers: true, hasReceipts: true },
    inputs: {},
    localData: { cluster_os_users: [], cluster_os_roles: ['web'] },
  }
  const reads = new Reads()
  await new Convergence({
    work,
    host: 'a',
    basis: '',
    ownBasis: '',
    folder,
    play: 0,
    watch: 'true',
    reads,
    onEvent,
    say: (event) => assert.ok(!('failure' in event), JSON.stringify(event)),
    readMembers: async (draft) => addMembers(draft, MEMBERS, {}, { file: '', line: 1, column: 1 }),
    context: surround({}).context,
  }).settle({})
  return reads.receipt(work).receipt?.reads
}

const INVENTORY = ['members', 'groups']
const READ_CASES: readonly [task: string, reads: readonly string[] | undefined][] = [
  ['{debug: {msg: "{{ indirect }}"}}', ['cluster_os_users']],
  ['{debug: {msg: "{{ indirect }}"}, when: false}', []],
  ['{debug: {}, when: cluster_os_leader is defined}', ['cluster_os_leader']],
  [`{debug: {msg: "{{ lookup('vars', 'cluster_os_' ~ 'users') }}"}}`, ['cluster_os_users']],
  ['{debug: {var: group_names}}', ['group_names']],
  [
    `{debug: {}, when: "'web' in group_names or 'db' not in group_names"}`,
    ['group web', 'group db'],
  ],
  [`{debug: {msg: "{{ 'web' in group_names }} {{ group_names }}"}}`, ['group web', 'group_names']],
  [
    `{assert: {that: "'web' in cluster_os_roles and 'db' not in cluster_os_roles | default(['db'])"}}`,
    ['cluster_os_roles:web', 'cluster_os_roles:db'],
  ],
  [`{assert: {that: "'a' in cluster_os_other | default(['a'])"}}`, ['cluster_os_other']],
  [
    `{stat: {path: /}, register: top},
      {copy: {src: "{{ 'site.yml' if 'web' in cluster_os_roles and top.stat.exists }}", dest: "{{ playbook_dir }}/copy"}}`,
    ['cluster_os_roles:web'],
  ],
  [
    `{debug: {msg: "{{ lookup('file', 'site.yml' if 'web' in cluster_os_roles else 'other') }}"}}`,
    ['cluster_os_roles:web'],
  ],
  ['{debug: {var: cluster_os_roles}}', ['cluster_os_roles']],
  ['{debug: {var: ansible_host}}', ['ansible_host']],
  ['{debug: {var: groups.all}}', INVENTORY],
  ['{debug: {var: hostvars.b.ansible_host}}', [...INVENTORY, 'ansible_host']],
  [`{debug: {msg: "{{ query('inventory_hostnames', 'all') }}"}}`, INVENTORY],
  ['{debug: {msg: "{{ vars.text }}"}}', undefined],
]

for (const [task, wanted] of READ_CASES) {
  test(`a receipt has what this task reads: ${task}`, async () => {
    assert.deepEqual(await play(task), wanted)
  })
}

test('a stored receipt outlives a dry run, and is gone before a play changes anything', async () => {
  const stored = join(folder, 'receipt.json')
  const seen = new Set<boolean>()
  await play('{debug: {}}')
  writeFileSync(stored, '{}')
  await play('{debug: {}}', ['periodic check'])
  assert.ok(existsSync(stored))
  await play('{debug: {}}', ['vars'], () => seen.add(existsSync(stored)))
  assert.deepEqual([...seen], [false])
})

test("a resumed play counts as reading all in a site's role, and is repeated in a built-in one", () => {
  const reads = new Reads()
  reads.begin(false, true)('cluster_os_roles')
  const work = { role: 'web', inputs: {}, service: { hasReceipts: true } } as Work
  assert.deepEqual(reads.receipt(work), {})
  const { receipt } = reads.receipt({ ...work, bundle: 'abc' })
  assert.deepEqual(receipt, { inputs: {}, reads: undefined, isDry: false })
})

test.run()
