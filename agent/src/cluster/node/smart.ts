// Asks smartctl, where it is installed, which disks are failing.
import { fileKind } from '../../shared/sys/files.ts'
import { runProgram } from '../../shared/sys/process.ts'
import { newUnitName, QUIET, rootUnit } from './transient-unit.ts'

const SMARTCTL = '/usr/sbin/smartctl'
const TIMEOUT_MS = 50_000
/** Bits of smartctl's exit code. A disk in standby is not woken, and counts as not opened. */
const NOT_OPENED = 2
const FAILING = 8
const SCRIPT = `for disk; do ${SMARTCTL} -q silent -n standby -H "/dev/$disk"; echo $?; done\n`

/** A disk that cannot be queried keeps its status from `before`. */
export async function failingDisks(
  names: readonly string[],
  before: readonly string[],
): Promise<readonly string[]> {
  if (fileKind(SMARTCTL) === undefined) return []
  const flags = ['--pipe', `--property=RuntimeMaxSec=${TIMEOUT_MS}ms`, ...QUIET]
  const argv = rootUnit(newUnitName('cluster-os-smart'), flags, ['/bin/sh', '-s', ...names])
  const ended = await runProgram(argv, { input: SCRIPT, timeoutMs: TIMEOUT_MS }).catch(() => null)
  const codes = ended?.stdout.split('\n') ?? []
  return names.filter((name, at) => {
    const code = Number(codes[at] || NOT_OPENED)
    return code & NOT_OPENED ? before.includes(name) : (code & FAILING) !== 0
  })
}
