// Checks for commands that take an action, such as `vault edit`.
import { ClusterError } from '../../shared/errors.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'

/** The action that was typed; throws USAGE if the command has no such action. */
export function actionOf<T extends string>(
  command: string,
  action: string | undefined,
  actions: readonly T[],
): T {
  const found = actions.find((each) => each === action)
  if (found !== undefined) return found
  const close = action === undefined ? undefined : nearest(action, actions)
  throw new ClusterError(
    'USAGE',
    `${command} ${action === undefined ? 'needs an action' : `has no action ${action}`}`,
    {
      hint: close === undefined ? `one of ${actions.join(', ')}` : `did you mean ${close}?`,
    },
  )
}

/** Throws for a flag that this action does not take. `rows` gives the actions of each such flag. */
export function refuseStray(
  command: string,
  rows: Readonly<Record<string, readonly string[]>>,
  flags: object,
): void {
  const action = command.split(' ').at(-1) ?? ''
  for (const [name, value] of Object.entries(flags)) {
    const actions = Object.hasOwn(rows, name) ? rows[name] : undefined
    // cac gives true for a --no- flag that was not typed.
    if (actions === undefined || value === undefined || actions.includes(action)) continue
    if (['coordinate', 'science', 'wifi'].includes(name) && value === true) continue
    const flag = name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
    throw new ClusterError('USAGE', `${command} has no --${flag}`, {
      hint: `it is for ${actions.join(', ')}`,
    })
  }
}
