// Our loader refuses a whole playbook for one task. To test the rest, that task is replaced by one
// that fails with the loader's message when it is reached.
import { readFileSync, writeFileSync } from 'node:fs'

const REFUSAL = /^error: (.*)\n {2}at (.+):(\d+):\d+$/m
const TASK_START = /^( *)- name: "\[/
const REPLACED = 'refused at load: '

const indentOf = (line: string): number =>
  line === '' ? Number.POSITIVE_INFINITY : line.search(/\S/)

/** Replaces the task that the error names. False if it names none that can be replaced. */
export function replaceRefused(stderr: string, localPath: (path: string) => string): boolean {
  const [, message, path, number] = REFUSAL.exec(stderr) ?? []
  if (path === undefined) return false
  const file = localPath(path)
  const lines = readFileSync(file, 'utf8').split('\n')
  const start = lines.slice(0, Number(number)).findLastIndex((line) => TASK_START.test(line))
  const first = lines[start]
  if (first === undefined) return false
  const depth = indentOf(first)
  const next = lines.findIndex((line, at) => at > start && indentOf(line) <= depth)
  const end = next === -1 ? lines.length : next
  if (Number(number) > end) return false
  const body = lines.slice(start + 1, end).join('\n')
  const margin = ' '.repeat(depth + 2)
  // A second refusal of one task is of its condition.
  const kept = body.includes(REPLACED) ? /^ *(ignore_errors):/ : /^ *(ignore_errors|register|when):/
  const entries = body.split(new RegExp(`\n(?=${margin}\\w)`)).filter((entry) => kept.test(entry))
  const failing = `${margin}fail: {msg: !unsafe ${JSON.stringify(`${REPLACED}${message}`)}}`
  const replaced = [failing, ...entries].join('\n')
  if (replaced === body) return false
  writeFileSync(file, lines.toSpliced(start + 1, end - start - 1, replaced).join('\n'))
  return true
}
