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
  OLD_MAX_ROLES,
  parseDesired,
  withServices,
} from '../../cluster/config/document.ts'
import { withEntries } from '../../cluster/config/edit.ts'
import { migrated } from '../../cluster/config/migration.ts'
import { STORED_KEY, withKeyOf } from '../../cluster/config/stored-key.ts'
import { gidOf } from '../../cluster/config/users.ts'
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
  refuseGidChanges(wanted, active)
  refuseDisplaced(wanted, view)
  if (wanted.operatorKey !== active.operatorKey) throw keyChange()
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

export const keyChange = (): ClusterError =>
  new ClusterError('DESIRED', `${STORED_KEY} must stay as it is in the active configuration`, {
    hint: 'cluster-os operator store replaces it, and operator withdraw removes it',
  })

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

const groupsOf = ({ users = [] }: Desired): Set<string> =>
  new Set(users.flatMap(({ groups }) => groups))

/** Files belong to a gid too, and the nodes keep a group as they have created it. */
function refuseGidChanges(wanted: Desired, active: Desired): void {
  const present = groupsOf(active)
  for (const name of [...groupsOf(wanted)].filter((each) => present.has(each))) {
    const [kept, gid] = [gidOf(name, active.gids), gidOf(name, wanted.gids)]
    if (kept === gid) continue
    throw new ClusterError('DESIRED', `the group ${name} has the gid ${kept}, not ${gid}`, {
      hint: 'its files belong to that gid; for another, make a group of another name',
    })
  }
}

/**
 * The default services that the document must name. Above OLD_MAX_ROLES roles an unnamed one is
 * off, and naming only that one would switch off the next.
 */
function servicesToName(wanted: Desired, { documents, services = [] }: ConfigView): string[] {
  const active = parseDesired(documents.at(-1)?.text ?? '', 'the active configuration')
  const before = withServices(active, services).roles
  const after = withServices(wanted, services).roles
  const unnamed = services.filter((name) => before.has(name) && !wanted.roles.has(name))
  return unnamed.every((name) => after.has(name)) ? [] : unnamed
}

/**
 * Adds an entry for each default service, if the document's own roles would switch one off, and
 * the settings without which stored data would be stranded. The nodes' operator key stays.
 */
export function withServicesNamed(document: string, view: ConfigView): string {
  const names = servicesToName(parseDesired(document, 'the document'), view)
  const named = withEntries(document, 'roles', new Map(names.map((name) => [name, '{}'])))
  const active = view.documents.at(-1)?.text ?? ''
  return withKeyOf(active, migrated(named, view.services ?? [], active))
}

/** Only a document that is already signed can fail this. */
function refuseDisplaced(wanted: Desired, view: ConfigView): void {
  const entries = servicesToName(wanted, view).map((name) => `${name}: {}`)
  if (entries.length === 0) return
  const message = `with more than ${OLD_MAX_ROLES} roles on, the document must name every service`
  throw new ClusterError('DESIRED', message, { hint: `add under roles: ${entries.join(', ')}` })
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
