// The agent's side of agent/package/leader, the privileged program that runs a leader's units. That
// program kills them when the deadline in its folder passes, so a hung agent cannot keep them
// alive.

import { join } from 'node:path'
import { serveUnix, type UnixServer } from '../../shared/net/unix.ts'
import { makeFolders, readTextIfThere, removeFile, writeAtomic } from '../../shared/sys/files.ts'
import { streamProgram } from '../../shared/sys/pipe.ts'
import { runProgram } from '../../shared/sys/process.ts'

export interface GuardSpec {
  readonly units: readonly string[]
  readonly state: readonly string[]
  readonly address: string | undefined
}

export interface RunningGuard {
  /** Resolves to the reason once the units have stopped. */
  readonly ended: Promise<string>
  /** `deadlineMs`: since boot. */
  extend(deadlineMs: number): void
  /** Why the service is not ready; undefined while it is. */
  failure(): string | undefined
  /** True until systemd has started all units, or has failed to. */
  isStarting(): boolean
  /** Stops the units in order, and takes a last snapshot. */
  stop(): Promise<void>
  kill(): void
}

/** `restore`: the newest snapshot. It replaces the state, unless that is known to be as new. */
export type Guard = (
  spec: GuardSpec,
  restore: string | undefined,
  deadlineMs: number,
) => RunningGuard

export interface GuardFolders {
  /** Holds the deadline and health files; on a tmpfs. */
  readonly run: string
  /** Where snapshots are written. */
  readonly spool: string
  /** This node's short id, as used in the names of its snapshots. */
  readonly maker: string
}

const PROGRAM = '/usr/lib/cluster-os/leader'
const SYSTEMCTL_MS = 120_000

function commandOf(
  unit: string,
  role: string,
  environment: Record<string, string>,
): [string, ...string[]] {
  const properties = [
    'KillMode=mixed',
    'TimeoutStopSec=60',
    // At a shutdown the agent stops first, so that it can send the last snapshot and hand over.
    'Before=cluster-os.service',
    `ExecStopPost=${PROGRAM} kill`,
    // It exists while this node leads, so that units can assert that.
    `RuntimeDirectory=cluster-os-leader/${role}`,
    'Nice=-10',
    'OOMScoreAdjust=-900',
    'LimitCORE=0',
  ]
  return [
    'systemd-run',
    '--quiet',
    '--collect',
    '--wait',
    `--unit=${unit}`,
    '--slice=clusteros.slice',
    `--description=Leader of the role ${role}`,
    ...properties.map((property) => `--property=${property}`),
    ...Object.entries(environment).map(([name, value]) => `--setenv=${name}=${value}`),
    PROGRAM,
  ]
}

/** Why the guard's last snapshot has failed, if it has. */
export const snapshotFailure = (run: string): string | undefined =>
  readTextIfThere(join(run, 'unsaved'))

/** Answers each line with `ok`, or with the reason why the commit has failed. */
const serveCommits = (path: string, commit: () => Promise<void>): Promise<UnixServer> =>
  serveUnix(path, (_, answer) => {
    void commit()
      .then(
        () => 'ok',
        (error: Error) => error.message,
      )
      .then((text) => answer.write(text) && answer.end())
  })

/**
 * `readyOf`: the `leader_ready` program; its path changes with each bundle. `commit`: the service
 * waits for its last snapshot to be safe.
 */
export function systemdGuard(
  role: string,
  { run, spool, maker }: GuardFolders,
  readyOf: () => string | undefined,
  commit: () => Promise<void>,
): Guard {
  const unit = `cluster-os-leader-${role}.service`
  const stopUnit = () => runProgram(['systemctl', 'stop', unit], { timeoutMs: SYSTEMCTL_MS })
  const write = (name: string, text: string): void => {
    try {
      makeFolders(run)
      writeAtomic(join(run, name), Buffer.from(text), 0o600)
    } catch {
      // The last deadline stands, and the service stops then.
    }
  }
  const extend = (deadlineMs: number): void =>
    write('deadline', `${deadlineMs / 1000}\n${readyOf() ?? ''}`)
  return ({ units, state, address = '' }, restore = '', deadlineMs) => {
    const environment = {
      UNITS: units.join(' '),
      STATE: state.join(' '),
      ADDRESS: address,
      RESTORE: restore,
      RUN: run,
      SPOOL: spool,
      MAKER: maker,
    }
    let isWanted = true
    for (const name of ['health', 'stop', 'unsaved']) removeFile(join(run, name))
    const start = async (): Promise<string> => {
      // Stop any guard left by an earlier agent.
      await stopUnit()
      removeFile(join(run, 'health'))
      if (!isWanted) return 'stopped'
      const commits = await serveCommits(join(run, 'commit'), commit)
      const { input, output, ending } = streamProgram(commandOf(unit, role, environment))
      output.end()
      input.resume()
      const end = await ending.finally(() => commits.close())
      return end === 'ended with 75' ? 'its lease has ended' : `${end}; see: journalctl -u ${unit}`
    }
    extend(deadlineMs)
    const ended = start().catch((error: unknown) => String(error))
    return {
      ended,
      extend,
      failure: () => {
        const health = readTextIfThere(join(run, 'health')) ?? 'starting'
        return health === 'ok' ? undefined : health
      },
      isStarting: () => readTextIfThere(join(run, 'health')) === undefined,
      kill: () => {
        isWanted = false
        extend(0)
      },
      stop: async () => {
        isWanted = false
        // A file, as a signal could come before the unit has started.
        write('stop', '')
        await ended
      },
    }
  }
}
