// A file of the host that is copied to the controller, for fetch and synchronize.
import { createHash } from 'node:crypto'
import { LARGE_FILE_BYTES, LargeFile } from '../../../shared/sys/large-files.ts'
import type { FileState } from '../../host/host.ts'
import { known, type ModuleContext } from './module.ts'

interface Digests {
  readonly sha1: string
  readonly md5: string
}

export interface Download {
  /** The file on the controller. */
  readonly dest: string
  readonly isChanged: boolean
  /** Undefined for a large file that is still to come. */
  readonly digests: Digests | undefined
  /** Writes the file; never called in check mode. */
  run(): Promise<Digests>
}

/** A large file is streamed once it is known to differ; any other is read at once. */
export async function planDownload(
  { host, controller }: ModuleContext,
  path: string,
  state: FileState,
  { folder, name }: { folder: string; name: string },
): Promise<Download> {
  const dest = controller.outputPath(folder, name)
  const sizeBytes = known(state.sizeBytes)
  if (sizeBytes <= LARGE_FILE_BYTES) {
    const content = known(await host.read(path)) ?? Buffer.alloc(0)
    const digest = (kind: string): string => createHash(kind).update(content).digest('hex')
    const digests = { sha1: digest('sha1'), md5: digest('md5') }
    const isChanged = controller.readIfThere(dest)?.equals(content) !== true
    if (isChanged && host.isOverlay) controller.planFile(dest, content)
    const run = (): Promise<Digests> => {
      controller.writeFile(folder, name, content)
      return Promise.resolve(digests)
    }
    return { dest, isChanged, digests, run }
  }
  const own = controller.sizeOf(dest) === sizeBytes ? new LargeFile(dest) : undefined
  const isChanged = own === undefined || own.sha1 !== known(await host.checksum(path, 'sha1'))
  if (isChanged && host.isOverlay) controller.planFile(dest, undefined)
  const run = async (): Promise<Digests> => {
    const [sha1, md5] = [createHash('sha1'), createHash('md5')]
    await controller.streamFile(folder, name, (write) =>
      host.download(path, (chunk) => {
        sha1.update(chunk)
        md5.update(chunk)
        write(chunk)
      }),
    )
    return { sha1: sha1.digest('hex'), md5: md5.digest('hex') }
  }
  return { dest, isChanged, digests: isChanged ? undefined : own, run }
}
