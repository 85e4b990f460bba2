// cluster-os config apply: signs a configuration with an operator's key and submits it to the local
// agent, which gossips it. Without an agent, it writes the signed document to a file, which can be
// applied on a member without a key.

import {
  NOT_STORED,
  OUTDATED,
  TOO_FEW_HOLD,
  UNKNOWN_OPERATOR,
} from '../../cluster/agent/control/add-statement.ts'
import { giveBlob } from '../../cluster/blobs/small-blobs.ts'
import { askIfThere, askOnce } from '../../cluster/client/control-client.ts'
import { peersOf } from '../../cluster/client/gate-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { parseDesired } from '../../cluster/config/document.ts'
import type { StoredDocument } from '../../cluster/config/history.ts'
import { OVERTAKEN } from '../../cluster/config/majority.ts'
import { abridged } from '../../cluster/config/sealed.ts'
import { readSigned, signedText } from '../../cluster/config/signed-file.ts'
import { refuseLockout } from '../../cluster/config/stored-key.ts'
import { putPrivate, refuseOverwrite } from '../../cluster/identity/files/operator-store.ts'
import { makeConfig, type SigningKey } from '../../cluster/identity/issue.ts'
import { suite } from '../../cluster/protocol/crypto/suite.ts'
import { VARINT_MAX } from '../../cluster/protocol/encoding/bytes.ts'
import type { ConfigStatement } from '../../cluster/protocol/statement.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { formatDiff } from '../../engine/output/text.ts'
import { ClusterError } from '../../shared/errors.ts'
import { readText } from '../../shared/sys/files.ts'
import { nowS, type OperatingFlags, operatorFolder, operatorHand } from '../common/operator-keys.ts'
import { changedRoles } from '../node/own-change.ts'
import { awaitConverged, type WaitFlags, waitLimitMs } from '../node/services.ts'
import { refuseWrongSettings, warnOfSettings } from '../role-settings/check.ts'
import { refuseLosses, withServicesNamed } from './config-check.ts'
import { confirmLosses, withPresentCredentials } from './losses.ts'
import { LostRace, NotApplied } from './races.ts'
import { Uids } from './uids.ts'
import { warnOfWipe } from './wipe.ts'

/** Each takes up to 10 s. The tunnels of a node that has just joined may not be up yet. */
const SPREAD_TRIES = 6

export interface ConfigFlags extends OperatingFlags, WaitFlags {
  readonly json?: boolean
  readonly replaces?: string
  readonly samePerson?: boolean
}

export async function applyConfig(
  file: string | undefined,
  flags: ConfigFlags,
  context: CommandContext,
): Promise<number> {
  if (file === undefined) {
    throw new ClusterError('USAGE', 'config apply needs a file', {
      hint: 'start from the active configuration: cluster-os config show > cluster.yml',
    })
  }
  const { signed, document } = readSigned(readText(file), file)
  parseDesired(document, file)
  waitLimitMs(flags)
  // Without an agent the document is signed into a file, which a check must not do.
  const ask = flags.check === true ? askOnce : askIfThere
  const view = await ask<ConfigView>({ ask: 'config' }, flags, context)
  if (view === undefined) {
    if (flags.wait === true) {
      throw new ClusterError('USAGE', '--wait needs an agent on this machine', {
        hint: 'sign here without --wait, and apply the signed file on a member with it',
      })
    }
    if (signed === undefined) return writeSigned(document, flags, context)
    throw new ClusterError(
      'AGENT',
      `${file} is signed, but no local agent is running to accept it`,
      {
        hint: 'copy it to a member and run there: cluster-os config apply FILE',
      },
    )
  }
  const uids = new Uids(view, flags, context)
  // A signed document cannot be completed. The next change takes its removals from the history.
  if (signed !== undefined) uids.check(document)
  const complete = (): string => {
    const filled = withPresentCredentials(uids.filledIn(document), view, false, context)
    return uids.recorded(withServicesNamed(filled, view))
  }
  const text = signed === undefined ? complete() : document
  await refuseLosses(text, view, flags, context)
  await refuseWrongSettings(text, view, flags, context)
  warnOfWipe(text, view)
  await confirmLosses({ document: text, isWhole: true }, view, flags, context)
  const act = flags.check === true ? checkDocument : applyDocument
  return act({ signed, document: text, name: file }, view, flags, context)
}

