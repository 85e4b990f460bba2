// The environments of `make up`. A new lab gets them packed; in a running lab a node builds them.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { $ } from '../tooling/command.ts'
import { say } from '../tooling/say.ts'
import type { NodeDescription } from './node.ts'
import { LAB_ENVIRONMENT, packedForLab } from './packed.ts'
import { ROOT } from './site.ts'

const AUTHORITIES = '/etc/ssl/certs/ca-certificates.crt'
/** update-ca-certificates, which the role system runs, rebuilds the list with this folder. */
const ADDED_AUTHORITIES = '/usr/local/share/ca-certificates'
const RESOLVERS = ['/etc/resolv.conf', '/run/systemd/resolve/resolv.conf']

/** Nodes reach the internet through this machine, and so through its proxy, if it has one. */
export async function trustLikeThisMachine(nodes: readonly NodeDescription[]): Promise<void> {
  if (!existsSync(AUTHORITIES)) return
  const input = readFileSync(AUTHORITIES, 'utf8')
  const script = `mkdir -p ${ADDED_AUTHORITIES} && tee ${ADDED_AUTHORITIES}/lab.crt >${AUTHORITIES}`
  for (const { container } of nodes) await $({ input })`docker exec -i ${container} sh -c ${script}`
}

/**
 * Gives pods this machine's name servers, as Docker's resolver answers only on a node's loopback.
 * Call it before the agents start.
 */
export async function resolveInPods(nodes: readonly NodeDescription[]): Promise<void> {
  const servers = RESOLVERS.filter((path) => existsSync(path))
    .map((path) => readFileSync(path, 'utf8').match(/^nameserver\s+(?!127\.)\d+(\.\d+){3}/gm))
    .find(Boolean)
  if (!servers) return
  const script = 'printf "%s\\n" "$@" >/etc/resolv.pods.conf'
  for (const { container } of nodes) await $`docker exec ${container} sh -c ${script} sh ${servers}`
}

/** None where this machine cannot pack, as without root. */
export async function tryPacking(services: readonly string[]): Promise<string[]> {
  if (!services.includes('environments')) return []
  say('preparing the packed environments, which takes minutes unless they are cached')
  try {
    return await packedForLab(services)
  } catch (error) {
    say(`warning: the nodes will build the environments, as packing failed: ${String(error)}`)
    return []
  }
}

/** Unless the cluster has it. `signing`: the flags for the operator's key. */
export async function addLabEnvironment(
  nodes: readonly NodeDescription[],
  signing: readonly string[],
): Promise<void> {
  const container = nodes[0]?.container ?? ''
  const listed = await $`docker exec ${container} cluster-os env list --json`
  const known = JSON.parse(listed.stdout) as { name: string; versions: { state: string }[] }[]
  const [newest] = known.find(({ name }) => name === LAB_ENVIRONMENT)?.versions ?? []
  if (newest !== undefined && newest.state !== 'failed') return
  say(`adding the environment ${LAB_ENVIRONMENT}, which a node will build`)
  const input = readFileSync(join(ROOT, 'examples/environments/demo.yml'), 'utf8')
  await $({ input })`docker exec -i ${container} sh -c ${'cat > /root/demo.yml'}`
  const words = ['env', 'add', LAB_ENVIRONMENT, '/root/demo.yml', ...signing]
  await $`docker exec ${container} cluster-os ${words}`
}
