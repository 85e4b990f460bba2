// cluster-os executor: executes plays on this host for a controller. The controller starts it over
// SSH and uses its standard streams, or connects to the socket of a running one.

import type { CommandContext } from '../../engine/api/context.ts'
import { serveInherited } from '../../shared/net/unix.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { removeFile, writeAtomic } from '../../shared/sys/files.ts'
import { standardStreams } from '../../shared/sys/stdio.ts'
import { runInBursts } from '../../shared/sys/v8.ts'
import { digestBeside, RUNNING } from '../common/installed-program.ts'

/** Runs come in bursts: a user retries, or a coordinator checks again. */
const IDLE_LIMIT_MS = 10 * 60_000
/** Each waking counts against what an idle node may use. */
const LOOK_EVERY_MS = 60_000
/** Time for running plays to stop their processes when this process shuts down. */
const END_MS = 5000

export async function executorCommand(
  { isListening }: { readonly isListening: boolean },
  program: string,
  { signal }: CommandContext,
): Promise<number> {
  const { serveExecutor } = await import('../../engine/executor/server.ts')
  if (!isListening) {
    await serveExecutor({ ...standardStreams(), signal })
    return 0
  }
  runInBursts()
  const own = digestBeside(program)
  const use = { open: new Set<Promise<void>>(), endMs: systemClock.now() }
  const server = serveInherited((socket) => {
    // A package that was replaced has another by now.
    if (own === undefined || digestBeside(program) !== own) return socket.destroy()
    socket.write(`${own}\n`)
    const served = serveExecutor({ input: socket, output: socket, signal }).then(() => {
      use.open.delete(served)
      use.endMs = systemClock.now()
      socket.end()
    })
    use.open.add(served)
    return undefined
  })
  writeAtomic(RUNNING, Buffer.alloc(0), 0o600)
  const stopped = new Promise((resolve) => signal.addEventListener('abort', resolve))
  const isNeeded = (): boolean => use.open.size > 0 || systemClock.now() - use.endMs < IDLE_LIMIT_MS
  while (!signal.aborted && isNeeded()) {
    await Promise.race([pause(systemClock, LOOK_EVERY_MS), stopped])
  }
  removeFile(RUNNING)
  server.close()
  await Promise.race([Promise.all(use.open), pause(systemClock, END_MS)])
  return 0
}
