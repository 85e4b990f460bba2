// Three nodes at once read a data set of small files, in random order and from a cold cache.
import { writeFileSync } from 'node:fs'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Cluster } from '../../lab/cluster.ts'
import { Environments } from '../../lab/environments.ts'
import { type Row, timed } from '../ratios.ts'

const FILES = 20_000
/** /shared gets only so many, and its time is scaled: writing all would take ten minutes. */
const SAMPLE = 1000
const [DATA, LOCAL, SHARED] = ['/opt/cluster-os/data/small', '/srv/small', '/shared/small']

/** 4 KB each, of text that compresses to half. */
const WRITE = `import os, sys
for n in range(int(sys.argv[2])):
    os.makedirs(f"{sys.argv[1]}/{n // 200}", exist_ok=True)
    with open(f"{sys.argv[1]}/{n // 200}/{n}", "w") as file: file.write(os.urandom(2000).hex())`
const READ = `import random, sys
for n in random.sample(range(int(sys.argv[2])), int(sys.argv[2])):
    with open(f"{sys.argv[1]}/{n // 200}/{n}", "rb") as file: assert len(file.read()) == 4000`

const python = (program: string, folder: string, files: number): string =>
  `python3 -c ${quoteWord(program)} ${folder} ${files}`

export function dataSetRows(cluster: Cluster): Row[] {
  async function fill(): Promise<void> {
    for (const node of cluster.up) await node.read(python(WRITE, LOCAL, FILES))
    await cluster.first.read(python(WRITE, SHARED, SAMPLE))
    await (await Environments.on(cluster.first, cluster)).operated(`data add small ${LOCAL}`)
    await cluster.first.read('sync')
  }

  async function read(folder: string, files: number): Promise<number> {
    writeFileSync('/proc/sys/vm/drop_caches', '3')
    for (const node of cluster.up) await node.read(python(READ, folder, 0))
    const times = cluster.up.map((node) => timed(node, python(READ, folder, files)))
    return (Math.max(...(await Promise.all(times))) * FILES) / files
  }

  let filled: Promise<void> | undefined
  const row = (id: string, peer: string, target: number, folder: string, files: number): Row => ({
    id,
    title: 'three nodes each read a data set of 20,000 files',
    peer,
    unit: 's',
    target,
    prepare: () => (filled ??= fill()),
    measure: async () => [await read(DATA, FILES), await read(folder, files)],
  })
  return [
    row('data', 'a local folder', 1.5, LOCAL, FILES),
    row('data-shared', '`/shared`, scaled from 1,000 files', 0.1, SHARED, SAMPLE),
  ]
}