/** `--check`: shows how the document differs, and with `--diff` how the nodes would. */
export async function checkDocument(
  { document, name }: NewDocument,
  view: ConfigView,
  flags: ConfigFlags,
  context: CommandContext,
): Promise<number> {
  const difference = differenceTo(view.documents.at(-1), document, name, context)
  context.write(difference || 'nothing would change\n')
  if (flags.diff !== true || difference === '') return 0
  return (await import('./config-preview.ts')).previewNodes(document, flags, context)
}

/**
 * The configuration for a command that changes one thing in it; refused while a newer is on its
 * way.
 */
export async function activeConfig(
  flags: ConfigFlags,
  context: CommandContext,
): Promise<ConfigView> {
  const view = await askOnce<ConfigView>({ ask: 'config' }, flags, context)
  if (view.signed === undefined || view.signed === view.version) return view
  throw new LostRace('DESIRED', `version ${view.signed} is not active here yet`, {
    hint: 'try again in a moment; for the cause, see: cluster-os status',
  })
}

export interface NewDocument {
  readonly document: string
  /** What differences call it. */
  readonly name: string
  /** Where an operator has signed it elsewhere. */
  readonly signed?: ConfigStatement | undefined
  /** Signs it in place of the folder's operator key. */
  readonly hand?: SigningKey
  /** The caller has shown the change in its own way. */
  readonly hidesDifference?: boolean
  /** Runs before the cluster gets it, and stops that by throwing. */
  readonly onSigned?: () => void
  /** Runs when the cluster has it, before any wait. */
  readonly onTaken?: () => Promise<void>
}

/** Signs the document if it is unsigned, and submits it to the agent. Returns the exit code. */
export async function applyDocument(
  { document, name, signed, hand, hidesDifference, onSigned, onTaken }: NewDocument,
  view: ConfigView,
  flags: ConfigFlags,
  context: CommandContext,
): Promise<number> {
  const inForce = view.documents.at(-1)
  const finish = async (version: number): Promise<number> =>
    flags.wait === true
      ? awaitConverged(flags, context, version, { changed: changedRoles(view, document) })
      : 0
  // One that counts no more is signed again as it is.
  if (inForce?.text === document && view.signed === view.version) {
    context.write(`this is already active, as version ${inForce.version}\n`)
    return finish(inForce.version)
  }
  refuseLockout(inForce?.text ?? '', document)
  if (hidesDifference !== true) context.write(differenceTo(inForce, document, name, context))
  const config = signed ?? (await sign(document, versionAfter(view), flags, context, hand))
  onSigned?.()
  await handIn(config, document, view, flags, context)
  context.write(`version ${config.body.version} is propagating to all members\n`)
  await onTaken?.()
  return finish(config.body.version)
}

/**
 * One above the highest version seen here. But a stolen key may have signed the maximum version;
 * once that key is revoked, counting continues from the last valid one.
 */
function versionAfter({ signed = 0, version = 0 }: ConfigView): number {
  const highest = Math.max(signed, version)
  return (highest < VARINT_MAX ? highest : signed) + 1
}

export async function sign(
  document: string,
  version: number,
  flags: ConfigFlags,
  context: CommandContext,
  given?: SigningKey,
): Promise<ConfigStatement> {
  const folder = operatorFolder(flags, context)
  const hand = given ?? (await operatorHand(folder, folder.cluster(), flags, context))
  const bytes = Buffer.from(document)
  const digest = Buffer.from(suite.digest(bytes)).toString('hex')
  return makeConfig(hand, { version, date: nowS(), document: digest, bytes: bytes.length })
}

