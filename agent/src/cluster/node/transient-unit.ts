// Runs programs as transient systemd units, outside the agent's sandbox, so that they can change
// the machine.
import { runProgram } from '../../shared/sys/process.ts'
import { randomToken } from '../../shared/sys/random.ts'

/**
 * Puts run journals beside the agent's state, removed with the package (cluster-os-mesh.service).
 */
const ENVIRONMENT = ['HOME=/root', 'XDG_STATE_HOME=/var/lib', 'XDG_CACHE_HOME=/var/cache']

/**
 * Keeps a unit's start and stop out of the journal, because several rounds an hour change nothing.
 * Failures and the unit's own output are still logged. Units that run tasks must not filter the
 * tasks' logging, so they use this only for checks that will probably find nothing.
 */
export const QUIET = ['--property=LogLevelMax=notice', '--property=SyslogLevel=notice']

/** Processes that tasks leave behind keep running, as they do after an SSH session. */
export const LEAVES_RUNNING = '--property=KillMode=process'

/**
 * A unique unit name. systemd does not reuse a name while any process of the unit is alive, such as
 * one that a task left behind.
 */
export const newUnitName = (name: string): string => `${name}:${randomToken(4)}.service`

/**
 * The command that runs `cluster-os` with the arguments `words` in a uniquely named unit. It exits
 * with the program's code, and the unit is then removed.
 */
export function asUnit(
  name: string,
  flags: readonly string[],
  words: readonly string[],
): [string, ...string[]] {
  const own = words[0] === 'act' ? [LEAVES_RUNNING] : QUIET
  return rootUnit(newUnitName(name), [...own, ...flags], ['/usr/bin/cluster-os', ...words])
}

/** The command that runs any program as root in a transient unit. */
export function rootUnit(
  unit: string,
  flags: readonly string[],
  argv: readonly string[],
): [string, ...string[]] {
  return [
    'systemd-run',
    '--quiet',
    '--collect',
    '--wait',
    `--unit=${unit}`,
    '--property=LimitCORE=0',
    // Stop with the agent: without it, this node is neither a coordinator nor an active member.
    '--property=BindsTo=cluster-os.service',
    '--property=After=cluster-os.service',
    ...ENVIRONMENT.map((word) => `--setenv=${word}`),
    ...flags,
    ...argv,
  ]
}

/** Stops all units that `asUnit` started under this name, and waits for them. */
export async function stopUnit(name: string, timeoutMs: number): Promise<void> {
  await runProgram(['systemctl', 'stop', `${name}:*.service`], { timeoutMs })
}
