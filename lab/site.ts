// Where a lab lives: names, labels and folders. `make up` has one lab per checkout; every test has
// its own.
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { ROOT } from '../tooling/paths.ts'

export { ROOT }

/** Two checkouts on one machine must not touch each other's nodes, so the path is in the name. */
const projectOf = (checkout: string): string =>
  `cluster-os-${createHash('sha256').update(checkout).digest('hex').slice(0, 4)}`

export const PROJECT = projectOf(ROOT)

export const LABEL_PROJECT = 'cluster-os.project'
export const LABEL_RUN = 'cluster-os.run'
/** Digest of the options that a container was made with. */
export const LABEL_OPTIONS = 'cluster-os.options'

/** The run of `make up`: it stays when its process ends. */
export const RUN_UP = 'up'

/** The runs of tests under LAB=NAME stay too. */
const KEPT = 'kept-'

const RUNS = join(ROOT, '.cache/lab/runs')

export interface Lab {
  /** Prefix of container names and name of the docker network. */
  readonly name: string
  readonly run: string
  /** Keys, known hosts and inventory; absolute. */
  readonly folder: string
  readonly inventory: string
  readonly privateKey: string
  readonly knownHosts: string
}

export function makeLab(run: string, sequence = 0, checkout = ROOT): Lab {
  const suffix = run === RUN_UP ? '' : `-${run}-${sequence}`
  const folder = run === RUN_UP ? join(checkout, '.cache/lab') : join(RUNS, run, String(sequence))
  return {
    name: `${projectOf(checkout)}${suffix}`,
    run,
    folder,
    inventory: join(folder, 'inventory.yml'),
    privateKey: join(folder, 'id_ed25519'),
    knownHosts: join(folder, 'known_hosts'),
  }
}

export const isKept = (run: string): boolean => run.startsWith(KEPT)

/** The lab that LAB= names: `up`, the path of another checkout for its `up`, or a kept lab's name. */
export function labNamed(name: string): Lab {
  if (name === RUN_UP) return makeLab(RUN_UP)
  if (name.includes('/')) return makeLab(RUN_UP, 0, resolve(name))
  if (/^[a-z][a-z0-9]{0,19}$/.test(name)) return makeLab(`${KEPT}${name}`, 1)
  throw new ClusterError('USAGE', `LAB=${name} is not a valid name`, {
    hint: 'use up to 20 lowercase letters and digits, beginning with a letter',
  })
}

/** The 22nd field of /proc/PID/stat; with the pid it names one process for ever. */
function startTime(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    return stat
      .slice(stat.lastIndexOf(')') + 2)
      .split(' ')
      .at(19)
  } catch {
    return undefined
  }
}

/** A run id from which later runs can check whether this process is still alive. */
export function currentRun(): string {
  return `${process.pid}.${startTime(process.pid) ?? '0'}`
}

export function isLiveRun(run: string): boolean {
  if (run === RUN_UP || isKept(run)) return true
  const [pid, started] = run.split('.')
  return started !== undefined && startTime(Number(pid)) === started
}

/** Removes the folder of a test's lab. */
export function removeFolder(lab: Lab): void {
  rmSync(lab.folder, { recursive: true, force: true })
}

/** Removes the folders of the chosen runs of tests. */
export function removeRunFolders(isChosen: (run: string) => boolean): void {
  for (const run of existsSync(RUNS) ? readdirSync(RUNS) : []) {
    if (isChosen(run)) rmSync(join(RUNS, run), { recursive: true, force: true })
  }
}
