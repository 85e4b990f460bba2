// Runs a playbook locally, in this process, for tests that need the whole engine but no node.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { runCli } from '../../../agent/src/cli/program.ts'
import type { CommandContext } from '../../../agent/src/engine/api/context.ts'
import { runLocalPlay } from '../../../agent/src/engine/api/local-play.ts'
import { makeReport } from '../../../agent/src/engine/api/reporter.ts'
import { makePaint } from '../../../agent/src/engine/output/color.ts'
import { formatError } from '../../../agent/src/engine/output/error.ts'
import { Secrets } from '../../../agent/src/engine/vault/redaction.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
import { type Row, rowsOf } from '../../lab/trial.ts'

export interface LocalTrial {
  readonly plays: readonly Readonly<Record<string, unknown>>[]
  /** Files beside the playbook, by their relative names. */
  readonly files?: Readonly<Record<string, string>>
  readonly hosts?: Readonly<Record<string, Readonly<Record<string, unknown>>>>
  readonly args?: readonly string[]
  /** The text of an ansible.cfg that the run reads. */
  readonly settings?: string
  readonly output?: 'text' | 'json' | 'jsonl' | 'junit'
  /** Runs the first play as a cluster member does: confined to the folder. */
  readonly isMember?: boolean
  /** Called with the folder of the playbook before the run. */
  readonly prepare?: (folder: string) => void
}

export interface LocalTried {
  readonly exitCode: number
  readonly stdout: string
  readonly stderr: string
  readonly rows: readonly Row[]
}

/** Hosts are called `h` unless the trial says otherwise; `{{ folder }}` is the playbook's. */
export async function runLocal(trial: LocalTrial): Promise<LocalTried> {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-play-'))
  try {
    for (const [name, text] of Object.entries(trial.files ?? {})) {
      mkdirSync(dirname(join(folder, name)), { recursive: true })
      writeFileSync(join(folder, name), text)
    }
    trial.prepare?.(folder)
    return await runIn(folder, trial)
  } finally {
    rmSync(folder, { recursive: true })
  }
}

async function runIn(folder: string, trial: LocalTrial): Promise<LocalTried> {
  const plays = trial.plays.map((play) => ({ hosts: 'all', gather_facts: false, ...play }))
  writeFileSync(join(folder, 'play.yml'), JSON.stringify(plays, undefined, 2))
  const vars = { ansible_connection: 'local', folder }
  const hosts = { all: { vars, hosts: trial.hosts ?? { h: {} } } }
  writeFileSync(join(folder, 'hosts.yml'), JSON.stringify(hosts, undefined, 2))
  const output = trial.output ?? 'json'
  const words = ['run', join(folder, 'play.yml'), '-i', join(folder, 'hosts.yml')]
  const args = (trial.args ?? []).map((word) => word.replace('FOLDER', folder))
  const settings = trial.settings === undefined ? undefined : join(folder, 'ansible.cfg')
  if (settings !== undefined) writeFileSync(settings, trial.settings ?? '')
  const said =
    trial.isMember === true
      ? await inProcess((context) => runAsMember(folder, output, context))
      : await command([...words, '--output', output, ...args], settings)
  const isReport = output === 'json' && said.stdout.startsWith('{')
  return { ...said, rows: isReport ? rowsOf(said.stdout, said.stderr) : [] }
}

function runAsMember(folder: string, output: string, context: CommandContext): Promise<number> {
  const at = { file: 'members', line: 1, column: 1 }
  return runLocalPlay(
    {
      playbook: join(folder, 'play.yml'),
      play: 0,
      host: 'h',
      readInventory: async (draft) => draft.addHost('h', 'ungrouped', undefined, at),
      extraVars: [JSON.stringify({ folder })],
      isCheck: false,
      stateFolder: join(folder, 'state'),
      lock: { waitSeconds: 60, folder: join(folder, 'lock') },
      onEvent: makeReport(output, 0, context).report,
    },
    context,
  )
}

/** `cluster-os inventory` on an inventory of its own. */
export async function inventory(content: unknown, ...views: string[]): Promise<Said> {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-inventory-'))
  try {
    const file = join(folder, 'hosts.yml')
    writeFileSync(file, JSON.stringify(content, undefined, 2))
    return await command(['inventory', '-i', file, ...views])
  } finally {
    rmSync(folder, { recursive: true })
  }
}

export type Said = Omit<LocalTried, 'rows'>

/** The command line in this process; an error is printed as bin/cli.ts would. */
export function command(words: readonly string[], settings?: string): Promise<Said> {
  return inProcess((context) => runCli([...words], context), settings)
}

async function inProcess(
  start: (context: CommandContext) => Promise<number>,
  settings?: string,
): Promise<Said> {
  const said = { stdout: '', stderr: '' }
  const paint = makePaint(false, true, false)
  const secrets = new Secrets()
  const run = start({
    write: (text) => {
      said.stdout += secrets.hide(text)
    },
    writeError: (text) => {
      said.stderr += secrets.hide(text)
    },
    isTerminal: false,
    isInputTerminal: false,
    secrets,
    columns: 79,
    paint,
    signal: new AbortController().signal,
    environment: (name) => (name === 'ANSIBLE_CONFIG' ? settings : undefined),
    askSecret: () => Promise.reject(new Error('nobody to ask')),
    ask: undefined,
  })
  const exitCode = await run.catch((error: unknown) => {
    said.stderr += secrets.hide(formatError(error, paint))
    return error instanceof ClusterError ? error.exitCode : 70
  })
  return { exitCode, ...said }
}
