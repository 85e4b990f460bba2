// Without a terminal, `make up` writes its output to a log and prints only the end.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'

/** 24, less the line that names the log and three of a first `make setup`. */
const MAX_LINES = 20

/** Runs Node with `args`. After a success, `lines` start at the last command shown on a node. */
export async function runLogged(
  args: readonly string[],
  log: string,
): Promise<{ exitCode: number; lines: string[] }> {
  mkdirSync(dirname(log), { recursive: true })
  const file = openSync(log, 'w')
  const env = { ...process.env, LAB_VERBOSE: '1' }
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', file, file] })
  closeSync(file)
  const stop = (): void => void child.kill()
  process.on('SIGTERM', stop).on('SIGINT', stop)
  const [code] = (await once(child, 'exit')) as [number | null]
  process.off('SIGTERM', stop).off('SIGINT', stop)
  const lines = readFileSync(log, 'utf8').split('\n').filter(Boolean)
  const start = code === 0 ? lines.findLastIndex((line) => /^node\d+# /.test(line)) : 0
  return { exitCode: code ?? 1, lines: lines.slice(Math.max(0, start, lines.length - MAX_LINES)) }
}
