// The lab: systemd nodes in containers on this machine, for people (`make up`, `make down`,
// `make shell`, `make logs`) and, by the same node description, for tests. It is not part of the
// product: nothing in agent/ knows of it.
//
//   node lab/lab.ts up [NODES] [BASE] [BY] [SERVICES] | down | shell [NODE] | logs [NODE]

import { spawnSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { ProcessOutput } from 'zx/core'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { say } from '../tooling/say.ts'
import { type Container, listContainers, removeRuns, removeStale } from './containers.ts'
import { daemonAnswers } from './daemon.ts'
import { DEFAULT_BASE } from './image.ts'
import { runLogged } from './screenful.ts'
import { servicesOf } from './services.ts'
import { type Lab, labNamed, makeLab, ROOT, RUN_UP } from './site.ts'
import { up } from './up.ts'

const LOG_LINES = 100

async function main(args: readonly string[]): Promise<number> {
  const [verb, first, second, by = 'agent', services = 'all'] = args
  if (verb === 'up') {
    if (by !== 'hand' && by !== 'agent') {
      throw new ClusterError('USAGE', `BY=${by} is not known`, { hint: 'BY=agent or BY=hand' })
    }
    const count = first === undefined || first === '' ? undefined : Number(first)
    const names = servicesOf(by === 'hand' ? 'none' : services)
    const isVerbose = process.stdout.isTTY || process.env['LAB_VERBOSE'] === '1'
    return isVerbose ? up(count, second ?? DEFAULT_BASE, by, names) : upBriefly(args)
  }
  if (verb === 'down') return down()
  if (verb === 'shell') return shell(first ?? '1')
  if (verb === 'logs') return logs(first)
  throw new ClusterError('USAGE', `the lab knows no verb ${verb ?? '(none)'}`, {
    hint: 'up [NODES] [BASE] [BY] [SERVICES], down, shell [NODE], logs [NODE]',
  })
}

async function upBriefly(args: readonly string[]): Promise<number> {
  const log = join(makeLab(RUN_UP).folder, 'up.log')
  say(`this can take minutes; the progress is in ${relative(ROOT, log)}`)
  const { exitCode, lines } = await runLogged([import.meta.filename, ...args], log)
  const output = exitCode === 0 ? process.stdout : process.stderr
  output.write(`${lines.join('\n')}\n`)
  return exitCode
}

/** The lab of `make up`, or the one that a test has kept under LAB=NAME. */
function chosenLab(): Lab {
  const name = process.env['LAB'] || RUN_UP
  if (!name.includes('/')) return labNamed(name)
  throw new ClusterError('USAGE', `LAB=${name} is another checkout`, { hint: 'run make there' })
}

async function down(): Promise<number> {
  const lab = chosenLab()
  if (!(await daemonAnswers())) {
    throw new ClusterError('LAB', 'no docker daemon answers', { hint: 'then no node runs either' })
  }
  await removeStale()
  const mine = await removeRuns((run) => run === lab.run)
  rmSync(`${lab.folder}/nodes`, { recursive: true, force: true })
  rmSync(lab.inventory, { force: true })
  rmSync(lab.knownHosts, { force: true })
  say(`${mine.length} nodes removed`)
  return 0
}

async function shell(node: string): Promise<number> {
  const [found] = await nodesNamed(node)
  const container = found?.name ?? ''
  // A shell exits with the code of its last command, which make would report as an error.
  const words = ['exec', '-it', container, 'sh', '-c', 'bash -l; true']
  return spawnSync('docker', words, { stdio: 'inherit' }).status ?? 1
}

async function logs(node: string | undefined): Promise<number> {
  for (const { name } of await nodesNamed(node)) {
    console.log(`== ${name}`)
    const journal = ['journalctl', '--no-pager', '-n', String(LOG_LINES)]
    spawnSync('docker', ['exec', name, ...journal], { stdio: 'inherit' })
  }
  return 0
}

/** All where none is named. */
async function nodesNamed(node: string | undefined): Promise<readonly Container[]> {
  const { run } = chosenLab()
  const mine = (await listContainers()).filter((container) => container.run === run)
  const wanted = mine.filter(({ name }) => node === undefined || name.endsWith(`-node${node}`))
  if (wanted.length === 0) throw new ClusterError('LAB', 'no such node runs', { hint: 'make up' })
  return wanted.toSorted((a, b) => (a.name < b.name ? -1 : 1))
}

function commandError(output: ProcessOutput): ClusterError {
  const said = output.stderr.trim() || `exit code ${output.exitCode}`
  return new ClusterError('LAB', `a command of the lab failed: ${said}`, { cause: output })
}

try {
  process.exitCode = await main(process.argv.slice(2))
} catch (error) {
  const known = error instanceof ProcessOutput ? commandError(error) : error
  if (!(known instanceof ClusterError)) throw known
  console.error(`lab: ${known.message}`)
  if (known.hint !== undefined) console.error(`hint: ${known.hint}`)
  process.exitCode = known.exitCode
}
