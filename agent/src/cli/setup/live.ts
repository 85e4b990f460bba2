// The method `live`: one run ends with a stick that has the first user and the end time.
import { join } from 'node:path'
import { LIVE } from '../../cluster/services/first-choices.ts'
import { checkedUntil, refuseLive, refusePermanent } from '../image/live.ts'
import type { Dialog } from './dialog.ts'
import { askFirstUse, loginsOf } from './first-use.ts'
import { KEYS_CREATED, type Target } from './keys.ts'
import type { Step } from './steps.ts'
import { askStick, stickSteps } from './stick.ts'

/** A cluster that exists keeps its kind. */
export function checkMethod(method: string, { clusterId, services }: Target): string {
  if (method !== 'live') refuseLive(services)
  else if (clusterId !== undefined) refusePermanent(services)
  return method
}

export async function byLiveStick(
  target: Target,
  folder: string,
  dialog: Dialog,
): Promise<{ steps: Step[]; host?: string }> {
  const { state } = dialog
  await askStick(target, dialog)
  // Each stick starts the cluster from nothing.
  await askFirstUse({ ...target, clusterId: undefined }, [], dialog)
  const until = await dialog.answer('until', {
    text: 'Time at which all PCs restart, such as 18:00, or none',
    proposal: 'none',
    check: checkedUntil,
  })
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

export function finishLive({ words }: Target, dialog: Dialog): void {
  const { user = 'none' } = dialog.state.answers
  const via = ['--via root@ADDRESS', ...words].join(' ')
  dialog.state.remove()
  dialog.say(
    '',
    'The live stick is written. Next:',
    '  1. Start each PC from it, the one with most memory first. Pull it when the screen says so.',
    `  2. Open the address that a screen shows${user === 'none' ? '' : `, and log in as ${user}`}.`,
    `  3. To keep the work after the PCs restart: cluster-os backup setup TARGET ${via}`,
  )
}
