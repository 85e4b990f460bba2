// Applies one play of a role to this node. Unless a receipt shows changed inputs, a dry run comes
// first, and the play runs only if something would change, is unknown, or was left unfinished.

import { join } from 'node:path'
import type { CommandContext } from '../../../engine/api/context.ts'
import { type LocalPlay, runLocalPlay } from '../../../engine/api/local-play.ts'
import { memberSourceOptions } from '../../../engine/api/run-flags.ts'
import type { Draft } from '../../../engine/inventory/builder.ts'
import { LIVE } from '../../../engine/inventory/inventory.ts'
import { digestOf, type Journal } from '../../../engine/journal/journal.ts'
import { PendingHandlers } from '../../../engine/journal/pending-handlers.ts'
import { Runs } from '../../../engine/journal/store.ts'
import { loadPlaybook } from '../../../engine/playbook/load.ts'
import type { RunEvent } from '../../../engine/run/events/events.ts'
import { Keyring } from '../../../engine/vault/keyring.ts'
import { ClusterError } from '../../../shared/errors.ts'
import { systemClock } from '../../../shared/sys/clock.ts'
import {
  fileKind,
  makeFolders,
  readFile,
  removeFile,
  writeAtomic,
} from '../../../shared/sys/files.ts'
import { runProgram } from '../../../shared/sys/process.ts'
import { fromPlain } from '../../../shared/value/plain-json.ts'
import { membersReader } from '../../client/control-client.ts'
import { MESH } from '../../services/builtin-roles.ts'
import { hasReceipts, type PlaybookView, type RoleSpec } from '../assignment.ts'
import {
  activeBackoff,
  afterRun,
  isQuarantined,
  readRunHistory,
  unreportedFile,
  writeRunHistory,
} from '../backoff.ts'
import { dataWords } from '../input-digest.ts'
import { isSuspicion } from '../receipts/receipt.ts'
import { voidStoredReceipt } from '../receipts/stored-receipts.ts'
import {
  type ApplyEvent,
  ApplyReport,
  type Tally,
  type WatchedResources,
} from '../reports/member-report.ts'
import type { View } from './apply.ts'
import { type Reads, reasonsOf } from './reads.ts'
import { UnreportedChanges } from './unreported-changes.ts'

/** Roles queue for the machine: another role's long task is no failure of this one. */
const LOCK_WAIT_SECONDS = 86_400
/** The mesh has a host lock of its own, so that no other role delays its repair. */
const MESH_LOCK_FOLDER = '/run/cluster-os-mesh'
/** So has a new leader's play, which changes only what depends on the leader. */
const TAKEOVER_LOCK_FOLDER = '/run/cluster-os-takeover'
const WATCH = '/usr/lib/cluster-os/watch'
const WATCH_LIMIT_MS = 30_000

export const playsOf = ({ playbook }: RoleSpec) =>
  loadPlaybook(playbook, memberSourceOptions(new Keyring())).plays

/** The configuration's variables override those of playbooks, as with -e. */
export function extraVarsOfWork({ vars, secrecy }: RoleSpec & PlaybookView): string[] {
  // A separate argument, because journals omit any argument that names a secret.
  const secret = secrecy?.secret && { cluster_os_secret: secrecy.secret.value }
  return [vars, secret].flatMap((said = {}) =>
    Object.keys(said).length === 0 ? [] : [JSON.stringify(said)],
  )
}

/** With the digest of the data, so that a stopped run is resumed only with the same data. */
const runWords = (work: RoleSpec & PlaybookView): string[] => [
  ...extraVarsOfWork(work),
  ...dataWords({ ...work.data, ...work.localData }),
]

/** Reads the members, and adds the role's data as variables of the group `all`. */
function readerOf({ data, localData }: PlaybookView, readMembers: LocalPlay['readInventory']) {
  return async (draft: Draft): Promise<void> => {
    await readMembers(draft)
    for (const [name, value] of Object.entries({ ...data, ...localData })) {
      draft.setGroupVar('all', name, fromPlain(value), { file: LIVE, line: 1, column: 1 })
    }
  }
}

