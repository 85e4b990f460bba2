// Reads directory trees, and writes them atomically.
import { lstatSync, mkdirSync, readdirSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { flush, inBackground, renameDurably } from './background-write.ts'
import { disk } from './durable-write.ts'

export interface TreeEntry {
  /** Below the folder, with slashes. */
  readonly path: string
  /** Links are not followed: they are other things. */
  readonly kind: 'file' | 'other'
  readonly isExecutable: boolean
  readonly bytes: number
}

/** What is below a folder, without folders themselves, in no order that means anything. */
export function* entriesBelow(
  folder: string,
  isMeant: (path: string) => boolean,
  above = '',
): Generator<TreeEntry> {
  for (const name of readdirSync(join(folder, above))) {
    const path = above === '' ? name : `${above}/${name}`
    if (!isMeant(path)) continue
    const stats = lstatSync(join(folder, path))
    if (stats.isDirectory()) yield* entriesBelow(folder, isMeant, path)
    else {
      const kind = stats.isFile() ? 'file' : 'other'
      yield { path, kind, isExecutable: (stats.mode & 0o100) !== 0, bytes: stats.size }
    }
  }
}

export interface TreeFile {
  /** Below the folder, with slashes; it must not lead out. */
  readonly path: string
  readonly isExecutable: boolean
  readonly content: Uint8Array
}

/** Makes a new folder that only its owner may enter. Returns the paths of all that it has made. */
export function writeTree(folder: string, files: readonly TreeFile[]): string[] {
  mkdirSync(folder, { mode: 0o700 })
  const made = new Set([folder])
  for (const { path, isExecutable, content } of files) {
    const whole = join(folder, path)
    for (let each = whole; !made.has(each); each = dirname(each)) made.add(each)
    mkdirSync(dirname(whole), { recursive: true, mode: 0o755 })
    const file = disk.open(whole, isExecutable ? 0o755 : 0o644)
    try {
      disk.write(file, content)
    } finally {
      disk.close(file)
    }
  }
  return [...made]
}

/**
 * Writes the tree beside its place first: when it has its name it is complete, after a power cut
 * too. Nothing but an empty folder may stand there.
 */
export function writeTreeDurably(folder: string, files: readonly TreeFile[]): Promise<void> {
  return inBackground(folder, async () => {
    const draft = join(dirname(folder), `.${basename(folder)}.new`)
    rmSync(draft, { recursive: true, force: true })
    for (const path of writeTree(draft, files)) await flush(path)
    await renameDurably(draft, folder)
  })
}
