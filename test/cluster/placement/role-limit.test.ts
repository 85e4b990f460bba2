// Goal: the most roles fit into a node's details, and displace no default service.
import assert from 'node:assert/strict'
import { refuseLosses } from '../../../agent/src/cli/config/config-check.ts'
import type { ConfigView } from '../../../agent/src/cluster/config/active-config.ts'
import { detailsOf } from '../../../agent/src/cluster/node/details.ts'
import { readDetails } from '../../../agent/src/cluster/node/parse-details.ts'
import { MAX_ROLES } from '../../../agent/src/cluster/protocol/election.ts'
import { SERVICES } from '../../../agent/src/cluster/services/builtin-roles.ts'
import type { CommandContext } from '../../../agent/src/engine/api/context.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/placement/role-limit')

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

test('a signed document that would switch off a default service is refused', async () => {
  const services = SERVICES.slice(13, 15)
  await assert.rejects(change(0, 13, { services }), {
    message: 'with more than 15 roles on, the document must name every service',
    hint: `add under roles: ${services[0]}: {}, ${services[1]}: {}`,
  })
})

test.run()
