// Shared by the operator's commands: choosing the cluster's folder, opening its keys, parsing
// times, and writing signed statements for members.

import { dirname, join, resolve } from 'node:path'
import {
  ACCEPTED_RESULTS,
  NOT_STORED,
  TOO_FEW_HOLD,
} from '../../cluster/agent/control/add-statement.ts'
import type { Status } from '../../cluster/agent/control/server.ts'
import { type AskFlags, askIfThere, askOnce } from '../../cluster/client/control-client.ts'
import { storedDocuments } from '../../cluster/config/history.ts'
import { storedKeyIn } from '../../cluster/config/stored-key.ts'
import { openKey } from '../../cluster/identity/encrypted-key.ts'
import { type Cluster, isName, rootOf } from '../../cluster/identity/files/cluster-file.ts'
import { isNodeFolder, refreshNodeFolder } from '../../cluster/identity/files/node-folder.ts'
import { Store } from '../../cluster/identity/files/node-store.ts'
import {
  OperatorFolder,
  putPrivate,
  readKeyFile,
} from '../../cluster/identity/files/operator-store.ts'
import type { SigningKey } from '../../cluster/identity/issue.ts'
import { readSettings } from '../../cluster/node/settings.ts'
import { nodeIdOf } from '../../cluster/protocol/encoding/node-id.ts'
import type { RevocationStatement, Statement } from '../../cluster/protocol/statement.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import type { Flags } from '../../engine/api/run-flags.ts'
import { escapeLine, escapeText } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { systemClock } from '../../shared/sys/clock.ts'
import { entryAt, ownUid } from '../../shared/sys/durable-write.ts'
import { homeFolder } from '../../shared/sys/env.ts'
import { fileKind, listFolder } from '../../shared/sys/files.ts'
import { parseDuration } from '../../shared/text/duration.ts'
import { openWithPassword } from './password-prompt.ts'

export interface OperatingFlags extends Flags, AskFlags {
  readonly cluster?: string
  readonly passwordFile?: string
  readonly newPasswordFile?: string
  readonly rootKey?: string
  readonly force?: boolean
  readonly expires?: string
}

/** A machine whose clock is so far behind still takes what was just made. */
export const CLOCK_SLACK_S = 3600

export function nowS(): number {
  return Math.floor(systemClock.wall() / 1000)
}

/** Where the folders of clusters lie. */
export function clustersFolder({ environment }: CommandContext): string {
  return environment('CLUSTER_OS_HOME') || join(environment('HOME') ?? homeFolder(), '.cluster-os')
}

/** Where a cluster's folder remembers how members are reached. */
export const contactsFile = (folder: string): string => join(folder, 'contacts.json')

/** By the secrets of the running command. */
const refreshed = new WeakSet<CommandContext['secrets']>()

/** Root on a member gets the operator key that the cluster keeps, unless it has named a folder. */
function takeStoredKey(context: CommandContext): void {
  if (ownUid() !== 0 || context.environment('CLUSTER_OS_HOME') || refreshed.has(context.secrets))
    return
  refreshed.add(context.secrets)
  try {
    const { identity, state } = readSettings()
    const store = new Store(identity)
    const membership = store.membership()
    if (membership === undefined) return
    const text = storedDocuments(state, nodeIdOf(membership.clusterId)).at(-1)?.text ?? ''
    const key = storedKeyIn(text, membership.discoverySecret)
    const statements = key === undefined ? [] : store.statements()
    refreshNodeFolder(clustersFolder(context), { membership, statements, key })
  } catch (error) {
    // A broken node must still run `report` and `status --via`.
    if (!(error instanceof ClusterError)) throw error
    context.writeError(
      `warning: the nodes' operator key is not read: ${escapeLine(error.message)}\n`,
    )
  }
}

/** The clusters that this user has keys of. */
export function clusterNames(context: CommandContext): string[] {
  takeStoredKey(context)
  const home = clustersFolder(context)
  const isThere = (name: string) => entryAt(join(home, name, 'cluster.yml')) !== undefined
  return listFolder(home).filter((name) => isName(name) && isThere(name))
}

/** The folder of the cluster that --cluster names, or of the only one. */
export function operatorFolder(
  flags: Pick<OperatingFlags, 'cluster'>,
  context: CommandContext,
): OperatorFolder {
  const home = clustersFolder(context)
  const names = clusterNames(context)
  const wanted = flags.cluster ?? (names.length === 1 ? names[0] : undefined)
  if (wanted !== undefined && names.includes(wanted)) return new OperatorFolder(join(home, wanted))
  if (names.length === 0) {
    throw new ClusterError('ADMISSION', `there is no cluster in ${home}`, {
      hint:
        'this needs an operator key: run it on the machine that has one, or with sudo on a node ' +
        'after operator store; to create a new cluster: cluster-os cluster init',
    })
  }
  const what = wanted === undefined ? 'are several clusters' : `is no cluster ${wanted}`
  throw new ClusterError('ADMISSION', `there ${what} in ${home}`, {
    hint: `name one: --cluster ${names.join(', --cluster ')}`,
  })
}

/** By the secrets of the running command, so that it asks for the password once. */
const opened = new WeakMap<CommandContext['secrets'], SigningKey & { readonly file: string }>()

export const passwordFileOf = (
  flags: Pick<OperatingFlags, 'passwordFile'>,
  { environment }: CommandContext,
): string | undefined =>
  flags.passwordFile ?? (environment('CLUSTER_OS_PASSWORD_FILE') || undefined)

