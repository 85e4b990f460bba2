// Sends a request to controller/server.py: on this node, or else on the operator's contact.

import {
  askUnix,
  ClusterError,
  type CommandContext,
  currentContact,
  escapeLine,
  linesOf,
  SshContact,
} from '../../../agent/src/cli/service-api.ts'

const SOCKET = '/run/cluster-os-backup/user.sock'
const MAX_ANSWER = 2 ** 27
const VERSION = 1

async function send(request: string, signal: AbortSignal): Promise<AsyncIterable<string>> {
  const contact = await currentContact()
  if (!(contact instanceof SshContact)) return askUnix(SOCKET, request, { signal })
  const { input, output } = await (await contact.shell()).connect(SOCKET)
  output.write(`${request}\n`)
  signal.addEventListener('abort', () => input.destroy())
  return linesOf(input, MAX_ANSWER)
}

/** Shows the progress, and returns the result. */
export async function ask<T>(request: object, context: CommandContext): Promise<T> {
  const text = JSON.stringify({ version: VERSION, ...request })
  let cause: unknown
  try {
    for await (const line of await send(text, context.signal)) {
      const { progress, error, done } = JSON.parse(line) as {
        progress?: string
        error?: string
        done: T
      }
      if (error !== undefined) throw new ClusterError('BACKUP', error)
      if (progress === undefined) return done
      context.writeError(`${escapeLine(progress)}\n`)
    }
  } catch (error) {
    if (error instanceof ClusterError) throw error
    cause = error
  }
  context.signal.throwIfAborted()
  throw new ClusterError('BACKUP', 'the backup service does not answer on this machine', {
    hint: 'see whether the role backup is on and ready: cluster-os status',
    cause,
  })
}
