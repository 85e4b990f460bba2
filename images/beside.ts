// Puts the packed parts and their index beside the image.
import { copyFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import {
  indexFileOf,
  type PackedIndex,
  type Part,
  readIndex,
} from '../agent/src/cli/image/packed.ts'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { writeSums } from '../tooling/step.ts'

export function distributionNamed(name: string): string {
  if (['upstream', 'k3s', 'both'].includes(name)) return name
  throw new ClusterError('USAGE', `KUBERNETES=${name} is not known`, {
    hint: 'upstream, k3s or both',
  })
}

/** The names of the index and of the files that it lists. */
export const packedNames = (image: string): string[] => [
  basename(indexFileOf(image)),
  ...(readIndex(image)?.parts.flatMap(({ files }) => files) ?? []),
]

export async function putBeside(image: string, parts: readonly Part[]): Promise<void> {
  const folder = dirname(image)
  for (const name of packedNames(image)) rmSync(join(folder, name), { force: true })
  for (const file of parts.flatMap(({ files }) => files)) {
    copyFileSync(file, join(folder, basename(file)))
  }
  const named = parts.map((part) => ({ ...part, files: part.files.map((file) => basename(file)) }))
  const index: PackedIndex = { format: 1, parts: named }
  writeFileSync(indexFileOf(image), `${JSON.stringify(index, null, 2)}\n`)
  await writeSums(folder)
}