export interface ConvergenceOptions extends Pick<View, 'work' | 'host' | 'basis' | 'ownBasis'> {
  /** Where the role's run history on this node is stored. */
  readonly folder: string
  readonly play: number
  /** The drift watcher program. Tests override it, as they have no installed package. */
  readonly watch?: string
  readonly watchLimitMs?: number
  readonly say: (event: ApplyEvent) => void
  /** Sees each event of the engine before the report does. */
  readonly onEvent?: ((event: RunEvent) => void) | undefined
  readonly reads?: Reads
  /** Replaces the live inventory. */
  readonly readMembers?: LocalPlay['readInventory']
  readonly context: CommandContext
}

export interface ConvergeMode {
  /** Dry run only. */
  readonly isCheck?: boolean
  readonly ignoreBackoff?: boolean
  /** The run has no coordinator, so its events are consumed locally. */
  readonly isHere?: boolean
}

export class Convergence {
  readonly #options: ConvergenceOptions
  readonly #runs: Runs
  readonly #untold: UnreportedChanges

  constructor(options: ConvergenceOptions) {
    this.#options = options
    this.#runs = new Runs(options.folder)
    this.#untold = new UnreportedChanges(unreportedFile(options.folder, options.play), options.say)
  }

  async settle({
    isCheck = false,
    ignoreBackoff = false,
    isHere = false,
  }: ConvergeMode): Promise<void> {
    const { work, basis, ownBasis, folder, say } = this.#options
    if (!isCheck && !isHere) this.#untold.resend()
    const play = String(this.#options.play)
    const tried = readRunHistory(folder)
    // If a run cannot be resumed, the next starts over.
    const unfinished = this.#runs.unfinished((run) => this.#runs.forget(run))
    const left = unfinished.findLast(this.#isSame())
    const resting = activeBackoff(tried, play, basis, systemClock.wall())
    // Users and secrets are in this node's own digest only; a change of them ends the backoff too.
    if (resting?.ownBasis === ownBasis && !isCheck && !ignoreBackoff) {
      const { untilMs, reason: failure } = resting
      const end = { isQuarantined: isQuarantined(resting), untilMs, failure }
      return say({ event: 'settled', did: 'rested', ...end })
    }
    // A play that has never succeeded here needs no dry run: assume that it changes something.
    const isKnown =
      tried.good[play] !== undefined && left === undefined && !this.#hasPendingHandlers()
    const reasons = hasReceipts(work) ? work.reasons : undefined
    if (isCheck || (isKnown && (reasons?.every(isSuspicion) ?? true))) {
      const areInputsSame = reasons !== undefined || tried.good[play] === ownBasis
      if (await this.#endsWithDryRun(isCheck, areInputsSame)) return
    }
    say({
      event: 'started',
      ...(work.reasons && { reasons: reasonsOf(work, ignoreBackoff && !isHere) }),
    })
    voidStoredReceipt(folder)
    // The watcher would report the run's own changes as drift.
    removeFile(join(this.#watched, 'good'))
    const { tally, things, isThrough } = await this.#finish(left)
    if (!isThrough) return
    this.#forget(unfinished.filter((journal) => journal !== left))
    if (tally.failure === undefined) await this.#watch('keep', things)
    const often = isQuarantined(readRunHistory(folder).failing[play]) ? { isQuarantined: true } : {}
    say({ event: 'settled', did: 'ran', ...tally, ...often })
  }

  async #endsWithDryRun(isCheck: boolean, areInputsSame: boolean): Promise<boolean> {
    const { say } = this.#options
    if (!isCheck) await this.#tellWatch('before')
    const found: ApplyEvent[] = []
    const look = await this.#run(true, isCheck ? say : (event) => found.push(event))
    // An aborted dry run proves nothing, so report no result.
    if (!look.isThrough) return true
    const { tally, things } = look
    const isSure = tally.unknown === 0 || areInputsSame
    const isSettled = tally.changed === 0 && tally.failure === undefined && isSure
    if (isSettled && !isCheck) await this.#watch('still', things)
    if (isCheck || isSettled) say({ event: 'settled', did: 'looked', ...tally })
    else this.#untold.foresee(found)
    return isCheck || isSettled
  }

  /**
   * Must be called before the run's journal is closed. If the process stops in between, the run is
   * resumed and has nothing left to do. In the other order, the next coordinator would repeat it.
   */
  #remember(tally: Tally): void {
    const { basis, ownBasis, folder, play } = this.#options
    const end = { basis, ownBasis, ...tally, atMs: systemClock.wall() }
    writeRunHistory(folder, afterRun(readRunHistory(folder), String(play), end))
  }

  /**
   * Records the baseline for drift detection (agent/package/watch). `still` means that the node was
   * already converged; anything that keeps changing on a converged node is then ignored.
   */
  async #watch(verb: 'keep' | 'still', things: WatchedResources): Promise<void> {
    const { work } = this.#options
    const own = this.#watched
    makeFolders(own)
    for (const [name, lines] of Object.entries(things) as [string, readonly string[]][]) {
      writeAtomic(join(own, name), Buffer.from(lines.map((line) => `${line}\n`).join('')), 0o600)
    }
    const script = join(own, 'script')
    if (work.watch === undefined) removeFile(script)
    else writeAtomic(script, readFile(work.watch), 0o700)
    await this.#tellWatch(verb)
  }

  get #watched(): string {
    return join(this.#options.folder, `watch-${this.#options.play}`)
  }

  /** A timeout fails no play: the machine is busy, and the next check records the baseline. */
  async #tellWatch(verb: 'before' | 'keep' | 'still'): Promise<void> {
    const { watch = WATCH, watchLimitMs: timeoutMs = WATCH_LIMIT_MS, work, context } = this.#options
    if (fileKind(this.#watched) !== 'folder') return
    try {
      await runProgram([watch, verb, this.#watched], { timeoutMs })
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== 'TIMEOUT') throw error
      const what = 'cannot record the baseline for drift detection'
      context.writeError(`${work.role}: ${what} error=${error.message}\n`)
    }
  }

  /** Whether an interrupted run was of this play, with the same variables. */
  #isSame(): (journal: Journal) => boolean {
    const { work, play } = this.#options
    const words = runWords(work).map(digestOf)
    return ({ begin }) =>
      begin.playbooks[0] === work.playbook &&
      begin.flags['play'] === play &&
      begin.extraVars.map(({ digest }) => digest).join() === words.join()
  }

  /**
   * Discards unfinished runs of this play, or of another version of the role: they are obsolete.
   */
  #forget(others: readonly Journal[]): void {
    const { work, play } = this.#options
    for (const { run, begin } of others) {
      const isOther = begin.playbooks[0] !== work.playbook
      if (isOther || begin.flags['play'] === play) this.#runs.forget(run)
    }
  }

  #hasPendingHandlers(): boolean {
    const { folder, play } = this.#options
    return !new PendingHandlers(folder, play).isEmpty
  }

  /** Resumes the stopped run, or starts again if its files have changed. */
  async #finish(left: Journal | undefined): Promise<ApplyReport> {
    const say = (event: ApplyEvent): void => this.#untold.tell(event)
    if (left === undefined) return this.#run(false, say)
    try {
      return await this.#run(false, say, left)
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== 'MOVED') throw error
      this.#runs.forget(left.run)
      return this.#run(false, say)
    }
  }

  async #run(
    isCheck: boolean,
    say: (event: ApplyEvent) => void,
    left?: Journal,
  ): Promise<ApplyReport> {
    const { work, host, play, context, folder } = this.#options
    const report = new ApplyReport(isCheck, context.secrets, say)
    const onEvent = (event: RunEvent): void => {
      this.#options.onEvent?.(event)
      report.take(event)
      if (report.isThrough && !isCheck) this.#remember(report.tally)
    }
    const takeover = work.isTakeover === true ? TAKEOVER_LOCK_FOLDER : undefined
    const lockFolder = work.role === MESH ? MESH_LOCK_FOLDER : takeover
    const request = {
      playbook: work.playbook,
      play,
      host,
      readInventory: readerOf(work, this.#options.readMembers ?? membersReader({}, context)),
      extraVars: runWords(work),
      isCheck,
      stateFolder: folder,
      lock: { waitSeconds: LOCK_WAIT_SECONDS, folder: lockFolder },
      resume: left,
      onRead: this.#options.reads?.begin(isCheck, left !== undefined),
      onEvent,
    }
    await runLocalPlay(request, context)
    return report
  }
}
