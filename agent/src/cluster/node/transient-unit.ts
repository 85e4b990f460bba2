// Programs that may change this machine, which the agent itself may not: each as a unit of
// systemd's that is there while it runs, with the limits of none. Not here: what they do.
import { runProgram } from '../../shared/sys/process.ts'
import { randomToken } from '../../shared/sys/random.ts'

/** Journals lie with the agent's own state, and go with the package (cluster-os-mesh.service). */
const ENVIRONMENT = ['HOME=/root', 'XDG_STATE_HOME=/var/lib', 'XDG_CACHE_HOME=/var/cache']

/**
 * That a round begins and ends is no news: there are some each hour that find nothing to do. Its
 * failures are, and what it says itself. On members tasks run in such units, and what the journal
 * hears of them is theirs: there it is for looks that are likely to find nothing.
 */
export const QUIET = ['--property=LogLevelMax=notice', '--property=SyslogLevel=notice']

/** What tasks have left running goes on, as after a session by SSH. */
export const LEAVES_RUNNING = '--property=KillMode=process'

/**
 * A name that no unit had: systemd gives none again while anything of it runs, such as what a task
 * has started and left.
 */
export const newUnitName = (name: string): string => `${name}:${randomToken(4)}.service`

/**
 * Starts `cluster-os` with these words as a unit, by a new name each time; ends with its exit code
 * and leaves nothing.
 */
export function asUnit(
  name: string,
  flags: readonly string[],
  words: readonly string[],
): [string, ...string[]] {
  const own = words[0] === 'act' ? [LEAVES_RUNNING] : QUIET
  return rootUnit(newUnitName(name), [...own, ...flags], ['/usr/bin/cluster-os', ...words])
}

/** The same with any program. */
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
    // Whoever has lost its agent coordinates nothing, and is no member that does anything.
    '--property=BindsTo=cluster-os.service',
    '--property=After=cluster-os.service',
    ...ENVIRONMENT.map((word) => `--setenv=${word}`),
    ...flags,
    ...argv,
  ]
}

/** Resolves once no unit that `asUnit` has started by this name is at work any more. */
export async function stopUnit(name: string, timeoutMs: number): Promise<void> {
  await runProgram(['systemctl', 'stop', `${name}:*.service`], { timeoutMs })
}
