// Waits for what the commands about a cluster's health print.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import type { TestNode } from './nodes.ts'
import { until } from './wait.ts'

export async function untilPrinted(node: TestNode, words: string, text: RegExp): Promise<void> {
  let printed = ''
  const holds = async (): Promise<boolean> => {
    printed = (await node.sh(`cluster-os ${words}`)).stdout
    return text.test(printed) || sleep(2000, false)
  }
  await until(`cluster-os ${words} prints ${text}`, holds, async () => printed)
}

export const untilHealthy = (node: TestNode): Promise<void> =>
  untilPrinted(node, 'status', /^healthy/)

/** It has to pass. Returns its rows. */
export async function selftest(node: TestNode, flags = '--wait'): Promise<string> {
  const { exitCode, stdout, stderr } = await node.sh(`cluster-os selftest ${flags}`)
  // The runner's summary shows only the first lines of a failure.
  assert.equal(exitCode, 0, stdout.replaceAll(/^ok .*\n/gm, '') + stderr)
  return stdout
}
