// The method `live`: one run ends with a stick that has the first user and the end time.
import { join } from 'node:path'
import { LIVE } from '../../cluster/services/first-choices.ts'
import { checkedUntil, refuseLive, refusePermanent } from '../image/live.ts'
import type { Dialog } from './dialog.ts'
import { askFirstUse, loginsOf } from './first-use.ts'
import { askKeep, keepAdvice, keepSteps, NOTHING } from './keep.ts'
import { KEYS_CREATED, type Target } from './keys.ts'
import type { Step } from './steps.ts'
import { askStick, STICK_WRITTEN, stickSteps } from './stick.ts'

/** A flag that changes what the stick holds has it written again. */
const ON_STICK = ['image', 'out', 'network', 'wifiSsid', 'until', 'user', 'timezone'] as const

/** A cluster that exists keeps its kind. */
export function checkMethod(method: string, { clusterId, services }: Target): string {
  if (method !== 'live') refuseLive(services)
  else if (clusterId !== undefined) refusePermanent(services)
  return method
}

export const askUntil = (dialog: Dialog): Promise<string> =>
  dialog.answer('until', {
    text: 'Time at which all PCs restart, such as 18:00, or none',
    proposal: 'none',
    check: checkedUntil,
  })

export async function byLiveStick(
  target: Target,
  folder: string,
  dialog: Dialog,
): Promise<{ steps: Step[]; host?: string }> {
  const { flags, state } = dialog
  const hasStick = state.done.includes(STICK_WRITTEN) || state.answers.node !== undefined
  const isWritten = hasStick && !ON_STICK.some((name) => flags[name])
  if (isWritten || flags.node !== undefined) return keepSteps(target, dialog)
  delete state.answers.node
  await askStick(target, dialog)
  // Each stick starts the cluster from nothing.
  await askFirstUse({ ...target, clusterId: undefined }, [], dialog)
  const until = await askUntil(dialog)
  await askKeep(dialog)
  state.done.length = state.done[0] === KEYS_CREATED ? 1 : 0
  const { user = 'none', timezone = 'keep' } = state.answers
  const config = join(folder, 'cluster.yml')
  const { logins, ...password } = user === 'none' ? { logins: [] } : loginsOf(user, dialog)
  const terms = [
    '--until',
    until,
    ...(user === 'none' ? [] : ['--user', user, ...logins]),
    ...(timezone === 'keep' ? [] : ['--timezone', timezone]),
    ...target.words,
  ]
  const prepare: Step = {
    title: 'sign the first configuration',
    argv: ['cluster-os', LIVE.role, 'prepare', '--out', config, ...terms],
    advice: /^Next: .*\n/m,
    ...password,
  }
  return { steps: [prepare, ...stickSteps(target, folder, dialog, ['--live', '--config', config])] }
}

/** Returns false while the work is not kept yet. `host`: the PC through which that was set up. */
export function finishLive({ words }: Target, host: string | undefined, dialog: Dialog): boolean {
  const { user = 'none', keep = NOTHING } = dialog.state.answers
  const logIn = `Open the address that a screen shows${user === 'none' ? '' : `, and log in as ${user}`}.`
  const later = ['cluster-os backup setup TARGET --via root@ADDRESS', ...words].join(' ')
  const isFinished = host !== undefined || keep === NOTHING
  if (isFinished) dialog.state.remove()
  if (host !== undefined) {
    dialog.say('', `The work is backed up every 20 minutes, and before the end. ${logIn}`)
    return true
  }
  dialog.say(
    '',
    'The live stick is written. Next:',
    '  1. Start each PC from it, the one with most memory first. Pull it when the screen says so.',
    `  2. ${isFinished ? logIn : keepAdvice(keep)}`,
    isFinished
      ? `Nothing is kept when the PCs restart. To change that: ${later}`
      : 'Until then, nothing is kept. If setup has ended, run it again: cluster-os setup',
  )
  return isFinished
}
