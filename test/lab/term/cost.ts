// The time and the peak memory of work in a lab. Memory is sampled from this machine's /proc.
import { readdirSync, readFileSync } from 'node:fs'
import { $ } from '../../../tooling/command.ts'
import type { TestNode } from '../nodes.ts'

const SAMPLE_MS = 100

export interface Cost {
  readonly seconds: number
  readonly mib: number
  /** Before the work. */
  readonly idleMib: number
}

function readProc(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8')
  } catch {
    return ''
  }
}

const listPids = (): string[] => readdirSync('/proc').filter((name) => /^\d+$/.test(name))

/** `work` gives its seconds. The memory is that of the largest process whose command matches. */
export async function costOf(
  nodes: readonly TestNode[],
  command: RegExp,
  work: () => Promise<number>,
): Promise<Cost> {
  const ids = (await $`docker inspect -f {{.Id}} ${nodes.map((node) => node.container)}`).lines()
  const matches = (pid: string): boolean =>
    command.test(readProc(pid, 'cmdline').replaceAll('\0', ' ')) &&
    ids.some((id) => readProc(pid, 'cgroup').includes(id))
  const others = new Set(listPids().filter((pid) => !matches(pid)))
  let kib = 0
  const sample = (): void => {
    for (const pid of listPids().filter((each) => !others.has(each) && matches(each)))
      kib = Math.max(kib, Number(/^VmRSS:\s*(\d+)/m.exec(readProc(pid, 'status'))?.[1] ?? 0))
  }
  sample()
  const idleMib = kib / 1024
  const timer = setInterval(sample, SAMPLE_MS)
  try {
    return { seconds: await work(), mib: kib / 1024, idleMib }
  } finally {
    clearInterval(timer)
  }
}
