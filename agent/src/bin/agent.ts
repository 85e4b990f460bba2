// The agent's process. It is a program of its own, so that a node does not keep the whole command
// line in memory.
import { parseArgs } from 'node:util'
import { agentCommand } from '../cli/node/agent.ts'
import { runningSettings, SETTINGS_FILE } from '../cluster/node/settings.ts'
import { ClusterError, type ErrorCode, formatWhere } from '../shared/errors.ts'
import { pause, systemClock } from '../shared/sys/clock.ts'
import { fileMode, fileStamp } from '../shared/sys/files.ts'
import { guardExit } from '../shared/sys/v8.ts'

// The unit's word to Node is no business of what is started here.
delete process.env['NODE_COMPILE_CACHE']

/** Errors that persist until a person fixes a file. */
const OF_FILES: readonly ErrorCode[] = ['SETTINGS', 'SEED', 'FILE_UNREADABLE']
/** How often the files are polled, so that a fix takes effect at once. */
const POLL_MS = 200
/** Retry after this long anyway, in case the cause was another, such as a disk mounted late. */
const RETRY_MS = 60_000

guardExit()

let exitCode = 0
const abort = new AbortController()
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(signal, () => abort.abort())

const { values } = parseArgs({
  options: {
    settings: { type: 'string' },
    service: { type: 'boolean' },
    load: { type: 'boolean' },
  },
})
// For the package's postinst: Node has made of the program what it keeps.
if (values.load === true) process.exit(0)
const file = values.settings ?? SETTINGS_FILE
const before = marks()
try {
  exitCode = await agentCommand(values, process.argv[1] ?? '', {
    writeError: (text) => process.stderr.write(text),
    signal: abort.signal,
  })
} catch (error) {
  if (!(error instanceof ClusterError)) throw error
  const where = error.where === undefined ? '' : ` at ${formatWhere(error.where)}`
  process.stderr.write(`agent: cannot start: ${error.message}${where}; ${error.hint ?? ''}\n`)
  if (values.service === true && OF_FILES.includes(error.code)) await untilFixed()
  process.exit(abort.signal.aborted ? 0 : error.exitCode)
}
process.exit(exitCode)

/**
 * A service is started again each second. Where its settings or its seed are refused that helps
 * nobody and fills the journal, so it ends when one of them has changed, or is tried in a minute.
 */
async function untilFixed(): Promise<void> {
  const startMs = systemClock.now()
  while (!abort.signal.aborted && marks() === before) {
    if (systemClock.now() - startMs > RETRY_MS) return
    await pause(systemClock, POLL_MS)
  }
}

/** They differ once the settings or the seed were written, or given to another user. */
function marks(): string {
  const files = [file, runningSettings(file).seed]
  return JSON.stringify(files.map((path) => [fileStamp(path), fileMode(path)]))
}
