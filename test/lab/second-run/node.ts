// Puts the cases' starting states on a node, runs their tasks, and reads what is there.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { $ } from '../../../tooling/command.ts'
import { type Told, tasksOf } from '../../engine/modules/oracle/compare.ts'
import { clusterOs } from '../engine.ts'
import { nodesAt, type Started, type TestNode } from '../nodes.ts'
import { CASES_FOLDER, type Case } from './case.ts'
import { SOURCE_TREE } from './files.ts'

const ACCOUNT_FILES = 'passwd shadow group gshadow subuid subgid'

/** Lines of `WHAT<tab>VALUE`. A folder's time is left out, as a temporary file changes it. */
const SNAPSHOT = String.raw`set -e
find ${CASES_FOLDER} /home -printf '%p type\t%y %l\n%p mode\t%m\n%p owner\t%U:%G\n' \
  ! -type d -printf '%p time or inode\t%T@ %i\n'
find ${CASES_FOLDER} /home -type f -exec sha1sum {} + | awk '{ print $2 " content\t" $1 }'
cd /etc; awk -F: '{ for (i = 2; i <= NF; i++) print FILENAME " " $1 " field " i "\t" $i }' \
  ${ACCOUNT_FILES}`

/** Values by keys such as `/srv/cases/case3/it mode` and `shadow case7 field 2`. */
export type Snapshot = ReadonlyMap<string, string>

export interface Run {
  /** By the names of the tasks. */
  readonly results: ReadonlyMap<string, Told>
  readonly before: Snapshot
  readonly after: Snapshot
}

export class CaseNode {
  readonly #started: Started
  readonly #node: TestNode
  readonly #folder: string

  constructor(started: Started) {
    this.#started = started
    this.#node = nodesAt(started, 1)[0] as TestNode
    this.#folder = join(started.lab.folder, 'cases')
  }

  /** Removes all that earlier cases left, and makes the starting states. */
  async reset(cases: readonly Case[]): Promise<void> {
    mkdirSync(this.#folder, { recursive: true })
    await $({ cwd: this.#folder })`rm -rf source && sh -ec ${SOURCE_TREE}`
    const input = [
      `cd /etc; [ -e /root/accounts.tar ] || tar cf /root/accounts.tar ${ACCOUNT_FILES}`,
      `tar xf /root/accounts.tar; rm -rf ${CASES_FOLDER}/* /home/case*; umask 022`,
      // Or a snapshot would move the access times that `file` has set.
      `mkdir -p ${CASES_FOLDER}; cd /; mountpoint -q ${CASES_FOLDER} ||`,
      `  mount -o bind,noatime ${CASES_FOLDER} ${CASES_FOLDER}`,
      ...cases.flatMap(({ name, start }) => [
        `mkdir -p ${CASES_FOLDER}/${name}; cd ${CASES_FOLDER}/${name}`,
        ...start,
      ]),
    ].join('\n')
    await $({ input })`docker exec -i ${this.#node.container} sh -e`
  }

  ours(cases: readonly Case[], flags: readonly string[] = []): Promise<Run> {
    return this.#run(cases, (words) => clusterOs(['run', ...words, '--output', 'json', ...flags]))
  }

  ansible(cases: readonly Case[]): Promise<Run> {
    const settings = { ANSIBLE_STDOUT_CALLBACK: 'ansible.posix.json', ANSIBLE_PIPELINING: '1' }
    const options = { nothrow: true, cwd: this.#folder, env: { ...process.env, ...settings } }
    return this.#run(cases, (words) => $(options)`ansible-playbook ${words}`)
  }

  async #run(
    cases: readonly Case[],
    play: (words: string[]) => Promise<{ exitCode: number | null; stdout: string; stderr: string }>,
  ): Promise<Run> {
    const tasks = cases.map(({ name, module, args }) => ({ name, [module]: args }))
    const playbook = join(this.#folder, 'play.yml')
    const head = { hosts: 'all', gather_facts: false, ignore_errors: true }
    writeFileSync(playbook, JSON.stringify([{ ...head, tasks }], null, 1))
    const before = await this.#snapshot()
    const { exitCode, stdout, stderr } = await play([playbook, '-i', this.#started.lab.inventory])
    if (exitCode !== 0) throw new Error(`exit code ${exitCode}: ${stderr}${stdout.slice(-2000)}`)
    return { results: tasksOf(stdout), before, after: await this.#snapshot() }
  }

  async #snapshot(): Promise<Snapshot> {
    const lines = (await this.#node.read(SNAPSHOT)).split('\n')
    return new Map(lines.map((line) => line.split('\t') as [string, string]))
  }
}

/** The keys of a case whose values the run changed. All backups of a file have one name. */
export function changedBy({ before, after }: Run, name: string): string[] {
  const isOwn = new RegExp(`${name}(?!\\d)`)
  const keys = [...before.keys(), ...after.keys()]
    .filter((key) => isOwn.test(key) && before.get(key) !== after.get(key))
    .map((key) => key.replace(/\.\d+\.[\d-]+@[\d:]+~/, '.BACKUP'))
  return [...new Set(keys)]
}
