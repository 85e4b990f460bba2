// cluster-os report: packs status, versions, hardware and logs of all nodes into one archive for a
// bug report. A machine or a command that fails is noted, and the rest goes on.
import { join } from 'node:path'
import type { Status } from '../../cluster/agent/control/server.ts'
import { askOnce } from '../../cluster/client/control-client.ts'
import { putPrivate, refuseOverwrite } from '../../cluster/identity/files/operator-store.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine, escapeText } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { fileKind, readFile, withPrivateFolder } from '../../shared/sys/files.ts'
import { runProgram } from '../../shared/sys/process.ts'
import { withEach } from '../../shared/sys/semaphore.ts'
import { nowS, type OperatingFlags, placeOf } from '../common/operator-keys.ts'
import { logsCommand, runsCommand } from '../history/runs.ts'
import { askMembers } from '../node/members.ts'
import { versionText } from '../tools/version.ts'
import { type Access, listMachines, type Machine } from './machines.ts'
import { readPrivateValues } from './private-values.ts'
import { redactor } from './redaction.ts'
import { type Read, readSources } from './sources.ts'

export interface ReportFlags extends OperatingFlags {
  readonly out?: string
}

interface Collected {
  readonly machine: Machine
  readonly files: Map<string, string>
  readonly failures: string[]
  isComplete: boolean
}

const FORMAT = 1
const TOP = 'cluster-os-report'
const AT_ONCE = 8
const TAR_MS = 600_000

const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error)

/** Exit code 0 if the archive is written, even without some machines. */
export async function reportCommand(
  hosts: readonly string[],
  flags: ReportFlags,
  context: CommandContext,
): Promise<number> {
  const date = new Date(1000 * nowS()).toISOString().replace('.000', '')
  const out = placeOf(flags.out ?? `${TOP}-${date.replaceAll(/[-:]/g, '')}.tar.gz`)
  if ((fileKind(out) ?? 'file') !== 'file') {
    throw new ClusterError('USAGE', `${out} is not a file`, { hint: 'write -o report.tar.gz' })
  }
  refuseOverwrite([out], flags.force === true)
  const notes: string[] = []
  const members = await askMembers(flags, context).catch((error: unknown) => {
    notes.push(`the list of members is missing: ${messageOf(error)}`)
    return []
  })
  const values = new Set<string>()
  const all = await collect(await listMachines(members, hosts, flags, context), values, context)
  notes.push(...all.filter(({ isComplete }) => !isComplete).map(failureLine))
  for (const note of notes) context.writeError(`warning: ${escapeText(note)}\n`)
  if (all.every(({ files }) => files.size === 0)) {
    throw new ClusterError('UNREACHABLE', 'no machine could be read', {
      hint: 'name one: cluster-os report root@HOST; or run it on a node, as root',
    })
  }
  const files = filesOf(all)
  // Without a member's configuration, its values could not be removed from the runs.
  if (all.some(({ machine, isComplete }) => isComplete && machine.state === 'alive')) {
    files.set('runs.txt', await runsText(flags, context))
  }
  const count = `${all.filter(({ isComplete }) => isComplete).length} of ${all.length} machines`
  const by = `cluster-os ${versionText()}, Node ${process.version}, ${process.platform} ${process.arch}`
  files.set(
    'summary.txt',
    [`cluster-os report ${FORMAT}`, date, by, count, ...notes, ''].join('\n'),
  )
  context.signal.throwIfAborted()
  await writeArchive(out, files, redactor(values))
  context.write(
    `${escapeLine(out)} has ${count}.\nSecrets are removed, but host names, addresses and login ` +
      'names are not: read it before you publish it.\n',
  )
  return 0
}

/** Adds the values to redact to `values`. */
async function collect(
  machines: readonly Machine[],
  values: Set<string>,
  { signal, write }: CommandContext,
): Promise<Collected[]> {
  const all = machines.map(
    (machine): Collected => ({ machine, files: new Map(), failures: [], isComplete: false }),
  )
  const readAll = async (one: Collected, read: Read): Promise<void> => {
    const unlessAborted: Read = (script) => {
      signal.throwIfAborted()
      return read(script)
    }
    write(`reading ${escapeLine(one.machine.name)}\n`)
    // First, so that no log is taken from a machine whose secrets are unknown.
    const config = await readPrivateValues(unlessAborted, values)
    one.files.clear()
    await readSources(unlessAborted, one.files.set('config.txt', config))
    one.isComplete = true
  }
  const pass = (atOnce: number, ways: (machine: Machine) => readonly Access[]): Promise<void> => {
    const visit = async (one: Collected): Promise<void> => {
      for (const access of ways(one.machine)) {
        if (one.isComplete) return
        await access((read) => readAll(one, read)).catch((error: unknown) =>
          one.failures.push(messageOf(error)),
        )
      }
    }
    return withEach(all, atOnce, visit, () => signal.aborted)
  }
  // Separate passes, so that no progress line runs into a password prompt.
  await pass(1, ({ isInteractive, direct }) => (isInteractive ? direct : []))
  await pass(AT_ONCE, ({ isInteractive, direct }) => (isInteractive ? [] : direct))
  await pass(AT_ONCE, ({ byGate }) => (byGate ? [byGate] : []))
  signal.throwIfAborted()
  return all
}

function failureLine({ machine: { name, state }, files, failures }: Collected): string {
  const what = `${name}${state ? ` (${state})` : ''} is ${files.size > 0 ? 'incomplete' : 'missing'}`
  return `${what}: ${failures.join('; ') || 'no SSH login is known for it'}`
}

function filesOf(all: readonly Collected[]): Map<string, string> {
  const names = all.map(({ machine }) => machine.name.replaceAll(/^\.|[^\w.-]/g, '_'))
  const folders = names.map((name, at) => (names.indexOf(name) < at ? `${name}+${at}` : name))
  return new Map(
    all.flatMap(({ files }, at) =>
      [...files].map(([file, text]) => [`nodes/${folders[at]}/${file}`, text] as const),
    ),
  )
}

/** The latest runs, without their differences, which show the contents of files. */
async function runsText(flags: ReportFlags, context: CommandContext): Promise<string> {
  let text = ''
  const write = (more: string): void => void (text += more)
  const note = (error: unknown): void => write(`${messageOf(error)}\n`)
  const capturing = { ...context, write, writeError: write }
  context.write('reading the latest runs\n')
  await runsCommand(undefined, flags, capturing).catch(note)
  const status = await askOnce<Status>({ ask: 'status' }, flags, context).catch(() => undefined)
  for (const { role } of status?.services ?? []) {
    write(`\n$ cluster-os logs ${role}\n`)
    await logsCommand(role, flags, capturing).catch(note)
  }
  return text
}

function writeArchive(
  out: string,
  files: ReadonlyMap<string, string>,
  redact: (text: string) => string,
): Promise<void> {
  return withPrivateFolder(async (folder) => {
    for (const [name, text] of files) {
      putPrivate(join(folder, TOP, name), Buffer.from(escapeText(redact(text))))
    }
    const tar = ['tar', '--numeric-owner', '-czf', 'archive', TOP] as const
    const { code, stderr } = await runProgram(tar, { folder, timeoutMs: TAR_MS })
    if (code !== 0) {
      throw new ClusterError('FILE_UNREADABLE', `tar failed: ${stderr.trim()}`, {
        hint: 'free space in the temporary folder, or name another with TMPDIR',
      })
    }
    putPrivate(out, readFile(join(folder, 'archive')))
  }, 'disk')
}
