// cluster-os wake: has the neighbours of sleeping nodes wake them.
import { askOnce } from '../../cluster/client/control-client.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import { MAX_WAKE_S } from '../../cluster/sleep/sleep.ts'
import { sleepOf } from '../../cluster/sleep/sleepers.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { memberName } from '../node/health.ts'
import { askMembers, memberNamed } from '../node/members.ts'
import { type WaitFlags, waitLimitMs } from '../node/services.ts'

const POLL_MS = 1000

const canWake = (member: MemberView): boolean =>
  !isPresent(member) && sleepOf(member).sinceS !== undefined

/** Without names, all that sleep. Exit code 4 if one is not ready in time. */
export async function wakeCommand(
  names: readonly string[],
  flags: WaitFlags,
  context: CommandContext,
): Promise<number> {
  const limitMs = waitLimitMs({ wait: true, timeout: flags.timeout ?? '10m' })
  if (limitMs < 1000 || limitMs > MAX_WAKE_S * 1000) {
    throw new ClusterError('USAGE', '--timeout must be from 1s to 1h', {
      hint: 'the default is 10m',
    })
  }
  const nodes =
    names.length === 0
      ? (await askMembers(flags, context)).filter(({ state }) => state === 'asleep')
      : []
  for (const name of names) nodes.push(await memberNamed(name, flags, context))
  if (nodes.length === 0) context.write('no node is asleep\n')
  const down = nodes.filter((each) => !canWake(each) && !isPresent(each))
  for (const node of down) {
    context.writeError(
      `${escapeLine(memberName(node))} is not asleep, but ${node.state}: switch it on\n`,
    )
  }
  const asked = nodes.filter((each) => !down.includes(each))
  const areUp = await wake(asked, limitMs, flags, context)
  return areUp && down.length === 0 ? 0 : 4
}

/** Whether all have caught up in time. With `wait: false` it only asks. */
export async function wake(
  nodes: readonly MemberView[],
  limitMs: number,
  flags: WaitFlags,
  context: CommandContext,
): Promise<boolean> {
  const asleep = nodes.filter(canWake).map(({ id }) => id)
  if (asleep.length > 0) {
    await askOnce({ ask: 'wake', nodes: asleep, limitS: limitMs / 1000 }, flags, context)
  }
  const untilMs = systemClock.now() + limitMs
  const shown = new Map<string, string>()
  for (; nodes.length > 0; await pause(systemClock, POLL_MS)) {
    context.signal.throwIfAborted()
    const members = await askMembers(flags, context)
    const isLate = systemClock.now() > untilMs
    for (const node of nodes) {
      const state = stateOf(members.find(({ id }) => id === node.id) ?? node, isLate)
      if (shown.get(node.id) !== state) context.write(`${escapeLine(memberName(node))}: ${state}\n`)
      shown.set(node.id, state)
    }
    if (flags.wait === false || [...shown.values()].every((state) => state === 'up')) break
    if (isLate) return false
  }
  return true
}

function stateOf(member: MemberView, isLate: boolean): string {
  if (!isPresent(member)) return isLate ? 'did not wake' : 'waking'
  return member.details === undefined || sleepOf(member).isWaking ? 'catching up' : 'up'
}
