// The external programs that write a stick.
import { delimiter, join } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { environment } from '../../shared/sys/env.ts'
import { isExecutable } from '../../shared/sys/files.ts'
import { runProgram } from '../../shared/sys/process.ts'

/** Each program with its Debian package. */
const TOOLS = { sfdisk: 'fdisk', 'mkfs.vfat': 'dosfstools', mcopy: 'mtools' }
/** 4 GiB at the 1 MiB/s of a very slow stick. */
const LIMIT_MS = 4_096_000

/** The PATH of an ordinary user has no sbin on Debian. */
const searchPath = (): string => [environment('PATH') ?? '', '/usr/sbin', '/sbin'].join(delimiter)

export function checkTools(): void {
  const folders = searchPath().split(delimiter)
  const missing = Object.entries(TOOLS).filter(
    ([name]) => !folders.some((folder) => isExecutable(join(folder, name))),
  )
  if (missing.length === 0) return
  throw new ClusterError('USAGE', `usb needs ${missing.map(([name]) => name).join(', ')}`, {
    hint: `on Debian and Ubuntu: sudo apt-get install ${missing.map(([, deb]) => deb).join(' ')}`,
  })
}

export async function runTool(
  argv: readonly [string, ...string[]],
  input: string | Uint8Array = '',
): Promise<string> {
  // mtools converts file names by the locale.
  const env = { PATH: searchPath(), LC_ALL: 'C.UTF-8', MTOOLS_SKIP_CHECK: '1' }
  const { code, stdout, stderr } = await runProgram(argv, { input, env, timeoutMs: LIMIT_MS })
  if (code === 0) return stdout
  throw new ClusterError('FILE_UNREADABLE', `${argv[0]} failed: ${stderr.trim()}`, {
    hint: 'check that the target is writable and has room; a device needs root',
  })
}
