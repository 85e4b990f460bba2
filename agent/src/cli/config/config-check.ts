// Checks a configuration's effect on running roles before it is signed. A role whose bundle no
// member has would stop everywhere at once, and an omitted floor would apply on some members only.

import { isStoredOn } from '../../cluster/blobs/transfer.ts'
import { compareVersions } from '../../cluster/bundles/bundle.ts'
import type { AskFlags } from '../../cluster/client/control-client.ts'
import { peersOf } from '../../cluster/client/gate-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import {
  type Desired,
  type DesiredRole,
  MAX_ROLES,
  parseDesired,
  withServices,
} from '../../cluster/config/document.ts'
import type { Peers } from '../../cluster/gate/client.ts'
import type { NodeId } from '../../cluster/protocol/encoding/node-id.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { systemClock, withLimit } from '../../shared/sys/clock.ts'
import { askMembers } from '../node/members.ts'

/** How many other members are asked for a bundle. Each costs a connection. */
const MAX_ASKED = 16
const ASK_LIMIT_MS = 10_000

export async function refuseLosses(
  document: string,
  view: ConfigView,
  flags: AskFlags,
  context: CommandContext,
): Promise<void> {
  const wanted = parseDesired(document, 'the document')
  const roles = [...wanted.roles.values()]
  for (const role of roles) refuseLowerFloor(role, view)
  const active = parseDesired(view.documents.at(-1)?.text ?? '', 'the active configuration')
  refuseUserChanges(wanted, active)
  refuseDisplaced(wanted, active, view.services ?? [])
  const before = runBy(active)
  const isNew = ({ bundle, isOff }: DesiredRole): boolean =>
    bundle !== undefined && !isOff && !before.includes(bundle)
  if (!roles.some(isNew)) return
  const { self, folder } = view.gate
  const members = await askMembers(flags, context)
  const others = members.filter(({ isSelf, state }) => !isSelf && state === 'alive')
  const asked = others.slice(0, MAX_ASKED).map(({ id }) => id)
  const peers = peersOf(self, folder)
  try {
    for (const { name, bundle = '' } of roles.filter(isNew)) {
      const isKept = (await areKept(bundle, [self], peers)) || (await areKept(bundle, asked, peers))
      if (isKept) continue
      const message = `none of the members asked has the bundle of ${name}, ${bundle.slice(0, 12)}`
      throw new ClusterError('DESIRED', message, {
        hint: 'upload it first, or the role is blocked on all nodes: cluster-os bundle push FILE',
      })
    }
  } finally {
    peers.close()
  }
}

/** Files belong to a uid, so a user keeps it. */
function refuseUserChanges(wanted: Desired, active: Desired): void {
  for (const { name, uid } of wanted.users ?? []) {
    const kept = active.users?.find((user) => user.name === name)?.uid ?? uid
    if (kept === uid) continue
    throw new ClusterError('DESIRED', `the user ${name} has the uid ${kept}, not ${uid}`, {
      hint: `write "uid: ${kept}": the user's files belong to it`,
    })
  }
}

/** A default service that the document does not name gives way when too many roles are on. */
function refuseDisplaced(wanted: Desired, active: Desired, services: readonly string[]): void {
  const before = withServices(active, services).roles
  const after = withServices(wanted, services).roles
  const lost = services.filter((name) => before.get(name)?.isOff === false && !after.has(name))
  if (lost.length === 0) return
  const message = `at most ${MAX_ROLES} roles can be on, so this would switch off ${lost.join(', ')}`
  throw new ClusterError('DESIRED', message, {
    hint: 'merge roles of your own, or first run: cluster-os config set roles.NAME.state off',
  })
}

/** The bundles of the roles that are on in the active configuration. */
function runBy(active: Desired): (string | undefined)[] {
  return [...active.roles.values()].flatMap(({ bundle, isOff }) => (isOff ? [] : [bundle]))
}

const isLate = (): Error => new Error('late')

/** Whether one of them has it. */
async function areKept(digest: string, ids: readonly NodeId[], peers: Peers): Promise<boolean> {
  const answers = ids.map(async (id) => {
    if (!(await isStoredOn(peers, id, digest))) throw new Error('missing')
  })
  return withLimit(systemClock, Promise.any(answers), ASK_LIMIT_MS, isLate).then(
    () => true,
    () => false,
  )
}

/** Members that know of the higher one keep to it for good, and who joins would not. */
function refuseLowerFloor({ name, floor }: DesiredRole, { floors }: ConfigView): void {
  const before = floors[name]
  if (before === undefined || compareVersions(floor ?? '0.0.0', before) >= 0) return
  const now = floor === undefined ? 'none' : floor
  throw new ClusterError(
    'DESIRED',
    `the floor (minimum version) of ${name} is ${before}, and the document has ${now}`,
    {
      hint: `write "floor: ${before}"; to roll back, release the older files under a higher version: docs/extend/roles.md`,
    },
  )
}
