// The executor, run from the checkout instead of an installed package.
import { resolve } from 'node:path'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { ExecutorRequest } from '../../../agent/src/engine/executor/launch.ts'

const ROOT = resolve(import.meta.dirname, '../../..')
const MAIN = resolve(ROOT, 'agent/src/bin/cli.ts')
/** As the launcher of a package has it: most of a short play is Node reading the program. */
const CACHE = resolve(ROOT, '.cache/node')

/** `left` gets a line for each host that is worked with from here after all. */
export function checkoutExecutor(left: string[] = []): ExecutorRequest {
  return {
    program: () =>
      `export NODE_COMPILE_CACHE=${quoteWord(CACHE)}; echo "$mark ready"; ` +
      `exec ${quoteWord(process.execPath)} ${quoteWord(MAIN)} executor`,
    isForLocal: true,
    onAgentless: (host, reason) => left.push(`${host}: ${reason}`),
  }
}
