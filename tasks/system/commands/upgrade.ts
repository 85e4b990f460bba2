// cluster-os upgrade --system: asks for an update in the configuration, and follows it. The nodes'
// controllers do the work, so it goes on without this command.
import { resolve } from 'node:path'
import {
  activeConfig,
  addFile,
  applyDocument,
  askMembers,
  ClusterError,
  type CommandContext,
  type ConfigFlags,
  type ConfigView,
  escapeLine,
  fileKind,
  isPresent,
  memberName,
  parseDesired,
  parseValues,
  pause,
  runProgram,
  systemClock,
  waitLimitMs,
  withServices,
  withValue,
} from '../../../agent/src/cli/service-api.ts'

interface Flags extends ConfigFlags {
  readonly cancel?: boolean
}

/** As controller/schedule.py reads it. */
interface Request {
  readonly at: number
  readonly force?: boolean
  readonly bundle?: string
  readonly cancel?: boolean
}

interface NodeUpdate {
  readonly name: string
  readonly isUp: boolean
  readonly at: number
  readonly phase: string
  readonly note: string
  readonly status: string
}

const ROLE = 'system'
const VARIABLE = 'system_update'
const PATH = ['roles', ROLE, 'vars', VARIABLE]
const BUSY = ['draining', 'installing', 'rebooting', 'starting']
const POLL_MS = 2000
const LIST_MS = 30 * 60_000

export async function command(
  files: readonly string[],
  flags: Flags,
  context: CommandContext,
): Promise<number> {
  const limitMs = waitLimitMs({ ...flags, wait: true })
  await checkBundle(files)
  const view = await activeConfig(flags, context)
  const text = view.documents.at(-1)?.text ?? ''
  const last = lastRequest(text, view)
  const nodes = await askNodes(flags, context)
  const apply = (request: Request): Promise<number> => {
    const document = withValue(text, PATH, JSON.stringify(request))
    const change = { document, name: 'upgrade --system', hidesDifference: true }
    const { timeout: _, ...signing } = flags
    return applyDocument(change, view, { ...signing, wait: false }, context)
  }
  if (flags.check === true) {
    for (const { name, isUp, status } of nodes) {
      const state = isUp ? status || 'no update is known to be waiting' : 'down'
      context.write(`${escapeLine(`${name}: ${state}`)}\n`)
    }
    return 0
  }
  const now = Math.floor(systemClock.wall() / 1000)
  const at = Math.max(now, (last?.at ?? 0) + 1, ...nodes.map((node) => node.at + 1))
  if (flags.cancel === true) {
    context.write('a node that is installing finishes; the others are left as they are\n')
    return apply({ at, cancel: true })
  }
  const [file] = files
  const request: Request = {
    at,
    ...(flags.force === true && { force: true }),
    ...(file !== undefined && { bundle: await addFile(file, flags, context) }),
  }
  if (last !== undefined && isFollowed(last, request, nodes)) {
    return follow(last.at, limitMs, flags, context)
  }
  const code = await apply(request)
  return code === 0 ? follow(at, limitMs, flags, context) : code
}

/** Whether the last request is still at work, and the new one asks for nothing else. */
function isFollowed(last: Request, asked: Request, nodes: readonly NodeUpdate[]): boolean {
  const isSame = last.force === asked.force && last.bundle === (asked.bundle ?? last.bundle)
  const hasBegun = nodes.some(({ at, isUp }) => isUp && at === last.at)
  return isSame && hasBegun && outcomeOf(nodes, last.at) === undefined
}

async function checkBundle([file, ...more]: readonly string[]): Promise<void> {
  if (file === undefined) return
  const listed =
    more.length === 0 && fileKind(file) === 'file'
      ? await runProgram(['tar', '-tf', resolve(file)], { timeoutMs: LIST_MS })
      : undefined
  if (listed?.code === 0 && /\.deb$/m.test(listed.stdout)) return
  throw new ClusterError('USAGE', 'upgrade --system takes one tar archive of .deb files, or none', {
    hint: 'make it with: tar -cf updates.tar *.deb',
  })
}

function lastRequest(text: string, { services = [] }: ConfigView): Request | undefined {
  const { roles } = withServices(parseDesired(text, 'the configuration'), services)
  if (roles.get('live')?.isOff === false) {
    throw new ClusterError('DESIRED', 'a live cluster runs from memory, and takes no updates', {
      hint: 'write the stick again from a newer image',
    })
  }
  const role = roles.get(ROLE)
  if (role?.isOff === false && role.bundle === undefined) {
    return role.vars[VARIABLE] as Request | undefined
  }
  throw new ClusterError('DESIRED', `the built-in role ${ROLE} installs updates, and is not on`, {
    hint: `cluster-os config enable ${ROLE}`,
  })
}

async function askNodes(flags: Flags, context: CommandContext): Promise<NodeUpdate[]> {
  const members = (await askMembers(flags, context)).filter(
    (each) =>
      (isPresent(each) || each.state === 'dead' || each.state === 'asleep') &&
      each.details?.cluster?.roles?.[ROLE] !== undefined,
  )
  return members.map((member) => {
    const report = member.details?.cluster?.roles?.[ROLE]
    const values = parseValues(report?.values) ?? {}
    const text = (key: string): string => (typeof values[key] === 'string' ? values[key] : '')
    const at = Number.isSafeInteger(values['at']) ? Number(values['at']) : 0
    const [phase, note, status] = [text('phase'), text('note'), report?.status ?? '']
    return { name: memberName(member), isUp: isPresent(member), at, phase, note, status }
  })
}

/** The exit code: 2 after a failure, 4 where a node was down. Undefined while it goes on. */
function outcomeOf(nodes: readonly NodeUpdate[], run: number): number | undefined {
  const isIn = (phases: readonly string[]) => (node: NodeUpdate) =>
    node.at >= run && phases.includes(node.phase)
  if (nodes.some(isIn(['failed', 'idle']))) return 2
  const left = nodes.filter((node) => !isIn(['done'])(node))
  if (nodes.length === 0 || left.some((node) => node.isUp || isIn(BUSY)(node))) return undefined
  return left.length > 0 ? 4 : 0
}

const ENDINGS: Readonly<Record<number, string>> = {
  0: 'every node is up to date, and ready',
  2: 'stopped; fix the cause, and run this again',
  4: 'the nodes that are down update themselves if they return within a week',
}

async function follow(
  run: number,
  limitMs: number,
  flags: Flags,
  context: CommandContext,
): Promise<number> {
  context.write('the nodes update one at a time, also if this command ends\n')
  const untilMs = systemClock.now() + limitMs
  const shown = new Map<string, string>()
  // A node that has just booted has no report yet, and still counts.
  const known = new Map<string, NodeUpdate>()
  for (; !context.signal.aborted; await pause(systemClock, POLL_MS)) {
    // The member that is asked reboots too.
    const asked = await askNodes(flags, context).catch(() => [])
    for (const node of asked) {
      const before = known.get(node.name)
      known.set(node.name, node.phase === '' && before ? { ...before, isUp: node.isUp } : node)
    }
    for (const { name, at, phase, note } of known.values()) {
      const line = phase === 'failed' ? `failed: ${note}` : note
      if (at < run || shown.get(name) === line) continue
      shown.set(name, line)
      context.write(`${escapeLine(`${name}: ${line}`)}\n`)
    }
    const code = outcomeOf([...known.values()], run)
    if (code === undefined && systemClock.now() < untilMs) continue
    context.write(`${ENDINGS[code ?? -1] ?? 'it goes on; see: cluster-os status'}\n`)
    return code ?? 4
  }
  return Number(context.signal.reason) || 130
}
