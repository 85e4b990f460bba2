// What a node's name resolves to on this machine, for the self-test.
import { runProgram } from '../../shared/sys/process.ts'

const LOOKUP_MS = 20_000

export async function addressesOf(name: unknown): Promise<string[]> {
  if (typeof name !== 'string' || !/^[a-z0-9][a-z0-9-]{0,62}$/.test(name)) return []
  const { stdout } = await runProgram(['getent', 'ahosts', name], { timeoutMs: LOOKUP_MS })
  return [...new Set(stdout.match(/^\S+/gm))]
}