/** Opens the operator's key. Problems with its file are reported before the password prompt. */
export async function operatorHand(
  folder: OperatorFolder,
  cluster: Cluster,
  flags: OperatingFlags,
  context: CommandContext,
): Promise<SigningKey> {
  const file = folder.operatorKeyFile
  const before = opened.get(context.secrets)
  if (before?.file === file) return before
  const passwordFile = passwordFileOf(flags, context)
  const text = readKeyFile(file, 'operator', cluster.operator.body.operatorKey)
  const secret = await openWithPassword('operator key', passwordFile, context, (password) =>
    openKey(text, file, 'operator', password),
  )
  opened.set(context.secrets, { file, clusterId: cluster.clusterId, secret })
  return { clusterId: cluster.clusterId, secret }
}

/** The root key as it is now, and its password, opened. */
export async function rootHand(
  folder: OperatorFolder,
  cluster: Cluster,
  flags: OperatingFlags,
  context: CommandContext,
): Promise<SigningKey> {
  const file =
    flags.rootKey === undefined
      ? folder.rootKeyFile(cluster.rotations.length)
      : resolve(flags.rootKey)
  const text = readKeyFile(file, 'root', rootOf(cluster))
  const secret = await openWithPassword('root key', flags.passwordFile, context, (password) =>
    openKey(text, file, 'root', password),
  )
  if (isNodeFolder(folder.path)) {
    noteRootKey(file, cluster, {}, context)
    context.write(`Afterwards, remove the root key from this node: shred -u ${escapeLine(file)}\n`)
  }
  return { clusterId: cluster.clusterId, secret }
}

/** Has `status` warn of it where this machine is a member, for as long as it lies there. */
export function noteRootKey(
  file: string,
  { clusterId }: Cluster,
  { identity }: { readonly identity?: string },
  context: CommandContext,
): void {
  try {
    const store = new Store(identity ?? readSettings().identity)
    const own = store.membership()?.clusterId
    if (own !== undefined && Buffer.compare(own, clusterId) === 0) store.addRootKeyPlace(file)
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    context.write('If this machine is a member, move the new key off the cluster.\n')
  }
}

/**
 * Resolves the path of a secret file. Its folder must exist: it may be the mount point of a missing
 * USB stick, and creating it would leave the secret on this machine.
 */
export function placeOf(path: string): string {
  const file = resolve(path)
  if (fileKind(dirname(file)) === 'folder') return file
  throw new ClusterError('ADMISSION', `there is no folder ${dirname(file)}`, {
    hint: 'mount the drive, or create the folder',
  })
}

/** Seconds that --expires names. */
export function expiryOf(flags: OperatingFlags, standard: string): number {
  const text = flags.expires ?? standard
  const seconds = parseDuration(text)
  if (seconds !== undefined) return seconds
  throw new ClusterError('USAGE', `--expires ${text} is not a duration`, {
    hint: 'write 90s, 15m, 12h, 7d or 52w, at most 100 years',
  })
}

/** How a key stands, in one word. */
export function stateOf(
  kind: 'admission' | 'operator',
  key: Uint8Array,
  { notAfter }: { readonly notAfter: number },
  revocations: readonly RevocationStatement[],
): 'revoked' | 'expired' | 'valid' {
  const isRevoked = revocations.some(
    ({ body: { target } }) => target.kind === kind && Buffer.compare(target.key, key) === 0,
  )
  if (isRevoked) return 'revoked'
  return notAfter < nowS() ? 'expired' : 'valid'
}

/** Writes a statement to a file. On a member, also submits it to the agent, which gossips it. */
export async function handOut(
  file: string,
  statement: Statement,
  flags: OperatingFlags,
  context: CommandContext,
): Promise<void> {
  putPrivate(file, statement.bytes)
  await printHandOut(file, statement, flags, context)
}

/** The same with one that is written already. */
export async function printHandOut(
  file: string,
  statement: Statement,
  flags: OperatingFlags,
  context: CommandContext,
): Promise<void> {
  context.write(`written: ${escapeLine(file)}\n`)
  const cluster = nodeIdOf(operatorFolder(flags, context).cluster().clusterId)
  const here = await askIfThere<Status>({ ask: 'status' }, flags, context).catch(
    (error: unknown) => {
      // The file is written; a cluster that cannot be reached gets it later.
      if (!(error instanceof ClusterError) || error.code !== 'UNREACHABLE') throw error
      context.writeError(`warning: ${escapeText(error.message)}\n`)
      return undefined
    },
  )
  if (here?.cluster !== cluster) {
    return context.write(
      'Not active yet. Copy it to a member and run there: cluster-os statement add FILE\n',
    )
  }
  return submit(statement, flags, context)
}

/** Gives a statement to the agent, which gossips it. */
export async function submit(
  { bytes }: Statement,
  flags: OperatingFlags,
  context: CommandContext,
): Promise<void> {
  const request = { ask: 'add', statements: [Buffer.from(bytes).toString('base64')] } as const
  const { taken } = await askOnce<{ taken: readonly string[] }>(request, flags, context)
  const [said = 'the agent gave no answer for it'] = taken
  if (ACCEPTED_RESULTS.includes(said))
    return context.write('accepted; propagating to all members\n')
  if (said.startsWith(NOT_STORED) || said.startsWith(TOO_FEW_HOLD))
    return context.writeError(`${escapeLine(said)}\n`)
  throw new ClusterError('ADMISSION', `the cluster did not accept it: ${said}`, {
    hint: 'see who may sign it: cluster-os operator list',
  })
}
