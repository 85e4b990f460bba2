// `env` and `data` for an ordinary user on a node. The agent's socket is root's, so the command asks
// tasks/environments/controller/handler.py, which knows the caller by the socket's credentials.

import {
  askUnix,
  ClusterError,
  type CommandContext,
  currentContact,
  escapeLine,
  escapeText,
  fileKind,
  ownUid,
  readPacked,
  waitLimitMs,
} from '../../../agent/src/cli/service-api.ts'
import { type Kind, shownName, useLine } from './kinds.ts'
import type { EnvFlags } from './operate.ts'
import { checkSharing } from './sharing.ts'
import { accessLine, listEnvironments, showEnvironment, usageLine } from './show.ts'
import { entriesByName, type Fields, fieldsOf, fromStick, textOf } from './state.ts'
import { accessOf, entriesOf, ownerOf, ownIn, type View } from './view.ts'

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
  readonly record?: unknown
  readonly view?: {
    /** Empty for an account that is not a user of the cluster. */
    readonly user: string
    readonly limit: { readonly count: number; readonly gib: number }
    readonly environments: unknown
    readonly own: unknown
    readonly nodes: readonly { readonly name: string; readonly values: Fields }[]
    readonly reports: Fields
    /** The operator's proxy and mirrors, as a user's build gets them. */
    readonly variables?: Readonly<Record<string, string>>
  }
}

/** Unless the command names an agent or works through another machine, as operators do. */
export async function isOrdinaryUser(flags: EnvFlags, context: CommandContext): Promise<boolean> {
  const socket = flags.socket ?? context.environment('CLUSTER_OS_SOCKET')
  if (ownUid() === 0 || socket !== undefined || fileKind(SOCKET) === undefined) return false
  return (await currentContact()) === undefined
}

async function ask(request: object, context: CommandContext, recipe?: object): Promise<Answer> {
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

export async function siteVariables(context: CommandContext): Promise<Record<string, string>> {
  return (await ask({ ask: 'view' }, context)).view?.variables ?? {}
}

export interface OwnCommand {
  readonly kind: Kind
  readonly act: string
  readonly name: string
  readonly file: string
  readonly readRecipe: () => object | Promise<object>
}

export async function ownEnvCommand(
  { kind, act, name, file, readRecipe }: OwnCommand,
  flags: EnvFlags,
  context: CommandContext,
): Promise<number> {
  if (act === 'list' || act === 'show') return look(kind, act, name, flags, context)
  if (act === 'add' && fileKind(file) === 'file' && (await readPacked(file)) !== undefined) {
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
  const recipe = act === 'add' ? await readRecipe() : undefined
  const answer = await ask(request, context, recipe).finally(() => {
    if (!context.signal.aborted) return
    context.writeError(`the change may already be stored; see: cluster-os ${kind.command} list\n`)
  })
  const { done = name, versions: [version] = [] } = answer
  if (version === undefined) context.write(`${shownName(done)} is removed\n`)
  else {
    const access = escapeLine(accessLine(done, accessOf(answer.record)))
    context.write(`${shownName(done)}/${version} is in use\n${useLine(done)}\n${access}\n`)
  }
  return 0
}

/** For the owner, and for root on a node. */
export async function shareCommand(
  { kind, act, name }: Pick<OwnCommand, 'kind' | 'act' | 'name'>,
  group: string | undefined,
  flags: EnvFlags,
  context: CommandContext,
): Promise<number> {
  checkSharing(kind.command, act, group, flags)
  if (fileKind(SOCKET) === undefined || (await currentContact()) !== undefined) {
    throw new ClusterError('USAGE', `${kind.command} ${act} works on a node`, {
      hint: 'run it there, as the owner or as root',
    })
  }
  const limitMs = waitLimitMs(flags)
  const timeout = Number.isFinite(limitMs) ? limitMs / 1000 : undefined
  const request = { ask: act, name, group, public: flags.public, timeout_s: timeout }
  const { done = name, record } = await ask(request, context)
  context.write(`${escapeLine(accessLine(done, accessOf(record)))}\n`)
  return 0
}

async function look(
  kind: Kind,
  act: 'list' | 'show',
  name: string,
  flags: EnvFlags,
  context: CommandContext,
): Promise<number> {
  const { view: answer } = await ask({ ask: 'view' }, context)
  if (answer === undefined) return 1
  const nodes = answer.nodes.map((node) => ({
    ...node,
    report: fieldsOf(answer.reports[textOf(node.values['report']) ?? '']),
  }))
  const view: View = {
    configured: new Map([...fromStick(nodes), ...entriesByName(answer.environments)]),
    own: ownIn(answer.own),
    nodes,
  }
  if (act === 'show') {
    const own = `${answer.user}/${name}`
    showEnvironment(view, entriesOf(view, own) === undefined ? name : own, flags, context)
    return 0
  }
  const own = new Map([...view.own].filter(([each]) => ownerOf(each) === answer.user))
  const configured = new Map([...view.configured].filter(([each]) => !each.startsWith('role.')))
  listEnvironments({ ...view, configured }, kind, flags.json === true, context)
  if (flags.json !== true && answer.user !== '') context.write(`${usageLine(own, answer.limit)}\n`)
  return 0
}
