// cluster-os doctor: diagnoses this node's problems and suggests fixes, even if the agent is not
// running. Exits with 0 if nothing is wrong, and otherwise with 1.
import type { Diagnosis } from '../../cluster/agent/control/doctor.ts'
import { type AskFlags, agentSocket, askOnce } from '../../cluster/client/control-client.ts'
import { Store } from '../../cluster/identity/files/node-store.ts'
import { seedAt } from '../../cluster/node/join.ts'
import { readSettings, SETTINGS_FILE, socketOf } from '../../cluster/node/settings.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeJson, escapeLine } from '../../engine/output/escape.ts'
import { ClusterError, formatWhere } from '../../shared/errors.ts'
import { fileKind } from '../../shared/sys/files.ts'
import { networkNotes } from './doctor-network.ts'
import { askLanPorts } from './doctor-ports.ts'
import { fencedSenders, silentTunnels } from './doctor-tunnels.ts'

export interface DoctorFlags extends AskFlags {
  readonly settings?: string
  readonly json?: boolean
}

export async function diagnoses(
  flags: DoctorFlags,
  context: CommandContext,
): Promise<readonly Diagnosis[]> {
  return (await ofAgent(flags, context)) ?? withoutAgent(flags)
}

export async function doctorCommand(flags: DoctorFlags, context: CommandContext): Promise<number> {
  const lan = await askLanPorts(agentFlags(flags), context).catch(() => undefined)
  // Loaded here, because the login banner imports this file and does not need it.
  const { settingNotes } = await import('../role-settings/check.ts')
  const notes = await settingNotes(agentFlags(flags), context).catch(() => [])
  const found = [
    ...(await diagnoses(flags, context)),
    ...(lan?.found ?? []),
    ...notes,
    ...(await networkNotes()),
  ]
  const isWell = found.every(({ isNote }) => isNote === true)
  if (flags.json === true) {
    context.write(`${escapeJson(JSON.stringify(found, null, 2))}\n`)
  } else {
    if (isWell) context.write('no problems found\n')
    for (const { what, mend, isNote } of found) {
      const [before, after] = isNote === true ? ['note: ', ''] : ['', 'fix: ']
      context.write(`${before}${escapeLine(what)}\n  ${after}${escapeLine(mend)}\n`)
    }
    if (lan?.offered.length) context.write('this node offers to the LAN:\n')
    for (const port of lan?.offered ?? []) context.write(`  ${escapeLine(port)}\n`)
  }
  return isWell ? 0 : 1
}

/** The settings that are named say which agent is meant, whatever the environment says. */
function agentFlags({ socket, settings }: DoctorFlags): AskFlags {
  const path = socket ?? (settings === undefined ? undefined : socketOf(settings))
  return path === undefined ? {} : { socket: path }
}

async function ofAgent(
  given: DoctorFlags,
  context: CommandContext,
): Promise<readonly Diagnosis[] | undefined> {
  const [{ settings }, flags] = [given, agentFlags(given)]
  try {
    const told = await askOnce<{ found: readonly Diagnosis[] }>({ ask: 'doctor' }, flags, context)
    const silent = await silentTunnels(flags, context).catch(() => [])
    const fenced = await fencedSenders().catch(() => [])
    // Of an agent that was found by its socket alone it is not known where its settings are.
    const isUsual = settings === undefined && agentSocket(flags, context) === socketOf()
    const file = isUsual ? SETTINGS_FILE : settings
    return [...(file === undefined ? [] : faultsOf(file)), ...told.found, ...silent, ...fenced]
  } catch (error) {
    if (error instanceof ClusterError && error.code === 'AGENT') return undefined
    throw error
  }
}

/** Settings that a running agent has refused would keep the next one from starting. */
function faultsOf(settings: string): Diagnosis[] {
  try {
    readSettings(settings)
    return []
  } catch (error) {
    return [refusal(error)]
  }
}

function refusal(error: unknown): Diagnosis {
  if (!(error instanceof ClusterError)) throw error
  const place = error.where === undefined ? '' : `${formatWhere(error.where)}: `
  return { what: place + error.message, mend: error.hint ?? 'see docs/reference/errors.md' }
}

/** The agent does not answer: what would hold it up? */
function withoutAgent(flags: DoctorFlags): Diagnosis[] {
  try {
    const settings = readSettings(flags.settings ?? SETTINGS_FILE)
    const store = new Store(settings.identity)
    const isMember = store.membership() !== undefined
    if (!isMember && fileKind(settings.seed) === undefined) {
      return [
        {
          what: `this machine belongs to no cluster, and there is no seed at ${settings.seed}`,
          mend: 'put a seed there: cluster-os seed create -o seed.yml, run with an operator key',
        },
      ]
    }
    // For what they throw: the seed is damaged or another user's, or so is the node's own key.
    if (!isMember) seedAt(settings.seed)
    store.hasIdentity()
  } catch (error) {
    return [refusal(error)]
  }
  return [
    {
      what: 'the agent is not running, or does not answer on its socket',
      mend:
        'this is normal after cluster-os leave; to start it: ' +
        'systemctl restart cluster-os; for the cause, see journalctl -u cluster-os',
    },
  ]
}
