// Records what ansible-core does in the cases beside it. Run it as root, under test/oracle.ts.
// With `--new`, only the cases that have no answer yet are run.
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  ANSWERS,
  type Answer,
  changesOf,
  describe,
  prepare,
  type Result,
  readCases,
  valuesOf,
} from './cases.ts'

const isKept = process.argv.includes('--new') && existsSync(ANSWERS)
const answers = (isKept ? JSON.parse(readFileSync(ANSWERS, 'utf8')) : {}) as Record<string, Answer>
const all = readCases()
const cases = all.filter(({ name }) => answers[name] === undefined)
const { root, folders, tasks } = prepare(cases)

function run(): Result[] {
  const names = tasks.map((_, index) => `r${index}`)
  const dest = join(root, 'results.json')
  const save = { copy: { dest, content: `{{ [${names.join(', ')}] | to_json }}` } }
  const registered = tasks.map((task, index) => ({ ...task, register: names[index] }))
  const vars = { ansible_python_interpreter: '/usr/bin/python3', ansible_pipelining: true }
  const play = { hosts: 'all', gather_facts: false, vars, tasks: [...registered, save] }
  writeFileSync(join(root, 'play.yml'), JSON.stringify([play]))
  const words = ['-i', 'h,', '-c', 'local', 'play.yml']
  execFileSync('ansible-playbook', words, { cwd: root, stdio: ['ignore', 'inherit', 'inherit'] })
  return JSON.parse(readFileSync(dest, 'utf8')) as Result[]
}

function statusOf(result: Result | undefined): string {
  return ['failed', 'skipped', 'changed'].find((word) => result?.[word] === true) ?? 'ok'
}

try {
  const before = folders.map(describe)
  const first = run()
  const after = folders.map(describe)
  for (const [index, each] of cases.entries()) {
    answers[each.name] = {
      status: statusOf(first[index]),
      values: valuesOf(each, first[index] ?? {}, folders[index] ?? ''),
      changes: changesOf(before[index] ?? [], after[index] ?? []),
    }
  }
  const lines = all.map(({ name }) => `${JSON.stringify(name)}: ${JSON.stringify(answers[name])}`)
  writeFileSync(ANSWERS, `{\n${lines.join(',\n')}\n}\n`)
} finally {
  rmSync(root, { recursive: true })
}
