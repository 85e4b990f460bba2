// What one process costs, by measure.py.
import { join } from 'node:path'
import { ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import type { Cost } from './report.ts'

export async function measure(
  argv: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<Cost> {
  const script = join(ROOT, 'test/bench/measure.py')
  const { stdout } = await $({
    env: { ...process.env, ...env },
  })`/usr/bin/python3 ${script} ${argv}`
  return JSON.parse(stdout) as Cost
}
