// cluster-os user purge: lists the homes of removed users on all nodes, asks, and deletes them.
import { join } from 'node:path'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { parseDesired, withServices } from '../../cluster/config/document.ts'
import { type RemovedUsers, withRemoved } from '../../cluster/config/removed-users.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import { providerOf } from '../../cluster/services/providers.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError, ERROR_CODES } from '../../shared/errors.ts'
import { fileKind } from '../../shared/sys/files.ts'
import { operatorFolder, operatorHand } from '../common/operator-keys.ts'
import { table } from '../common/table.ts'
import { activeConfig, applyDocument } from '../config/config-apply.ts'
import { Uids } from '../config/uids.ts'
import { memberName } from '../node/health.ts'
import { askMembers } from '../node/members.ts'
import { withMemberShell } from '../remote/member-shell.ts'
import type { RootShell } from '../remote/root-shell.ts'
import { type UserFlags, usersOf } from './entries.ts'
import {
  archiveHome,
  deleteHome,
  findOldHomes,
  mebibytesOf,
  type OldHome,
  WORK_LIMIT_MS,
} from './old-homes.ts'

const SHARED_HOMES = '/shared/home'

interface Found extends OldHome {
  readonly member: MemberView
  /** The node's name, or `all` for a shared home. */
  readonly place: string
  readonly mebibytes: number
}

interface Wanted {
  readonly names: readonly string[]
  readonly removed: RemovedUsers
  readonly users: readonly { readonly uid: number }[]
}

type Visit = (member: MemberView, use: (shell: RootShell) => Promise<void>) => Promise<void>

/** No names means all removed users. Returns 4 if a node is down. */
export async function purgeUsers(
  names: readonly string[],
  view: ConfigView,
  flags: UserFlags,
  context: CommandContext,
): Promise<number> {
  const { archive } = flags
  if (archive !== undefined && fileKind(archive) !== 'folder') {
    throw new ClusterError('USAGE', `there is no folder ${archive}`, { hint: 'create it first' })
  }
  const folder = operatorFolder(flags, context)
  const { secret } = await operatorHand(folder, folder.cluster(), flags, context)
  const visit: Visit = (member, use) => withMemberShell(member, { secret, flags }, context, use)
  const members = await askMembers(flags, context)
  const { removed } = new Uids(view, flags, context)
  const found = await survey(members.filter(isPresent), visit, {
    names,
    removed,
    users: usersOf(view),
  })
  const homes = found.filter(({ isInUse }) => !isInUse)
  const down = members.filter(({ state }) => state === 'dead')
  if (names.length === 0 || found.length + down.length > 0) show(found, down, context)
  const unknown = names.find((name) => !homes.some((home) => home.name === name))
  if (unknown !== undefined) {
    throw new ClusterError('USAGE', `found no home of a removed user ${unknown}`, {
      hint: 'nothing was deleted; list them all: cluster-os user purge --check',
    })
  }
  const exitCode = down.length > 0 ? ERROR_CODES.UNREACHABLE : 0
  if (homes.length === 0 || flags.check === true) return exitCode
  if (flags.force !== true) await confirm(archive, context)
  if ((await activeConfig(flags, context)).version !== view.version) {
    throw new ClusterError('DESIRED', 'the configuration has changed since the listing', {
      hint: 'nothing was deleted; run the command again',
    })
  }
  for (const home of homes) {
    await visit(home.member, (shell) => purgeHome(shell, home, archive, context))
  }
  const member = homes.find(({ place }) => place === 'all')?.member
  if (member !== undefined) await visit(member, (shell) => purgeVersions(shell, view, context))
  await record(homes, down.length === 0 && homes.length === found.length, flags, context)
  return exitCode
}

