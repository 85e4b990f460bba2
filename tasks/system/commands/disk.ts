// cluster-os disk: runs the node's part, controller/disks.py, in the operator's shell on each node.

import {
  askMembers,
  ClusterError,
  type CommandContext,
  escapeJson,
  escapeLine,
  isPresent,
  type MemberView,
  memberName,
  memberNamed,
  type OperatingFlags,
  operatorFolder,
  operatorHand,
  requireUp,
  SHARED_FOLDER,
  sizeText,
  table,
  withEach,
  withMemberShell,
} from '../../../agent/src/cli/service-api.ts'

interface Flags extends OperatingFlags {
  readonly for?: string
  readonly erase?: string
  readonly json?: boolean
}

/** As controller/devices.py prints it, with the node's name. */
interface Disk {
  readonly node: string
  readonly device: string
  readonly bytes: number
  readonly model: string
  readonly serial: string
  readonly state: string
  readonly folder: string
}

const PROGRAM = `${SHARED_FOLDER}/tasks/system/run`
const LIST_MS = 300_000
/** Each takes an SSH session on the contact, where sshd allows ten. */
const PARALLEL = 4

const escaped = (text: string): string => text.split('\n').map(escapeLine).join('\n')

export async function command(
  [action, name, device]: readonly string[],
  flags: Flags,
  context: CommandContext,
): Promise<number> {
  if (action === 'add' ? device === undefined || flags.for === undefined : device !== undefined) {
    const isAdd = action === 'add'
    throw new ClusterError(
      'USAGE',
      `disk ${action} takes ${isAdd ? 'a node, a device and --for' : 'at most one node'}`,
      {
        hint: 'for example: cluster-os disk add node2 /dev/sdb --for shared',
      },
    )
  }
  const named = name === undefined ? undefined : await memberNamed(name, flags, context)
  if (named !== undefined) requireUp(named)
  if (named !== undefined && device !== undefined) return add(named, device, flags, context)
  return list(
    named ? [named] : (await askMembers(flags, context)).filter(isPresent),
    flags,
    context,
  )
}

async function secretOf(flags: Flags, context: CommandContext): Promise<Uint8Array> {
  const folder = operatorFolder(flags, context)
  return (await operatorHand(folder, folder.cluster(), flags, context)).secret
}

async function list(
  nodes: readonly MemberView[],
  flags: Flags,
  context: CommandContext,
): Promise<number> {
  const secret = await secretOf(flags, context)
  const disks: Disk[] = []
  let code = 0
  const ask = async (member: MemberView): Promise<void> => {
    const node = memberName(member)
    try {
      const text = await withMemberShell(member, { secret, flags }, context, (shell) =>
        shell.read(`${PROGRAM} disks`, LIST_MS),
      )
      disks.push(...(JSON.parse(text) as Disk[]).map((disk) => ({ ...disk, node })))
    } catch (error) {
      context.writeError(`${escapeLine(`${node} is left out: ${(error as Error).message}`)}\n`)
      code = 4
    }
  }
  await withEach(nodes, PARALLEL, ask, () => context.signal.aborted)
  disks.sort((a, b) => a.node.localeCompare(b.node))
  const rows = disks.map(({ node, device, bytes, state, folder, serial, model }) =>
    [node, device, bytes > 0 ? sizeText(bytes) : '', state, folder, serial, model].map(String),
  )
  const head = ['NODE', 'DEVICE', 'SIZE', 'STATE', 'FOLDER', 'SERIAL', 'MODEL']
  const text =
    flags.json === true ? escapeJson(JSON.stringify(disks, null, 2)) : table([head, ...rows])
  context.write(`${text}\n`)
  return code
}

async function add(
  node: MemberView,
  device: string,
  flags: Flags,
  context: CommandContext,
): Promise<number> {
  if (node.details?.cluster?.roles?.['system'] === undefined) {
    throw new ClusterError('DESIRED', 'the role system adds disks, and is not on for that node', {
      hint: 'cluster-os config enable system',
    })
  }
  const words = [
    `--device=${device}`,
    `--use=${flags.for}`,
    `--erase=${flags.erase ?? ''}`,
    ...(flags.force === true ? ['--force'] : []),
    ...(flags.check === true ? ['--check'] : []),
  ]
  const to = {
    signal: context.signal,
    write: (text: string) => context.write(escaped(text)),
    writeError: (text: string) => context.writeError(escaped(text)),
  }
  const secret = await secretOf(flags, context)
  const code = await withMemberShell(node, { secret, flags }, context, (shell) =>
    shell.show([PROGRAM, 'add-disk', ...words], to),
  )
  if (code !== undefined) return code
  context.signal.throwIfAborted()
  throw new ClusterError('UNREACHABLE', 'the connection to the node was lost', {
    hint: 'no file is lost; see how far it came: cluster-os disk list',
  })
}