/** The document first, so that it is there when members ask for it. */
async function handIn(
  config: ConfigStatement,
  document: string,
  { gate }: ConfigView,
  flags: ConfigFlags,
  context: CommandContext,
): Promise<void> {
  const peers = peersOf(gate.self, gate.folder)
  try {
    await giveBlob(peers, gate.self, config.body.document, Buffer.from(document))
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause)
    throw new NotApplied('AGENT', `the agent did not accept the document: ${reason}`, {
      hint: 'look for a warning about the gate: cluster-os status',
      cause,
    })
  } finally {
    peers.close()
  }
  const statements = [Buffer.from(config.bytes).toString('base64')]
  const add = async (): Promise<string> => {
    const request = { ask: 'add', statements } as const
    const { taken } = await askOnce<{ taken: readonly string[] }>(request, flags, context)
    return taken[0] ?? 'the agent gave no answer for it'
  }
  let word = await add()
  const wasInForce = word.startsWith(TOO_FEW_HOLD)
  for (let tries = 1; word.startsWith(TOO_FEW_HOLD) && tries < SPREAD_TRIES; tries++) {
    if (tries === 1) context.writeError(`waiting: it is ${word}\n`)
    word = await add()
  }
  if (word === 'taken' || word === 'known') return
  if (word.startsWith(NOT_STORED)) return context.writeError(`${word}\n`)
  if (word.startsWith(TOO_FEW_HOLD)) {
    throw new ClusterError('DESIRED', `version ${config.body.version} is ${word}`, {
      hint: 'see cluster-os status there; when it is healthy, check: cluster-os config history',
    })
  }
  const isLost = [OUTDATED, OVERTAKEN].some((reason) => word.includes(reason))
  // Unless a rival has replaced it, a later version may have been built on it.
  const mayCount = wasInForce && (await isInHistory(config, flags, context))
  const Refusal = mayCount ? ClusterError : isLost ? LostRace : NotApplied
  throw new Refusal('DESIRED', `version ${config.body.version} is not applied: ${word}`, {
    hint: word.includes(UNKNOWN_OPERATOR)
      ? 'register the operator first: cluster-os statement add operator.statement, from its folder'
      : word.includes('too few machines')
        ? 'if they are lost for good: cluster-os voters reset --to NODE'
        : 'compare it with the active configuration, then apply it again: cluster-os config diff FILE',
  })
}

async function isInHistory(
  { body }: ConfigStatement,
  flags: ConfigFlags,
  context: CommandContext,
): Promise<boolean> {
  const { documents } = await askOnce<ConfigView>({ ask: 'config' }, flags, context)
  return documents.findLast(({ version }) => version === body.version)?.digest === body.document
}

async function writeSigned(
  document: string,
  flags: ConfigFlags,
  context: CommandContext,
): Promise<number> {
  const { replaces } = flags
  const version = Number(replaces ?? Number.NaN) + 1
  if (!Number.isSafeInteger(version) || version < 1 || version > VARINT_MAX) {
    throw new ClusterError(
      'USAGE',
      'cannot read the active configuration version: no local agent is running',
      {
        hint: 'name it: --replaces VERSION, 0 for the first; on a member: cluster-os config history',
      },
    )
  }
  const folder = operatorFolder(flags, context)
  const file = folder.configFile(version)
  refuseOverwrite(
    [file],
    flags.force === true,
    `to create the next version, use --replaces ${version}`,
  )
  await warnOfSettings(document, context)
  warnOfWipe(document, undefined)
  const config = await sign(document, version, flags, context)
  putPrivate(file, Buffer.from(signedText(config, document)))
  context.write(
    `written: ${escapeLine(file)}\n` +
      'Copy it to any member and run there: cluster-os config apply FILE\n',
  )
  return 0
}

export function differenceTo(
  before: StoredDocument | undefined,
  after: string,
  afterHeader: string,
  { paint }: CommandContext,
): string {
  const beforeHeader = before === undefined ? 'nothing' : `version ${before.version}`
  const texts = { before: abridged(before?.text ?? ''), after: abridged(after) }
  return formatDiff({ ...texts, beforeHeader, afterHeader }, paint)
}
