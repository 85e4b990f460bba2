// Short forms for tests that run a few tasks on this machine.
import assert from 'node:assert/strict'
import { rowOf } from '../../lab/trial.ts'
import { type LocalTrial, type LocalTried, runLocal } from './local.ts'

type Task = Readonly<Record<string, unknown>>

export function runTasks(
  tasks: readonly Task[],
  more: Partial<LocalTrial> = {},
): Promise<LocalTried> {
  return runLocal({ plays: [{ tasks }], ...more })
}

/** Runs the tasks, which must succeed, and then a script in the playbook's folder. */
export async function afterTasks(
  tasks: readonly Task[],
  script: string,
  more: Partial<LocalTrial> = {},
): Promise<{ stdout: unknown; statuses: string[] }> {
  const show = { name: 'show', shell: { cmd: script, chdir: '{{ folder }}' } }
  const tried = await runTasks([...tasks, show], more)
  assert.equal(tried.exitCode, 0, tried.stdout + tried.stderr)
  const statuses = tried.rows.slice(0, -1).map(({ status }) => status)
  return { stdout: rowOf(tried, 'h', 'show').result['stdout'], statuses }
}

/** A task whose rendered text `spoken` returns. */
export function say(text: string): Task {
  return { debug: { msg: `=${text}` } }
}

export function spoken({ rows }: LocalTried): string[] {
  return rows.flatMap(({ msg }) => (msg.startsWith('=') ? [msg.slice(1)] : []))
}
