// cluster-os pause, unpause: suspends a role's rounds for a time. The pause is part of the desired
// state, so an operator signs it and every coordinator honours it.

import { parseDesired, withServices } from '../../cluster/config/document.ts'
import { withPause } from '../../cluster/config/pause.ts'
import { utcText } from '../../cluster/identity/dates.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { parseDuration } from '../../shared/text/duration.ts'
import { nowS } from '../common/operator-keys.ts'
import { activeConfig, applyDocument, type ConfigFlags } from './config-apply.ts'

export interface PauseFlags extends ConfigFlags {
  readonly for?: string
}

export async function pauseCommand(
  role: string | undefined,
  flags: PauseFlags,
  context: CommandContext,
): Promise<number> {
  const seconds = parseDuration(flags.for ?? '')
  if (role === undefined || seconds === undefined) {
    const isMissing = role === undefined || flags.for === undefined
    const message = isMissing ? 'pause needs a role and a time' : `${flags.for} is not a duration`
    throw new ClusterError('USAGE', message, {
      hint: 'cluster-os pause mesh --for 2h; other durations: 90s, 15m, 7d, 52w',
    })
  }
  const untilS = nowS() + seconds
  const until = new Date(untilS * 1000).toISOString().replace('.000Z', 'Z')
  await change(role, until, flags, context)
  context.write(
    `${role} is paused until ${utcText(untilS)}; to end it sooner: cluster-os unpause ${role}\n`,
  )
  return 0
}

export async function unpauseCommand(
  role: string | undefined,
  flags: ConfigFlags,
  context: CommandContext,
): Promise<number> {
  if (role === undefined) {
    throw new ClusterError('USAGE', 'unpause needs a role', { hint: 'see: cluster-os roles' })
  }
  await change(role, undefined, flags, context)
  return 0
}

async function change(
  role: string,
  until: string | undefined,
  flags: ConfigFlags,
  context: CommandContext,
): Promise<void> {
  const view = await activeConfig(flags, context)
  const text = view.documents.at(-1)?.text ?? ''
  const said = withServices(parseDesired(text, 'the configuration'), view.services ?? []).roles.get(
    role,
  )
  if (said === undefined) {
    throw new ClusterError('USAGE', `the configuration has no role ${role}`, {
      hint: 'see: cluster-os config show',
    })
  }
  if (until === undefined && said.pausedUntilMs === undefined) {
    return context.write(`${role} is not paused\n`)
  }
  await applyDocument({ document: withPause(text, role, until), name: role }, view, flags, context)
}
