// The entry point: standard streams, signals and the exit code. The only place that exits.

import { packagedExecutor } from '../cli/common/installed-program.ts'
import { runCli } from '../cli/program.ts'
import { type CommandContext, paintFor } from '../engine/api/context.ts'
import { formatError } from '../engine/output/error.ts'
import { Secrets } from '../engine/vault/redaction.ts'
import { ClusterError } from '../shared/errors.ts'
import { systemClock } from '../shared/sys/clock.ts'
import { environment, stateFolder } from '../shared/sys/env.ts'
import { askSecret, lineAsker, terminalAsker } from '../shared/sys/terminal.ts'
import { guardExit } from '../shared/sys/v8.ts'

const COLUMNS_DEFAULT = 79

/** Nobody presses Ctrl-C twice on purpose within this. */
const SAME_SIGNAL_MS = 500

/** 128 + the number of the signal. */
const SIGNALS = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const

/** As of a program that SIGPIPE has ended, which node itself passes over. */
const SIGPIPE_CODE = 141

// The launcher's word to Node is no business of what is started here.
delete process.env['NODE_COMPILE_CACHE']

guardExit()

let signalCode: number | undefined
let signalledAtMs = 0
const abort = new AbortController()

const signalCounts = { direct: 0, launcher: 0 }

/**
 * The second time means now. A terminal signals the whole group, so one Ctrl-C comes by both ways,
 * however late. npx passes it on as well: twice within a moment is once.
 */
function onSignal(signal: string, code: number, way: keyof typeof signalCounts): void {
  const now = systemClock.now()
  const isRepeated = ++signalCounts[way] > 1 && now - signalledAtMs > SAME_SIGNAL_MS
  if (signalCode !== undefined && isRepeated) process.exit(code)
  if (signalCode !== undefined) return
  signalledAtMs = now
  signalCode = code
  process.stderr.write(`\n${signal}: stopping; repeat to force\n`)
  abort.abort(code)
}

for (const [signal, code] of Object.entries(SIGNALS)) {
  process.on(signal, () => onSignal(signal, code, 'direct'))
  process.on('message', (sent) => {
    if (sent === signal) onSignal(signal, code, 'launcher')
  })
}

// A launcher that was killed takes the run with it, as if they were one process: what nobody can
// stop any more must not go on. Its channel alone keeps nothing alive.
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'))
process.channel?.unref()

/**
 * A reader that has gone (a pipe into head) ends the run as a signal does: nobody sees any more
 * what it does.
 */
function endUnread(error: NodeJS.ErrnoException): void {
  if (signalCode !== undefined) return
  signalCode = error.code === 'EPIPE' ? SIGPIPE_CODE : 1
  if (signalCode === 1) process.stderr.write(`error: cannot write the output: ${error.message}\n`)
  abort.abort(signalCode)
}
process.stdout.on('error', endUnread)
process.stderr.on('error', endUnread)

const isTerminal = process.stdout.isTTY
const secrets = new Secrets()
const context: CommandContext = {
  write: (text) => process.stdout.write(secrets.hide(text)),
  writeError: (text) => process.stderr.write(secrets.hide(text)),
  secrets,
  isTerminal,
  isInputTerminal: process.stdin.isTTY,
  columns: Math.min(process.stdout.columns || COLUMNS_DEFAULT, 120),
  errorTerminal:
    process.stderr.isTTY && environment('TERM') !== 'dumb' ? process.stderr : undefined,
  paint: paintFor(isTerminal, environment),
  signal: abort.signal,
  environment,
  stateFolder: stateFolder(),
  askSecret: (question) => askSecret(question, abort.signal),
  ask: terminalAsker(abort.signal),
  askLine: lineAsker(),
  executor: packagedExecutor(process.argv[1] ?? ''),
}

let exitCode: number
try {
  exitCode = await runCli(process.argv.slice(2), context)
} catch (error) {
  const shown = formatError(error, paintFor(process.stderr.isTTY, environment))
  // throwIfAborted throws the signal's code.
  if (!abort.signal.aborted || error !== signalCode) process.stderr.write(secrets.hide(shown))
  exitCode = error instanceof ClusterError ? error.exitCode : 70
}
await new Promise<void>((resolve) => {
  process.stdout.write('', (error) => {
    if (error) endUnread(error)
    resolve()
  })
})
if (exitCode === SIGPIPE_CODE) {
  process.stderr.write('the output was closed: the tasks on the hosts were stopped\n')
}
process.exit(signalCode ?? exitCode)
