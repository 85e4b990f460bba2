// cluster-os operator store and withdraw: gives the nodes an operator key of their own, so that the
// operator needs only SSH, and takes it back.
import type { ConfigView } from '../../cluster/config/active-config.ts'
import {
  type StoredKey,
  sealStoredKey,
  storedKeyIn,
  withSealedKey,
} from '../../cluster/config/stored-key.ts'
import { utcText } from '../../cluster/identity/dates.ts'
import { sealKey } from '../../cluster/identity/encrypted-key.ts'
import { isNodeFolder } from '../../cluster/identity/files/node-folder.ts'
import { type OperatorFolder, putPrivate } from '../../cluster/identity/files/operator-store.ts'
import { makeOperator, makeRevocation, type SigningKey } from '../../cluster/identity/issue.ts'
import { publicKeyOf } from '../../cluster/identity/keys.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import {
  CLOCK_SLACK_S,
  expiryOf,
  handOut,
  nowS,
  type OperatingFlags,
  operatorHand,
  rootHand,
} from '../common/operator-keys.ts'
import { newPasswordOf } from '../common/password-prompt.ts'
import { activeConfig, applyDocument } from '../config/config-apply.ts'
import { retryingRaces } from '../config/races.ts'
import { newSecret } from './cluster.ts'

const textOf = (view: ConfigView): string => view.documents.at(-1)?.text ?? ''

/** `sealed`: undefined removes the key. */
function change(
  sealed: string | undefined,
  hand: SigningKey,
  flags: OperatingFlags,
  context: CommandContext,
): Promise<number> {
  return retryingRaces(context, async () => {
    const view = await activeConfig(flags, context)
    const document = withSealedKey(textOf(view), sealed)
    const named = { document, name: 'the operator key', hidesDifference: true, hand }
    return applyDocument(named, view, flags, context)
  })
}

/** The nodes that it admitted stay. */
function revoke(
  { operator }: StoredKey,
  root: SigningKey,
  folder: OperatorFolder,
  flags: OperatingFlags,
  context: CommandContext,
): Promise<void> {
  const { name, operatorKey: key } = operator.body
  putPrivate(folder.operatorFile(name), operator.bytes)
  context.write(`revoking the operator ${name}\n`)
  const revocation = makeRevocation(root, { kind: 'operator', key }, nowS(), false)
  return handOut(folder.revocationFile(`operator-${name}`), revocation, flags, context)
}

function freeName(folder: OperatorFolder, before: StoredKey | undefined): string {
  const taken = [folder.cluster().operator, ...folder.operators()].map(({ body }) => body.name)
  let number = Number(/\d+$/.exec(before?.operator.body.name ?? '')?.[0] ?? 0) + 1
  while (taken.includes(`nodes-${number}`)) number += 1
  return `nodes-${number}`
}

/** The new key signs the change itself, so the password of the one that it replaces may be lost. */
export async function storeKey(
  folder: OperatorFolder,
  flags: OperatingFlags,
  context: CommandContext,
): Promise<void> {
  const cluster = folder.cluster()
  const { clusterId, discoverySecret } = cluster
  const lastsS = expiryOf(flags, '365d')
  const before = storedKeyIn(textOf(await activeConfig(flags, context)), discoverySecret)
  const root = await rootHand(folder, cluster, flags, context)
  const what = 'key on the nodes'
  const password = await newPasswordOf(what, flags.newPasswordFile, '--new-password-file', context)
  const [secret, name, now] = [newSecret(), freeName(folder, before), nowS()]
  const dates = { notBefore: now - CLOCK_SLACK_S, notAfter: now + lastsS }
  const operator = makeOperator(root, { operatorKey: publicKeyOf(secret), name, ...dates })
  await handOut(folder.operatorFile(name), operator, flags, context)
  const key = { cluster: cluster.name, operator, file: sealKey('operator', secret, password) }
  await change(sealStoredKey(key, discoverySecret), { clusterId, secret }, flags, context)
  if (before !== undefined) await revoke(before, root, folder, flags, context)
  context.write(
    `operator ${name}: on every node, valid until ${utcText(dates.notAfter)}\n` +
      'Root on a node can now run every command, with that password.\n',
  )
}

export async function withdrawKey(
  folder: OperatorFolder,
  flags: OperatingFlags,
  context: CommandContext,
): Promise<void> {
  if (isNodeFolder(folder.path)) {
    throw new ClusterError('USAGE', 'this would revoke the key that you work with here', {
      hint: 'run it on a workstation that has your copy of the keys in ~/.cluster-os',
    })
  }
  const cluster = folder.cluster()
  const stored = storedKeyIn(textOf(await activeConfig(flags, context)), cluster.discoverySecret)
  if (stored === undefined) return context.write('the nodes have no operator key\n')
  const hand = await operatorHand(folder, cluster, flags, context)
  // First, so that the command can be repeated until both steps are done.
  await revoke(stored, await rootHand(folder, cluster, flags, context), folder, flags, context)
  await change(undefined, hand, flags, context)
}
