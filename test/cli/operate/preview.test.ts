// config --check --diff without the logins: two documents, real playbooks, and the printed report.
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { reportPreview } from '../../../agent/src/cli/config/config-preview.ts'
import type { InstalledRole } from '../../../agent/src/cluster/bundles/builtin.ts'
import { parseDesired } from '../../../agent/src/cluster/config/document.ts'
import { openValue, sealValue } from '../../../agent/src/cluster/config/sealed.ts'
import type { MemberView } from '../../../agent/src/cluster/node/member-view.ts'
import { place } from '../../../agent/src/cluster/placement/placement.ts'
import { checkSteps } from '../../../agent/src/cluster/reconciler/member/preview.ts'
import type { LocalView } from '../../../agent/src/cluster/rollout/inputs.ts'
import { previewOf } from '../../../agent/src/cluster/rollout/preview.ts'
import { suite } from '../../harness.ts'
import { callCli, surround } from '../call.ts'

const test = suite('cli/operate/preview')
const folder = mkdtempSync(join(tmpdir(), 'cluster-os-preview-'))
process.on('exit', () => rmSync(folder, { recursive: true }))

const [KEY, BUNDLE, FILE, CONTENT] = [
  new Uint8Array(32),
  'b'.repeat(64),
  join(folder, 'file'),
  'was old-password\n',
]
const play = (hosts: string, task: string) =>
  `- {hosts: ${hosts}, gather_facts: false, tasks: [${task}]}\n`
writeFileSync(FILE, CONTENT)
writeFileSync(
  join(folder, 'site.yml'),
  play('gpu', '{fail: {}}') +
    play('all', `{copy: {dest: "{{ item }}", content: "{{ text }}\\n"}, loop: [${FILE}]}`),
)
writeFileSync(join(folder, 'remove.yml'), play('all', `{file: {path: ${FILE}, state: absent}}`))
const service = {
  after: [],
  hasUsers: true,
  remove: 'remove.yml',
  secrets: { key: { kind: 'hex', rotate: 'never' } },
}
const installed = { folder, role: { playbook: 'site.yml', service } } as unknown as InstalledRole

const member = (id: string, state = 'alive') =>
  ({
    id,
    hostname: id,
    state,
    isSelf: id === 'a',
    addresses: ['10.0.0.1:1'],
    roles: [],
    overlayNetwork: '',
  }) as unknown as MemberView
const web = (keys: string, bundle = BUNDLE) => `roles: {web: {bundle: ${bundle}, ${keys}}}\n`
const secret = (value: string, key = KEY) => `secrets: {token: "${sealValue(value, key)}"}`
const open = (sealed: string) => openValue(sealed, KEY)
const ACTIVE = web(secret('old-password'))

function viewOf(document: string): LocalView {
  const desired = parseDesired(document, 'test')
  const placement = place({
    members: [member('a')],
    works: [],
    groups: desired.groups ?? {},
    choices: undefined,
    acceptedAt: () => 0,
    mandateOf: () => undefined,
  })
  const [self = assert.fail()] = placement.members
  const secrets = { of: () => ({ earlier: [], without: '' }) }
  return { self, placement, desired, nodes: [], groups: {}, works: [], secrets, open }
}

/** The report, followed by the exit code. */
async function preview(
  document: string,
  active = ACTIVE,
  others: MemberView[] = [],
): Promise<string> {
  const steps = previewOf(viewOf(active), viewOf(document), {
    able: {
      ready: ({ bundle }) => (bundle === BUNDLE ? installed : undefined),
      isMeshed: false,
      nowMs: 0,
    },
    applied: ['web'],
    inputs: { artifacts: { has: () => false }, variables: () => ({}) },
  })
  const written: string[] = []
  const context = { ...surround({}).context, write: (text: string) => void written.push(text) }
  const code = await reportPreview([member('a'), ...others], context, async ({ isSelf }) => {
    if (!isSelf) throw new Error('no route')
    await checkSteps(steps, context)
    return written.splice(0)
  })
  assert.equal(readFileSync(FILE, 'utf8'), CONTENT)
  return `${written.join('')}${code}`
}

test('the playbook gets the new variables, users and groups', async () => {
  const role = web('vars: {text: "{{ cluster_os_users[0].name }} {{ groups.front[0] }}"}')
  const shown = await preview(`${role}users: {ada: {}}\ngroups: {front: {nodes: [a]}}`)
  assert.match(shown, /^web:\n {2}a: 1 would change[^]*\+ada a\n\s*0$/)
})

test('old, new and generated secrets are hidden, also for a role that is switched on', async () => {
  const text = 'is {{ cluster_os_secrets.token }} {{ cluster_os_secrets.key }}'
  for (const active of [ACTIVE, web(`state: off, ${secret('old-password')}`)]) {
    const shown = await preview(web(`${secret('new-password')}, vars: {text: "${text}"}`), active)
    assert.match(shown, /-was .*\n +\+is /)
    assert.doesNotMatch(shown, /-password|[0-9a-f]{64}/)
  }
})

test('a role that is switched off shows its removal', async () => {
  assert.match(await preview(web('state: off')), /^web \(removal\):\n {2}a: 1 would change/)
})

test('a role that is unchanged, paused or for other nodes does not run', async () => {
  for (const document of [ACTIVE, web('paused: "2030-01-01T00:00:00Z"'), web('group: gpu')]) {
    assert.equal(await preview(document), 'no playbook would run\n0')
  }
})

test('failures, and nodes and roles that were not checked, are named and set the exit code', async () => {
  assert.match(await preview(web(secret('x', KEY.with(0, 1)))), /not sealed for this cluster\n2$/)
  assert.match(await preview(web('', 'c'.repeat(64))), /^not checked on a: web: .*bundle.*\n4$/)
  assert.match(await preview(web(`artifacts: {x: ${BUNDLE}}`)), /artifacts yet\n4$/)
  assert.match(
    await preview(web(''), ACTIVE, [member('b', 'dead'), member('c')]),
    /failed[^]*not checked on b: it is down\nnot checked on c: no route\n6$/,
  )
})

test('--diff alone applies nothing, and --check without an agent signs nothing', async () => {
  writeFileSync(join(folder, 'next.yml'), '')
  const apply = ['config', 'apply', join(folder, 'next.yml'), '--socket', join(folder, 'none')]
  assert.match(String((await callCli([...apply, '--diff'])).error), /--diff needs --check/)
  assert.match(
    String((await callCli([...apply, '--check', '--replaces', '0'])).error),
    /no agent answers/,
  )
})

test.run()
