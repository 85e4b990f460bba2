// Decides whether a command asks the agent of this machine or a member over SSH, and of which
// cluster.
import { join } from 'node:path'
import { AGENT_SOCKET } from '../../cluster/node/live-inventory.ts'
import { socketOf } from '../../cluster/node/settings.ts'
import { nodeIdOf } from '../../cluster/protocol/encoding/node-id.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { fileKind } from '../../shared/sys/files.ts'
import {
  clusterNames,
  clustersFolder,
  contactsFile,
  operatorFolder,
} from '../common/operator-keys.ts'
import type { ContactOptions, SshContact } from './ssh-contact.ts'

export interface ViaFlags {
  readonly via?: string
  readonly viaOptions?: string
  readonly cluster?: string
  readonly socket?: string
  readonly settings?: string
  readonly replaces?: string
}

/** There on a member even while its agent is stopped; visible to root alone. */
const MEMBERSHIP = '/var/lib/cluster-os/identity/cluster'

/** Undefined where the agent of this machine is meant. */
export async function findContact(
  flags: ViaFlags,
  context: CommandContext,
): Promise<SshContact | undefined> {
  const { via, viaOptions } = flags
  const folder = via === undefined ? rememberedIn(flags, context) : undefined
  if (via === undefined && folder === undefined) return undefined
  const { loginsFor, parseLogin, readLogins } = await import('./logins.ts')
  if (folder !== undefined) {
    const logins = readLogins(folder)
    return logins.length === 0 ? undefined : contactOf(logins, flags, context)
  }
  const folders = viaOptions === undefined ? contactFolders(flags, context) : []
  const logins = loginsFor(parseLogin(via ?? '', viaOptions), folders.flatMap(readLogins))
  return contactOf(logins, flags, context)
}

export async function contactOf(
  logins: ContactOptions['logins'],
  flags: ViaFlags,
  context: CommandContext,
): Promise<SshContact> {
  const { SshContact } = await import('./ssh-contact.ts')
  const folderOf = (cluster: string): string => folderFor(cluster, flags, context)
  return new SshContact({ logins, socket: flags.socket ?? AGENT_SOCKET, folderOf }, context)
}

/** The folder whose contacts are to be used. */
function rememberedIn(flags: ViaFlags, context: CommandContext): string | undefined {
  const local = [flags.socket, flags.settings, flags.replaces]
  if ([...local, context.environment('CLUSTER_OS_SOCKET')].some((each) => each !== undefined)) {
    return undefined
  }
  const [folder] = contactFolders(flags, context)
  if (folder === undefined || isMember()) return undefined
  return folder === clustersFolder(context) ? folder : folderMeant(flags, context).path
}

/** Of the clusters that may be meant, the folders that have contacts. */
function contactFolders(flags: ViaFlags, context: CommandContext): string[] {
  const home = clustersFolder(context)
  const names = flags.cluster === undefined ? clusterNames(context) : [flags.cluster]
  const folders = names.length === 0 ? [home] : names.map((name) => join(home, name))
  return folders.filter((folder) => fileKind(contactsFile(folder)) !== undefined)
}

function isMember(): boolean {
  try {
    return [socketOf(), MEMBERSHIP].some((path) => fileKind(path) !== undefined)
  } catch {
    return false
  }
}

const folderMeant = ({ cluster }: ViaFlags, context: CommandContext) =>
  operatorFolder(cluster === undefined ? {} : { cluster }, context)

/** A machine without keys keeps its contacts in ~/.cluster-os itself. */
function folderFor(cluster: string, flags: ViaFlags, context: CommandContext): string {
  const names = flags.cluster === undefined ? clusterNames(context) : [flags.cluster]
  if (names.length === 0) return clustersFolder(context)
  const folders = names.map((name) => folderMeant({ cluster: name }, context))
  const found = folders.find((folder) => nodeIdOf(folder.cluster().clusterId) === cluster)
  if (found !== undefined) return found.path
  throw new ClusterError('ADMISSION', `that machine is a member of another cluster, ${cluster}`, {
    hint: `name a member of ${names.join(' or ')}: --via HOST`,
  })
}
