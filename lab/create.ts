// The one way in which nodes become a cluster, for `make up` and for the tests.
import { installAgent, type Operator, putSeed } from './agents.ts'
import { resolveInPods, trustLikeThisMachine } from './environment.ts'
import { type FirstUsers, putFounding, signFounding } from './founding.ts'
import type { NodeDescription } from './node.ts'
import { addSecondName, copyPacked } from './packed.ts'
import type { Lab } from './site.ts'

export interface NewCluster {
  readonly lab: Lab
  readonly operator: Operator
  readonly services: readonly string[]
  readonly deb: string
  /** Packed environments, which the nodes get as from the installer stick. */
  readonly packed: readonly string[]
  /** With them the nodes start with a first configuration, which `completeFounding` then signs in. */
  readonly users?: FirstUsers
}

/** Returns when the agents have their seeds, and so before they have found each other. */
export async function createCluster(
  nodes: readonly NodeDescription[],
  { lab, operator, services, deb, packed, users }: NewCluster,
): Promise<void> {
  await shareNetworkSettings(nodes)
  await Promise.all(nodes.map((node) => copyPacked(node, packed)))
  await addSecondName(nodes, packed)
  const seed = newSeed(operator)
  if (users !== undefined && services.includes('users')) {
    await putFounding(nodes, await signFounding(lab, operator, seed, services, users))
  }
  await joinNodes(nodes, deb, seed)
}

/** A seed's name stays taken when its nodes are gone, so each gets a new one. */
export const newSeed = (operator: Operator): string => operator.seed(`up-${Date.now()}`)

/** Gives the nodes this machine's certificate authorities and name servers. */
export async function shareNetworkSettings(nodes: readonly NodeDescription[]): Promise<void> {
  await trustLikeThisMachine(nodes)
  await resolveInPods(nodes)
}

/**
 * The seeds come last, as machines are switched on with their package. Otherwise the first agents
 * make a mesh of two while the others unpack on the same processors, and must make it again.
 */
export async function joinNodes(
  nodes: readonly Pick<NodeDescription, 'container'>[],
  deb: string,
  seed: string,
): Promise<void> {
  await Promise.all(nodes.map(({ container }) => installAgent(container, deb, undefined, true)))
  await Promise.all(nodes.map(({ container }) => putSeed(container, seed)))
}
