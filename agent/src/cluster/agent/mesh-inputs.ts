// What the mesh takes from this node's view of the cluster.
import { tunnelHosts } from '../node/live-inventory.ts'
import type { MemberView } from '../node/member-view.ts'
import type { Placement } from '../placement/placement.ts'
import { type LocalView, meshData } from '../rollout/inputs.ts'
import type { Preview } from '../rollout/preview.ts'
import { MESH } from '../services/builtin-roles.ts'
import { memberList } from '../services/mesh/member-list.ts'
import type { MeshInputs } from '../services/mesh/mesh.ts'

/** The agent asks several times for each change, and every change makes a new placement. */
const known = new WeakMap<Placement, MeshInputs>()

/** `sleepers`: those that gossip has forgotten. They keep their tunnels. */
export function meshInputs(view: LocalView, sleepers: readonly MemberView[]): MeshInputs {
  const inputs = known.get(view.placement) ?? makeInputs(view, sleepers)
  known.set(view.placement, inputs)
  return inputs
}

function makeInputs(view: LocalView, sleepers: readonly MemberView[]): MeshInputs {
  const { cluster_os_hosts: names = [], cluster_os_ports: ports } = meshData(view)
  const { wireguardKey, overlayIpv4, addresses } = view.self
  const revoked = new Set(view.nodes.flatMap(({ id, state }) => (state === 'revoked' ? [id] : [])))
  const members = [...view.placement.members, ...sleepers].filter(({ id }) => !revoked.has(id))
  return {
    list: memberList(members, names as string[]),
    settings: JSON.stringify([wireguardKey, overlayIpv4, tunnelHosts(addresses), ports]),
  }
}

/** Gives the mesh's dry run the list under the new configuration, in place of the agent's file. */
export function withList(preview: Preview, { list }: MeshInputs): Preview {
  const steps = preview.steps.map((step) => {
    if (!('work' in step) || step.work.role !== MESH) return step
    const localData = { ...step.work.localData, cluster_os_mesh_list: list }
    return { ...step, work: { ...step.work, localData } }
  })
  return { ...preview, steps }
}
