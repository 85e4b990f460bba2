// Finds and checks the files that the installer gets, on a stick or over the network.
import { basename, dirname, join, resolve } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { fileKind, readTextIfThere } from '../../shared/sys/files.ts'
import { LargeFile } from '../../shared/sys/large-files.ts'
import { choosePacked, indexFileOf, readIndex, siteFiles } from './packed.ts'
import type { Stick } from './stick.ts'

/** `own`: the files that came with the image. `notes`: what will need internet. */
export async function packedFor(
  image: string,
  services: readonly string[],
  env: readonly string[] = [],
): Promise<{ own: string[]; packed: Stick['packed']; notes: string[] }> {
  const index = readIndex(image)
  if (index === undefined) {
    const lack = `there is no ${basename(indexFileOf(image))} beside the image`
    if (env.length > 0) {
      const hint = 'copy the whole folder, or build the image again with make image'
      throw new ClusterError('USAGE', `--env cannot be used, as ${lack}`, { hint })
    }
    return { own: [], packed: new Map(), notes: [`services may need internet: ${lack}`] }
  }
  const { files: own, missing } = choosePacked(image, index, services)
  for (const file of [...own, ...env]) checkSource(file)
  const named = own.map((file) => [basename(file), file] as const)
  const notes = missing.map(
    ({ service, title }) => `${service} will need internet: the image's folder lacks ${title}`,
  )
  return {
    own,
    packed: new Map([...named, ...(await siteFiles(env.map((file) => resolve(file))))]),
    notes: notes.length > 0 ? notes : ["the cluster's services need no internet"],
  }
}

export function checkSource(file: string): void {
  if (fileKind(file) !== 'file') {
    throw new ClusterError('FILE_UNREADABLE', `there is no file ${file}`, {
      hint: 'check the name; an image needs the other files of its folder beside it',
    })
  }
}

/** Returns its SHA-256. */
export function verify(file: string): string {
  const sums = join(dirname(file), 'SHA256SUMS')
  const listed = (readTextIfThere(sums) ?? '')
    .split(/\r?\n/)
    .find((line) => line.slice(66) === basename(file))
  if (listed?.slice(0, 64) === new LargeFile(file).digest('sha256')) return listed.slice(0, 64)
  const what = listed === undefined ? 'is not listed in' : 'is damaged: it does not match'
  throw new ClusterError('FILE_UNREADABLE', `${file} ${what} ${sums}`, {
    hint: 'copy the image, its installer and SHA256SUMS again, or build them with make image',
  })
}

export function checkedSerials(serials: readonly string[] = []): readonly string[] {
  const bad = serials.find((serial) => !/^[!-"$-~][ -~]*$/.test(serial))
  if (bad !== undefined) {
    throw new ClusterError('USAGE', `--erase-disk ${bad} is not a serial number`, {
      hint: 'the installer lists them, and so does: lsblk -d -o PATH,SERIAL',
    })
  }
  return serials
}
