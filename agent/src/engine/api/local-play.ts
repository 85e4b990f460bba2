// Runs one play on this machine for a program, which receives the run's events. Nobody is asked
// anything, and nothing is printed.

import { type Inventory, LIVE } from '../inventory/inventory.ts'
import type { Journal } from '../journal/journal.ts'
import { loadPlaybook } from '../playbook/load.ts'
import type { RunEvent } from '../run/events/events.ts'
import type { CommandContext } from './context.ts'
import { checkPatterns, type RunFlags, runLoaded } from './run.ts'
import { inventoryOf, keyringOf, memberSourceOptions, runOptions } from './run-flags.ts'

export interface LocalPlay {
  readonly playbook: string
  /** The play's index in the playbook, from 0. */
  readonly play: number
  /** This machine's name in the inventory. */
  readonly host: string
  readonly readInventory: NonNullable<CommandContext['readMembers']>
  /** JSON objects with the precedence of `-e`; later ones win. */
  readonly extraVars: readonly string[]
  readonly isCheck: boolean
  /** Holds the journal and the pending handlers. */
  readonly stateFolder: string
  /** How long to wait for the host lock, and its folder if that is not the default. */
  readonly lock: { readonly waitSeconds: number; readonly folder?: string | undefined }
  /** A stopped run to continue. Fails with MOVED if its files changed; the inventory may change. */
  readonly resume?: Journal | undefined
  /** Events hold secrets as they are. `run-end` comes before the journal is closed. */
  readonly onEvent: (event: RunEvent) => void
  /**
   * Gets the name of each variable that the play looks up. Any use of another host is `hostvars`,
   * and `'web' in group_names` is `group_names:web`.
   */
  readonly onRead?: ((name: string) => void) | undefined
}

/** Returns the exit code that `cluster-os run` would have. */
export async function runLocalPlay(request: LocalPlay, caller: CommandContext): Promise<number> {
  const { playbook: file, play, stateFolder, resume, onEvent } = request
  const context = { ...caller, stateFolder, readMembers: request.readInventory }
  const flags = flagsOf(request)
  const keyring = await keyringOf(flags, context)
  const whole = loadPlaybook(file, memberSourceOptions(keyring, flags))
  const playbook = { ...whole, plays: whole.plays.filter(({ index }) => index === play) }
  // The play's pattern may name other hosts that are absent; they do not concern this one.
  const inventory: Inventory = {
    ...(await inventoryOf(flags, context, keyring)),
    onMissing: () => undefined,
  }
  const onRead = (name: string, host = request.host): void => {
    request.onRead?.(name)
    if (host !== request.host && inventory.hosts.has(host)) request.onRead?.('hostvars')
  }
  const given = await runOptions(flags, context, inventory, keyring)
  const options = { ...given, isLocalNear: true, onRead }
  checkPatterns(playbook, options)
  const run = {
    files: [file],
    flags,
    playbooks: [playbook],
    inventory,
    resumed: resume && { journal: resume, isForced: false, isLive: true },
    startReport: () => ({ report: onEvent, stop: () => undefined }),
  }
  return runLoaded(run, options, context)
}

/** The request in the form in which a journal stores the settings of its run. */
function flagsOf({ play, host, extraVars, isCheck, lock }: LocalPlay): RunFlags {
  return {
    inventory: [LIVE],
    limit: host,
    connection: 'local',
    extraVars,
    diff: true,
    verbosity: 0,
    waitLease: String(lock.waitSeconds),
    ...(lock.folder === undefined ? {} : { leaseFolder: lock.folder }),
    play,
    ...(isCheck ? { check: true } : {}),
  }
}
