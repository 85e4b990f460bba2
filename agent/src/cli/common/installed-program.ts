// The command that checks whether a host has the same installed package as this program, and starts
// it there.
import { dirname, join } from 'node:path'
import { SHARED_FOLDER } from '../../cluster/services/builtin-roles.ts'
import type { ExecutorRequest } from '../../engine/executor/launch.ts'
import { fileKind, readTextIfThere } from '../../shared/sys/files.ts'

/** The file beside the programs that holds their digest, so that nobody has to sum them up. */
export const DIGEST = 'digest'

/** Where a package has its parts, and where systemd listens for sessions of root's. */
const LIB = '/usr/lib/cluster-os'
const SOCKET = '/run/cluster-os-executor/socket'
/** There while an executor runs that sessions can join. */
export const RUNNING = '/run/cluster-os-executor/running'

/** The folder with the shipped playbooks: of a checkout, an installation by npm, or the package. */
export function installationFolder(): string {
  // This file is in agent/src/cli/common, or bundled in dist.
  const up = import.meta.dirname.endsWith('/cli/common') ? '../../../..' : '..'
  const folder = join(import.meta.dirname, up)
  return fileKind(join(folder, 'playbooks')) === 'folder' ? folder : SHARED_FOLDER
}

export function digestBeside(program: string): string | undefined {
  const digest = readTextIfThere(join(dirname(program), DIGEST))?.trim()
  return /^[0-9a-f]{64}$/.test(digest ?? '') ? digest : undefined
}

/** How a program that comes from a package, or is built as one, asks hosts for the same. */
export function packagedExecutor(program: string): ExecutorRequest | undefined {
  const digest = digestBeside(program)
  if (digest === undefined) return undefined
  return { program: (isNear) => startScript(digest, isNear) }
}

/** One that is running is joined; near hosts have one started for the next time. */
function startScript(digest: string, isNear: boolean): string {
  const join = `perl ${LIB}/relay ${SOCKET} "$mark" ${digest}`
  const start = isNear
    ? `[ -e ${RUNNING} ] && exec ${join}; ${join} </dev/null >/dev/null 2>&1 &`
    : `${join} && exit; echo "$mark ready"; exec /usr/bin/cluster-os executor`
  return `if read -r d <${LIB}/${DIGEST} && [ "$d" = ${digest} ]; then ${start}\nfi 2>/dev/null`
}