/** A shared home is listed once, and is in use if its owner has an account on any node. */
export async function survey(
  members: readonly MemberView[],
  visit: Visit,
  { names, removed, users }: Wanted,
): Promise<Found[]> {
  const found = new Map<string, Found>()
  for (const member of members) {
    await visit(member, async (shell) => {
      for (const home of await findOldHomes(shell, ['/home', SHARED_HOMES], removed, users)) {
        if (names.length > 0 && !names.includes(home.name)) continue
        const place = home.path.startsWith(SHARED_HOMES) ? 'all' : memberName(member)
        const key = `${place} ${home.path}`
        if (found.has(key) && !home.isInUse) continue
        const mebibytes = home.isInUse ? 0 : await mebibytesOf(shell, home)
        found.set(key, { ...home, member, place, mebibytes })
      }
    })
  }
  return [...found.values()].toSorted((a, b) => a.name.localeCompare(b.name, 'en'))
}

function show(found: readonly Found[], down: readonly MemberView[], context: CommandContext): void {
  const rows = found
    .filter(({ isInUse }) => !isInUse)
    .map((home) => [home.name, String(home.uid), `${home.mebibytes} MiB`, home.place, home.path])
  const listing = table([['NAME', 'UID', 'SIZE', 'NODE', 'FOLDER'], ...rows])
  context.write(`${rows.length > 0 ? listing : 'found no homes of removed users'}\n`)
  const notes = [
    ...found
      .filter(({ isInUse }) => isInUse)
      .map(({ path, member }) => `${path}: its owner has an account on ${memberName(member)}`),
    ...down.map((member) => `${memberName(member)}: it is down`),
  ]
  for (const note of notes) context.writeError(`skipping ${escapeLine(note)}\n`)
}

async function confirm(archive: string | undefined, context: CommandContext): Promise<void> {
  const how = archive === undefined ? 'deleted, with no archive' : 'archived and then deleted'
  const question = `These folders will be ${how}. Type "delete" to confirm: `
  if ((await context.ask?.(question, false))?.trim() === 'delete') return
  throw new ClusterError('USAGE', 'the purge was not confirmed; nothing was deleted', {
    hint: 'type "delete" when asked on a terminal, or add --force',
  })
}

async function purgeHome(
  shell: RootShell,
  home: Found,
  archive: string | undefined,
  context: CommandContext,
): Promise<void> {
  context.signal.throwIfAborted()
  if (archive !== undefined) {
    const file = join(archive, `${home.name}-${home.uid}-${encodeURIComponent(home.place)}.tar.gz`)
    if (fileKind(file) !== undefined) {
      throw new ClusterError('USAGE', `${file} already exists`, {
        hint: 'keep it, as an earlier purge may have been cut off; give --archive another folder',
      })
    }
    await archiveHome(shell, home, file)
    context.write(`written: ${escapeLine(file)}\n`)
    context.signal.throwIfAborted()
  }
  await deleteHome(shell, home)
  context.write(`${escapeLine(`deleted on ${home.place}: ${home.path}`)}\n`)
}

/** The nodes also do this by themselves each hour, so a failure stops nothing. */
async function purgeVersions(
  shell: RootShell,
  { documents, services = [] }: ConfigView,
  context: CommandContext,
): Promise<void> {
  const { role, command } = providerOf('versions')
  const desired = parseDesired(documents.at(-1)?.text ?? '', 'the configuration')
  if (withServices(desired, services).roles.get(role)?.isOff !== false) return
  context.writeError('deleting their earlier versions\n')
  const later = 'echo "the versions could not be reached; they are deleted within an hour"'
  context.write(await shell.read(`cluster-os ${command} || ${later}`, WORK_LIMIT_MS))
}

/** The uids stay reserved. A name is needed only while a node may still have its home. */
async function record(
  homes: readonly Found[],
  isComplete: boolean,
  flags: UserFlags,
  context: CommandContext,
): Promise<void> {
  const view = await activeConfig(flags, context)
  const removed = new Map(new Uids(view, flags, context).removed)
  for (const { uid, name } of homes) removed.set(uid, isComplete ? '' : name)
  for (const { uid } of usersOf(view)) removed.delete(uid)
  const document = withRemoved(view.documents.at(-1)?.text ?? '', removed)
  parseDesired(document, 'the configuration')
  await applyDocument({ document, name: 'users', hidesDifference: true }, view, flags, context)
}
