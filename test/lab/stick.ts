// The packed files of the installer stick, on lab nodes. With them no node builds or fetches an
// environment of a service.
import { basename } from 'node:path'
import { packParts } from '../../images/pack.ts'
import { labDistribution } from '../../lab/agents.ts'
import { $ } from '../../lab/command.ts'
import type { TestNode } from './nodes.ts'

/** Where the installer leaves them. */
export const PACKED = '/var/lib/cluster-os-image/packed'

/** Call it before the nodes start, as a build beside them would starve them. */
export async function packedFor(services: readonly string[]): Promise<string[]> {
  return (await packParts(labDistribution(), services)).flatMap(({ files }) => files)
}

export async function copyPacked(node: TestNode, files: readonly string[]): Promise<void> {
  await node.read(`mkdir -p ${PACKED}`)
  for (const file of files) await $`docker cp ${file} ${node.container}:${PACKED}/${basename(file)}`
}
