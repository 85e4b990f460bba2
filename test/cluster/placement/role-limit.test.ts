// Goal: a node of a release with the old limit of roles is known as such while it may come back.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { refuseLosses } from '../../../agent/src/cli/config/config-check.ts'
import type { ConfigView } from '../../../agent/src/cluster/config/active-config.ts'
import { parseDesired } from '../../../agent/src/cluster/config/document.ts'
import { detailsOf } from '../../../agent/src/cluster/node/details.ts'
import type { MemberView } from '../../../agent/src/cluster/node/member-view.ts'
import { readDetails } from '../../../agent/src/cluster/node/parse-details.ts'
import type { KnownNode } from '../../../agent/src/cluster/placement/directory.ts'
import { OlderNodes, roleLimitWarnings } from '../../../agent/src/cluster/placement/role-limit.ts'
import { MAX_ROLES } from '../../../agent/src/cluster/protocol/election.ts'
import { SERVICES } from '../../../agent/src/cluster/services/builtin-roles.ts'
import type { CommandContext } from '../../../agent/src/engine/api/context.ts'
import { suite } from '../../harness.ts'
import { written } from '../slow-disk.ts'

const test = suite('cluster/placement/role-limit')

const folder = mkdtempSync(join(tmpdir(), 'cluster-os-limit-'))
test.after(async () => {
  await written()
  rmSync(folder, { recursive: true })
})

const [OLD, NEW] = [{}, { maxRoles: 31 }]
const member = (name: string, details?: object, state = 'alive'): MemberView =>
  ({ id: name, name, state, details }) as unknown as MemberView
const known = (name: string, state: KnownNode['state'] = 'down') =>
  ({ id: name, name, state }) as KnownNode

/** A document with this many roles on, counting the mesh. */
function rolesOn(count: number): string {
  const entries = Array.from(
    { length: count - 1 },
    (_, at) => `r${at}: {bundle: ${'a'.repeat(64)}}`,
  )
  return `roles: {${entries.join(', ')}}`
}

test('an older node counts while it is down, also after a restart, until it is upgraded', async () => {
  const file = join(folder, 'restart')
  const nodes = [known('a'), known('b')]
  new OlderNodes(file).update([member('a', NEW), member('b', OLD)], nodes)
  await written()
  const older = new OlderNodes(file)
  assert.deepEqual(older.update([], nodes), ['b'])
  assert.deepEqual(older.update([member('a'), member('b')], nodes), ['b'])
  assert.deepEqual(older.update([member('b', NEW)], nodes), [])
  assert.deepEqual(older.update([member('a', OLD)], nodes), ['a'])
})

test('a node whose release was never seen counts, and one that left or was revoked does not', () => {
  const nodes = [known('a', 'revoked'), known('b', 'left'), known('c')]
  assert.deepEqual(new OlderNodes(join(folder, 'gone')).update([], nodes), ['c'])
})

test('status names an older node that is up while more than 15 roles are on', () => {
  const members = [member('a', NEW), member('b', OLD), member('c'), member('d', OLD, 'dead')]
  assert.deepEqual(roleLimitWarnings(parseDesired(rolesOn(15), 'it'), members), [])
  const warnings = roleLimitWarnings(parseDesired(rolesOn(16), 'it'), members)
  assert.equal(warnings.length, 1)
  assert.match(
    warnings[0] ?? '',
    /^b cannot activate .* 16 roles are on and its release supports 15/,
  )
})

test("a node's details have room for the most roles beside 8 KiB of values, and announce the limit", () => {
  const digest = 'a'.repeat(64)
  const report = { version: digest, inputs: digest, state: 'ok', isReady: true } as const
  const names = Array.from({ length: MAX_ROLES - 1 }, (_, at) => `r${at}`.padEnd(32, 'x'))
  const large = { ...report, values: 'x'.repeat(8192) }
  const roles = { ...Object.fromEntries(names.map((name) => [name, report])), large }
  const hardware = { memoryBytes: 0, gpus: [], disks: [], speeds: {}, labels: {} }
  const processor = { model: 'a processor', cores: 2, architecture: 'x86_64' }
  const details = readDetails(detailsOf({ ...hardware, processor, cluster: { roles } }))
  assert.deepEqual({ ...details?.cluster?.roles }, roles)
  assert.equal(details?.maxRoles, MAX_ROLES)
})

const textOf = (count: number): string =>
  `roles: {${SERVICES.slice(0, count)
    .map((name) => `${name}: {}`)
    .join(', ')}}`

/** Checks a change from `active` built-in services to `wanted`. */
function change(active: number, wanted: number, more: Partial<ConfigView>): Promise<void> {
  const view = { documents: [{ text: textOf(active) }], floors: {}, ...more } as ConfigView
  return refuseLosses(textOf(wanted), view, {}, {} as CommandContext)
}

test('a sixteenth role is refused beside older nodes, by their names', async () => {
  const olderNodes = ['pc1', 'pc2']
  await change(13, 14, { olderNodes })
  await assert.rejects(change(14, 15, { olderNodes }), /at most 15 roles can be on .*: pc1, pc2$/)
  await assert.rejects(change(14, 15, {}), /at most 15 roles can be on .*: this node$/)
  await change(14, 15, { olderNodes: [] })
})

test('an older node that joins later does not block other changes', () =>
  change(15, 15, { olderNodes: ['pc1'] }))

test('a signed document that would switch off a default service is refused', async () => {
  const services = SERVICES.slice(13, 15)
  await assert.rejects(change(0, 13, { services, olderNodes: [] }), {
    message: 'with more than 15 roles on, the document must name every service',
    hint: `add under roles: ${services[0]}: {}, ${services[1]}: {}`,
  })
})

test.run()
