// cluster-os revoke: removes a node from the cluster permanently, using the operator's key.

import { join } from 'node:path'
import type { AskFlags } from '../../cluster/client/control-client.ts'
import { type OperatorFolder, putPrivate } from '../../cluster/identity/files/operator-store.ts'
import { makeRevocation } from '../../cluster/identity/issue.ts'
import type { MemberView } from '../../cluster/node/member-view.ts'
import {
  keyOf,
  type NodeId,
  parseNodeId,
  shortOf,
} from '../../cluster/protocol/encoding/node-id.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { fileKind, readTextIfThere } from '../../shared/sys/files.ts'
import {
  clusterNames,
  handOut,
  type OperatingFlags,
  operatorFolder,
  operatorHand,
} from '../common/operator-keys.ts'
import { memberNamed } from '../node/members.ts'
import { printKnownSecrets } from './known-secrets.ts'
import { revocationDate } from './revocation-date.ts'
import { explainRevocation } from './revoke-explain.ts'

export type RevokeFlags = OperatingFlags &
  AskFlags & {
    /** Asks all members what they still have of it, until none has anything. */
    readonly explain?: boolean
    readonly secrets?: boolean
  }

export const SECRETS_LATER =
  'If the machine is lost, list the secrets to replace: cluster-os revoke --secrets'

/** Answers the exit code. */
export async function revokeCommand(
  text: string | undefined,
  flags: RevokeFlags,
  context: CommandContext,
): Promise<number> {
  if (flags.secrets === true) {
    await printKnownSecrets(flags, context)
    return 0
  }
  const earlier = flags.explain === true ? revokedAs(text ?? '', flags, context) : undefined
  const [id, name] = earlier === undefined ? await nodeOf(text ?? '', flags, context) : [earlier]
  if (flags.explain === true) return explainRevocation(id, flags, context)
  await revokeNode(id, name, flags, context)
  // The revocation stands, also if no member answers.
  await printKnownSecrets(flags, context).catch((error: unknown) => {
    if (!(error instanceof ClusterError)) throw error
    context.write(`${SECRETS_LATER}\n`)
  })
  return 0
}

/** Members forget the name of a revoked node, so the operator's folder keeps it. */
const nameFile = (folder: OperatorFolder, name: string): string =>
  join(folder.path, 'revoked-names', encodeURIComponent(name).replace(/^\./, '%2E'))

function revokedAs(name: string, flags: RevokeFlags, context: CommandContext): NodeId | undefined {
  const names = flags.cluster === undefined ? clusterNames(context) : [flags.cluster]
  if (name === '' || names.length !== 1) return undefined
  return parseNodeId(readTextIfThere(nameFile(operatorFolder(flags, context), name))?.trim() ?? '')
}

/** `isRepeatable`: one that is signed already is no mistake. */
export async function revokeNode(
  id: NodeId,
  name: string | undefined,
  flags: OperatingFlags & { readonly isRepeatable?: boolean },
  context: CommandContext,
): Promise<void> {
  const folder = operatorFolder(flags, context)
  const cluster = folder.cluster()
  const key = keyOf(id)
  if (Buffer.compare(key, cluster.clusterId) === 0) {
    throw new ClusterError('USAGE', `${id} is the cluster id, not a node id`, {
      hint: 'run cluster-os id on the node to see its id',
    })
  }
  const file = folder.revocationFile(`node-${shortOf(id)}`)
  if (flags.force !== true && flags.isRepeatable !== true && fileKind(file) !== undefined) {
    throw new ClusterError('ADMISSION', `${id} is revoked already: ${file}`, {
      hint: `run cluster-os revoke ${id} --explain to check progress, or add --force to sign again`,
    })
  }
  const date = revocationDate('operator', folder, cluster, flags)
  const hand = await operatorHand(folder, cluster, flags, context)
  if (name) putPrivate(nameFile(folder, name), Buffer.from(`${id}\n`))
  await handOut(file, makeRevocation(hand, { kind: 'node', key }, date), flags, context)
}

/** What is signed is for good: a mistyped name, or that of a node that is gone, begins no id. */
export const MIN_DIGITS = 8

/** A name, or the beginning of an id, is one that the agent of this machine knows. */
async function nodeOf(
  text: string,
  flags: RevokeFlags,
  context: CommandContext,
): Promise<[id: NodeId, name?: string]> {
  const id = parseNodeId(text)
  if (id !== undefined) return [id]
  if (text === '') {
    throw new ClusterError('USAGE', 'revoke needs a node', {
      hint: 'give its id, from cluster-os id on that node; on a member its name also works',
    })
  }
  const member = await memberOf(text, flags, context)
  context.write(`${escapeLine(member.hostname)} is ${member.id}\n`)
  return [member.id, member.name ?? member.hostname]
}

async function memberOf(
  text: string,
  flags: RevokeFlags,
  context: CommandContext,
): Promise<MemberView> {
  try {
    return await memberNamed(text, flags, context, MIN_DIGITS)
  } catch (error) {
    if (!(error instanceof ClusterError) || error.code !== 'AGENT') throw error
    throw new ClusterError(
      'USAGE',
      `${text} is not a node id, and no local agent is running to look up names`,
      {
        hint: 'ed25519: and 64 lowercase hexadecimal digits; on a member, see: cluster-os members --json',
        cause: error,
      },
    )
  }
}
