// Makes a recipe of a uv or pixi project, a venv or a conda environment. Their own tools export
// them (tasks/environments/controller/export), and recipe.ts reads the result.
import { dirname, join, resolve } from 'node:path'
import {
  type Account,
  accountOf,
  asAccount,
  ClusterError,
  escapeText,
  fileKind,
  fileStamp,
  installationFolder,
  ownUid,
  runProgram,
} from '../../../agent/src/cli/service-api.ts'
import { readVariables } from './environment-yml.ts'
import { type Reading, type RecipeOptions, throwMistakes } from './reading.ts'
import { type Recipe, recipeIn } from './recipe.ts'

const EXPORTER = ['tasks/lib/cluster_os/launch.py', 'tasks/environments/controller/export']
/** Without a lock uv may have to download and build source packages, to learn what they need. */
const TIMEOUT_MS = 3_600_000

export interface ExportRequest {
  /** Of the nodes that will build it; none stands for this machine's. */
  readonly platforms: readonly string[]
  /** The site's proxy and mirrors, for where the shell sets none. */
  readonly variables: Readonly<Record<string, string>>
  readonly extras: readonly string[]
  readonly groups: readonly string[]
  readonly environment: string
}

export interface ProjectOptions extends RecipeOptions {
  readonly request: ExportRequest
  readonly signal: AbortSignal
}

/** Exported in controller/export/job.py. */
interface Exported {
  readonly text: string
  readonly folder: string
  readonly variables: string
  readonly notes: readonly string[]
}

export async function readProject(source: string, options: ProjectOptions): Promise<Recipe> {
  const owner = otherOwner(source)
  if (owner !== undefined) options.note(`${source} is exported as its owner, ${owner.name}`)
  const exported = await runExporter(source, owner, options)
  for (const line of exported.notes) options.note(line)
  const read = (): Recipe => readExported(source, exported, options)
  // The project names the files to copy, so it must not reach those that only root can read.
  return owner === undefined ? read() : asAccount(owner, read)
}

/** For root: the user who can change the project. */
function otherOwner(source: string): Account | undefined {
  if (ownUid() !== 0) return undefined
  const folder = fileKind(source) === 'folder' ? source : dirname(source)
  const paths = [folder, source, join(folder, 'pyproject.toml'), join(folder, 'pixi.toml')]
  const uid = paths.map((path) => fileStamp(path)?.uid ?? 0).find((each) => each !== 0)
  if (uid === undefined) return undefined
  const account = accountOf(uid)
  if (account !== undefined) return account
  throw new ClusterError('ENVIRONMENT', `${source} cannot be exported as its owner, uid ${uid}`, {
    hint: 'an export runs its code: run this as the owner, or give the folder to root if you trust it',
  })
}

async function runExporter(
  source: string,
  owner: Account | undefined,
  { request, signal, note }: ProjectOptions,
): Promise<Exported> {
  // The PATH may lead to the venv that is exported. Other systems' own Python may be too old.
  const isDebian = fileKind('/etc/debian_version') !== undefined
  const python = isDebian ? '/usr/bin/python3' : 'python3'
  let [rest, result] = ['', '']
  const onStdout = (chunk: Buffer): void => {
    const lines = `${rest}${chunk.toString()}`.split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines) {
      if (line.startsWith('{')) result = line
      else note(line)
    }
  }
  const input = JSON.stringify({ ...request, path: resolve(source), owner })
  const argv = [python, '-IB', ...EXPORTER.map((each) => join(installationFolder(), each))] as const
  const { stderr } = await runProgram(argv, { input, onStdout, signal, timeoutMs: TIMEOUT_MS })
  signal.throwIfAborted()
  const answer: Exported | { error: string; hint: string } =
    result === ''
      ? {
          error: `its export failed: ${stderr.trim().split('\n').at(-1)}`,
          hint: 'try it on a node',
        }
      : JSON.parse(result)
  if (!('error' in answer)) return answer
  throw new ClusterError('ENVIRONMENT', escapeText(`${source}: ${answer.error}`), {
    hint: escapeText(answer.hint),
  })
}

function readExported(source: string, exported: Exported, options: RecipeOptions): Recipe {
  const file = join(exported.folder, 'exported.yml')
  const reading: Reading = { ...options, folders: [exported.folder], mistakes: [] }
  const recipe = recipeIn(exported.text, file, reading)
  const listed = exported.variables === '' ? {} : readVariables(exported.variables, file, reading)
  // The user has never seen the exported text, so its line numbers would mislead.
  const mistakes = reading.mistakes.map(({ message, hint = '' }) => {
    const advice = hint.replace('this line', 'that dependency')
    return new ClusterError('ENVIRONMENT', `${source}: ${message}`, { hint: advice })
  })
  throwMistakes({ ...reading, mistakes })
  const variables = Object.entries(listed).filter(([name, value]) => {
    if (value.includes('$')) options.note(`the variable ${name} is left out: it refers to others`)
    return !value.includes('$')
  })
  return { ...recipe, variables: Object.fromEntries(variables) }
}
