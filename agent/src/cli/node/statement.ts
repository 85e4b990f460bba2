// cluster-os statement add FILE...: hands statements that an operator has signed to the agent of
// this machine, which verifies and gossips them.

import { type AskFlags, askOnce } from '../../cluster/client/control-client.ts'
import { STATEMENT_MAX_BYTES } from '../../cluster/protocol/statement.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { readFile } from '../../shared/sys/files.ts'

/**
 * Statements of one request; a request is 64 KiB at most (shared/net/unix.ts), 64 of them some 55.
 */
const AT_ONCE = 64

export async function statementCommand(
  action: string | undefined,
  files: readonly string[],
  flags: AskFlags,
  context: CommandContext,
): Promise<number> {
  if (action !== 'add' || files.length === 0) {
    throw new ClusterError('USAGE', 'statement takes "add" and files', {
      hint: 'cluster-os statement add revocation.statement',
    })
  }
  // All are read before the agent has one of them.
  const encoded = files.map((file) => ({ file, bytes: readFile(file) }))
  let isGood = true
  for (let at = 0; at < encoded.length; at += AT_ONCE) {
    const some = encoded.slice(at, at + AT_ONCE)
    const words = await addAll(
      some.map(({ bytes }) => bytes),
      flags,
      context,
    )
    for (const [index, { file }] of some.entries()) {
      const word = words[index] ?? ''
      isGood &&= word === 'taken' || word === 'known'
      context.write(`${escapeLine(file)}: ${word === 'taken' ? 'accepted' : word}\n`)
    }
  }
  return isGood ? 0 : 1
}

/** Of each what became of it; what is too long for a statement is not handed over at all. */
async function addAll(
  encoded: readonly Buffer[],
  flags: AskFlags,
  context: CommandContext,
): Promise<string[]> {
  const short = encoded.filter(isShort)
  const statements = short.map((bytes) => bytes.toString('base64'))
  const { taken } =
    short.length === 0
      ? { taken: [] }
      : await askOnce<{ taken: readonly string[] }>({ ask: 'add', statements }, flags, context)
  const words = taken.values()
  return encoded.map((bytes) => {
    if (isShort(bytes)) return words.next().value ?? 'the agent gave no answer for it'
    return `refused: not a statement: it is longer than ${STATEMENT_MAX_BYTES} bytes`
  })
}

function isShort(bytes: Buffer): boolean {
  return bytes.length <= STATEMENT_MAX_BYTES
}

/** Makes the agent reload its settings, and prints those that need a restart. */
export async function reloadCommand(flags: AskFlags, context: CommandContext): Promise<number> {
  const { waiting } = await askOnce<{ waiting?: string[] }>({ ask: 'reload' }, flags, context)
  if (waiting !== undefined) {
    const names = waiting.join(', ')
    context.write(`${names}: unchanged until the agent restarts: systemctl restart cluster-os\n`)
  }
  return 0
}

/** The agent's figures, as Prometheus reads them. */
export async function metricsCommand(flags: AskFlags, context: CommandContext): Promise<number> {
  const { text } = await askOnce<{ text: string }>({ ask: 'metrics' }, flags, context)
  context.write(text)
  return 0
}
