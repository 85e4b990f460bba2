// cluster-os config seal: encrypts a value for the configuration, which may then be committed to
// git.
import { sealValue } from '../../cluster/config/sealed.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { readText } from '../../shared/sys/files.ts'
import { type OperatingFlags, operatorFolder } from '../common/operator-keys.ts'

/** The value is a file's content without its last newline, or is asked for. */
export async function sealCommand(
  file: string | undefined,
  flags: OperatingFlags,
  context: CommandContext,
): Promise<number> {
  const { discoverySecret } = operatorFolder(flags, context).cluster()
  const value =
    file === undefined
      ? await context.askSecret('Value to seal: ')
      : readText(file).replace(/\r?\n$/, '')
  if (value === '') {
    throw new ClusterError('USAGE', 'the value to seal is empty', {
      hint: 'cluster-os config seal FILE',
    })
  }
  context.write(`${sealValue(value, discoverySecret)}\n`)
  return 0
}
