// Three nodes with all services and the user demo, made by the commands of a release or of this
// checkout. The environments are this checkout's, as from the stick.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { joinNodes } from '../../lab/create.ts'
import { trustLikeThisMachine } from '../../lab/environment.ts'
import { SERVICES_BASE } from '../../lab/image.ts'
import { copyPacked, packedFor } from '../../lab/packed.ts'
import { servicesOf } from '../../lab/services.ts'
import { Cluster } from './cluster.ts'
import { converge } from './kubernetes.ts'
import { type NodesOptions, startNodes } from './nodes.ts'
import { OperatorHome, type Release } from './released.ts'

export interface ReleaseLab {
  readonly cluster: Cluster
  readonly home: OperatorHome
}

export async function startRelease(
  { folder, deb }: Release,
  options: NodesOptions = {},
): Promise<ReleaseLab> {
  const packed = await packedFor(servicesOf('all'))
  const started = await startNodes(3, { base: SERVICES_BASE, ...options })
  const [cluster, home] = [Cluster.of(started), new OperatorHome(started.lab)]
  await Promise.all(cluster.up.map((node) => copyPacked(node, packed)))
  await trustLikeThisMachine(cluster.up)
  await home.signed(folder, 'cluster', 'init', '--kubernetes', 'upstream')
  await home.signed(folder, 'seed', 'create', '-o', 'seed.yml')
  const seed = readFileSync(join(home.folder, 'seed.yml'), 'utf8')
  await joinNodes(cluster.up, deb, seed)
  await cluster.ready('mesh')
  await home.contact(folder, cluster.first)
  writeFileSync(join(home.folder, 'demo'), 'correct horse\n', { mode: 0o600 })
  await home.signed(folder, 'user', 'add', 'demo', '--user-password-file', 'demo')
  await converge(cluster.first)
  return { cluster, home }
}
