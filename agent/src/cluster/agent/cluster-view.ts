// This node's picture of the cluster: its members, their names and groups, and where the roles run.
import { join } from 'node:path'
import { fileStamp } from '../../shared/sys/files.ts'
import type { Desired } from '../config/document.ts'
import { VOTERS } from '../election/reconfiguration.ts'
import { acceptedAt } from '../gate/members.ts'
import { absentView, type MemberView, memberViews } from '../node/member-view.ts'
import { Directory } from '../placement/directory.ts'
import { type Placement, place, selfIn } from '../placement/placement.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { RoleWork } from '../reconciler/assignment.ts'
import { type LocalView, opener } from '../rollout/inputs.ts'
import { isLive } from '../services/first-choices.ts'
import type { Sleep } from '../sleep/sleep.ts'
import type { ServicesPort } from './services-port.ts'

export class ClusterView {
  readonly directory: Directory
  readonly #port: ServicesPort
  readonly #sleepers: Sleep['sleepers']
  readonly #isLive: boolean
  #placement: Placement | undefined

  constructor(port: ServicesPort, sleepers: Sleep['sleepers'], isRevoked: (id: NodeId) => boolean) {
    const { clock, settings, network } = port
    this.#port = port
    this.#sleepers = sleepers
    this.#isLive = isLive(network.network.services)
    const joinedMs = fileStamp(join(settings.identity, 'cluster'))?.modifiedMs ?? 0
    this.directory = new Directory({
      clock,
      folder: settings.state,
      sinceS: Math.floor(joinedMs / 1000),
      isRevoked,
      isAsleep: (id) => sleepers.isAsleep(id),
      isLive: this.#isLive,
    })
  }

  /** Cached until `invalidate`. */
  get placement(): Placement {
    this.#placement ??= this.#place(this.#active())
    return this.#placement
  }

  invalidate(): void {
    this.#placement = undefined
  }

  /** Always recomputed, because not every change to a record raises an event. */
  members(): MemberView[] {
    this.invalidate()
    const { members } = this.placement
    return [...members, ...this.#sleepers.forgotten(members)]
  }

  /** The members that are down, and that gossip has forgotten. */
  absent(): MemberView[] {
    const { trustStore, network } = this.#port.network
    return this.directory
      .absent(this.placement.members)
      .map((node) => absentView(node, trustStore, network))
  }

  /** What the roles' inputs are made from. */
  local(): LocalView {
    return this.#view(this.#active(), this.placement)
  }

  /** The same, if another configuration were active. */
  predicted(desired: Desired, works: readonly RoleWork[]): LocalView {
    const choices = this.directory.predictChoices(this.placement.members, desired.groups)
    const next = { desired, works, choices }
    return this.#view(next, this.#place(next))
  }

  /** Chooses the members of groups with a `count`. True while the result can change with no event. */
  updateChoices(): boolean {
    const { desired, elections, token } = this.#port
    const [{ groups }, { members }] = [desired(), this.placement]
    const mandate = elections()?.core.mandates.of(VOTERS)?.body
    const chooser = mandate && { ...mandate, hasLease: token(VOTERS) !== undefined }
    const isChoosing =
      groups !== undefined && this.directory.updateChoices(members, groups, chooser)
    this.invalidate()
    // Gossip raises no event when it forgets a node, which then counts as having left.
    return isChoosing || (this.#isLive && members.some(({ state }) => state === 'dead'))
  }

  #active(): Configured {
    const { desired, works } = this.#port
    return { desired: desired(), works: works(), choices: this.directory.choices }
  }

  #place({ desired, works, choices }: Configured): Placement {
    const { gossip, trustStore, network } = this.#port.network
    return place({
      members: this.#sleepers.mark(memberViews(gossip, trustStore, network)),
      works,
      groups: desired.groups ?? {},
      choices,
      acceptedAt: (id) => acceptedAt(id, trustStore),
      mandateOf: (role) => this.#port.elections()?.core.mandates.of(role)?.body,
    })
  }

  #view({ desired, works, choices }: Configured, placement: Placement): LocalView {
    const { members } = placement
    return {
      self: selfIn(placement),
      placement,
      desired,
      nodes: this.directory.nodes(members),
      groups: this.directory.groups(members, desired.groups ?? {}, choices),
      works,
      secrets: this.#port.secrets,
      open: opener(desired, this.#port.network.network.discoverySecret),
    }
  }
}

interface Configured {
  readonly desired: Desired
  readonly works: readonly RoleWork[]
  readonly choices: Directory['choices']
}
