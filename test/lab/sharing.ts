// Checks the shared key that the role `sharing` writes, and the places where it must not appear.
import assert from 'node:assert/strict'
import type { TestNode } from './nodes.ts'
import { until } from './wait.ts'

/** The one that all have, once it is another than that; waits for it. */
export async function untilShared(some: readonly TestNode[], before = ''): Promise<string> {
  let keys = new Set<string>()
  await until('all have the same key', async () => {
    const read = 'cat /etc/sharing.key || true'
    keys = new Set(await Promise.all(some.map((one) => one.read(read))))
    const [key = ''] = keys
    return keys.size === 1 && /^[0-9a-f]{64}$/.test(key) && key !== before
  })
  return [...keys].join()
}

/** No journal has it, and no report, not even where it was replaced. */
export async function assertHidden(some: readonly TestNode[], key: string): Promise<void> {
  const search =
    `grep -rl --exclude-dir=secrets ${key} /var/lib/cluster-os /run/cluster-os-gate; ` +
    `journalctl | grep ${key}; cluster-os runs sharing --json | grep ${key}; true`
  for (const one of some) assert.equal(await one.read(search), '', one.name)
}
