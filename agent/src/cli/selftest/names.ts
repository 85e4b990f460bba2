// Programs bind to and announce the address of their node's name, so it must be the mesh's alone.
import { ASKED_AT_ONCE, askEach } from '../../cluster/client/ask-each.ts'
import { addressesOf } from '../../cluster/gate/name-lookup.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import { readTextIfThere } from '../../shared/sys/files.ts'
import { withEach } from '../../shared/sys/semaphore.ts'
import { counted, failed, type Outcome, ok, type Subject, skipped } from './check.ts'

/** Each name is looked up here, and on its own node. */
export async function names({ members, flags, context }: Subject): Promise<Outcome> {
  if (!readTextIfThere('/etc/hosts')?.includes('# BEGIN cluster-os')) {
    return skipped('/etc/hosts lists the nodes only while a service is on')
  }
  const up = members.filter(isPresent)
  const others = up.filter(({ isSelf }) => !isSelf)
  const own = await askEach(others, flags, context, (peers, { id, name = '' }) =>
    peers.ask(id, { kind: 'name-lookup', name }).then(({ head }) => head['addresses']),
  )
  const [wrong, silent]: [string[], string[]] = [[], []]
  const check = async ({ id, name = '', overlayIpv4, isSelf }: MemberView): Promise<void> => {
    const compare = (where: string, found: unknown): void => {
      if (String(found) === overlayIpv4) return
      wrong.push(`${name} is ${String(found) || 'unknown'} ${where}, not ${overlayIpv4}`)
    }
    compare('here', await addressesOf(name))
    if (own.has(id)) compare('on itself', own.get(id))
    // A broken link fails its own check.
    else if (!isSelf) silent.push(name)
  }
  await withEach(up, ASKED_AT_ONCE, check, () => false)
  if (wrong.length > 0) return failed(`${wrong.toSorted().join('; ')}; see /etc/hosts`)
  const rest = silent.length === 0 ? '' : `; no answer from ${silent.toSorted().join(', ')}`
  return ok(`${counted(up.length, 'name')} resolved to the mesh alone${rest}`)
}
