// cluster-os env for an ordinary user on a node. The agent's socket is root's, so the command asks
// tasks/environments/cluster_env/handler.py, which knows the caller by the socket's credentials.
import { currentContact } from '../../cluster/client/contact.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine, escapeText } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { askUnix } from '../../shared/net/unix.ts'
import { ownUid } from '../../shared/sys/durable-write.ts'
import { fileKind } from '../../shared/sys/files.ts'
import { waitLimitMs } from '../node/services.ts'
import type { EnvFlags } from './env.ts'
import { readPacked } from './packed.ts'
import type { Recipe } from './recipe.ts'
import { listEnvironments, showEnvironment, usageLine, useLine } from './show.ts'
import { entriesByName, type Fields, fieldsOf, textOf } from './state.ts'
import { entriesOf, ownerOf, ownIn, type View } from './view.ts'

const SOCKET = '/run/cluster-os-environments/user.sock'
const FORMAT = 1
/** A build takes these from the user's shell. */
const OWN_VARIABLES = [
  ...['http', 'https', 'all', 'no'].flatMap((kind) => [
    `${kind}_proxy`,
    `${kind.toUpperCase()}_PROXY`,
  ]),
  'CONDA_CHANNEL_ALIAS',
  'PIP_INDEX_URL',
  'PIP_EXTRA_INDEX_URL',
  'PIP_CERT',
  'SSL_CERT_FILE',
]

interface Answer {
  readonly progress?: string
  readonly error?: string
  readonly hint?: string
  readonly is_build?: boolean
  readonly done?: string
  readonly versions?: readonly string[]
  readonly view?: {
    /** Empty for an account that is not a user of the cluster. */
    readonly user: string
    readonly limit: { readonly count: number; readonly gib: number }
    readonly environments: unknown
    readonly own: unknown
    readonly nodes: readonly { readonly name: string; readonly values: Fields }[]
    readonly reports: Fields
  }
}

/** Unless the command names an agent or works through another machine, as operators do. */
export async function isOrdinaryUser(flags: EnvFlags, context: CommandContext): Promise<boolean> {
  const socket = flags.socket ?? context.environment('CLUSTER_OS_SOCKET')
  if (ownUid() === 0 || socket !== undefined || fileKind(SOCKET) === undefined) return false
  return (await currentContact()) === undefined
}

async function ask(request: object, context: CommandContext, recipe?: Recipe): Promise<Answer> {
  const lines = [{ format: FORMAT, ...request }, ...(recipe === undefined ? [] : [recipe])]
  const text = lines.map((line) => JSON.stringify(line)).join('\n')
  let cause: unknown
  try {
    for await (const line of askUnix(SOCKET, text, { signal: context.signal })) {
      const answer = JSON.parse(line) as Answer
      const { progress, error, hint = '' } = answer
      if (error !== undefined) {
        const code = answer.is_build === true ? 'ENVIRONMENT' : 'USAGE'
        throw new ClusterError(code, escapeText(error), { hint })
      }
      if (progress === undefined) return answer
      if (progress !== '') context.writeError(`${escapeLine(progress)}\n`)
    }
  } catch (error) {
    if (error instanceof ClusterError) throw error
    cause = error
  }
  context.signal.throwIfAborted()
  throw new ClusterError('AGENT', 'the service for environments on this node did not answer', {
    hint: "try again; the operator finds its log with: journalctl -u 'cluster-os-environments*'",
    cause,
  })
}

export interface OwnCommand {
  readonly act: string
  readonly name: string
  readonly file: string
  readonly readRecipe: () => Recipe
}

export async function ownEnvCommand(
  { act, name, file, readRecipe }: OwnCommand,
  flags: EnvFlags,
  context: CommandContext,
): Promise<number> {
  if (act === 'list' || act === 'show') return look(act, name, flags, context)
  if (act === 'add' && (await readPacked(file)) !== undefined) {
    throw new ClusterError('USAGE', 'only the operator can add a packed file', {
      hint: 'give the file that it was built from',
    })
  }
  const limitMs = waitLimitMs(flags)
  const request = {
    ask: act,
    name,
    rebuild: flags.rebuild,
    timeout_s: Number.isFinite(limitMs) ? limitMs / 1000 : undefined,
    variables: Object.fromEntries(OWN_VARIABLES.map((each) => [each, context.environment(each)])),
  }
  const answer = await ask(request, context, act === 'add' ? readRecipe() : undefined)
  const { done = name, versions: [version] = [] } = answer
  if (version === undefined) context.write(`${done} is removed\n`)
  else context.write(`${done}/${version} is in use\n${useLine(done)}\n`)
  return 0
}

async function look(
  act: 'list' | 'show',
  name: string,
  flags: EnvFlags,
  context: CommandContext,
): Promise<number> {
  const { view: said } = await ask({ ask: 'view' }, context)
  if (said === undefined) return 1
  const view: View = {
    configured: entriesByName(said.environments),
    own: ownIn(said.own),
    nodes: said.nodes.map((node) => ({
      ...node,
      report: fieldsOf(said.reports[textOf(node.values['report']) ?? '']),
    })),
  }
  if (act === 'show') {
    const own = `${said.user}/${name}`
    showEnvironment(view, entriesOf(view, own) === undefined ? name : own, flags, context)
    return 0
  }
  const own = new Map([...view.own].filter(([each]) => ownerOf(each) === said.user))
  const configured = new Map([...view.configured].filter(([each]) => !each.startsWith('role.')))
  listEnvironments({ ...view, configured, own }, flags.json === true, context)
  if (flags.json !== true && said.user !== '') context.write(`${usageLine(own, said.limit)}\n`)
  return 0
}
