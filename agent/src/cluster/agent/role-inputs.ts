// What reaches a role from other nodes while it runs: their published values, and artifacts.
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import type { Clock } from '../../shared/sys/clock.ts'
import { Artifacts, briefOfArtifact } from '../artifacts/artifacts.ts'
import type { Source } from '../artifacts/download.ts'
import type { Desired } from '../config/document.ts'
import type { Gate } from '../gate/gate.ts'
import { isPresent } from '../node/member-view.ts'
import { brief, type RoleReport } from '../node/published.ts'
import type { KnownNode } from '../placement/directory.ts'
import type { PlacedMember } from '../placement/placement.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { RoleSpec } from '../reconciler/assignment.ts'
import type { Obstacle } from '../rollout/obstacle.ts'
import type { NodeProgress } from '../rollout/progress.ts'
import { publishByUnit, type Readiness } from '../rollout/readiness.ts'
import type { Stamp } from '../rollout/recheck.ts'
import { isTarget } from '../rollout/summary.ts'
import { PublishedValues } from '../rollout/values.ts'

export interface RoleInputsPort {
  readonly clock: Clock
  readonly self: NodeId
  readonly folder: string
  readonly gate: Pick<Gate, 'calls' | 'peers'>
  readonly progress: Pick<NodeProgress, 'of' | 'isConverging'>
  readonly stamp: Stamp
  readonly desired: () => Desired
  readonly members: () => readonly PlacedMember[]
  readonly nodes: () => KnownNode[]
  readonly log: (line: string) => void
  readonly onChange: () => void
}

/** The readiness of a role that lacks an artifact. A transfer never hides the role's own fault. */
export function whileFetching(
  own: Readiness,
  sha256: string,
  name: string | undefined,
  { message, isFault }: ReturnType<Artifacts['pending']>,
): Readiness {
  if (own.isOverdue === true && !isFault) return own
  const artifact = `the artifact ${sha256.slice(0, 12)}`
  const doing = name ? `${name}: fetching` : (own.message ?? `fetching ${artifact}`)
  const text = isFault ? `cannot fetch ${name ?? artifact}: ${message}` : `${doing}, ${message}`
  return { isReady: false, isOverdue: isFault, message: brief(text) }
}

export class RoleInputs {
  readonly artifacts: Artifacts
  readonly values: PublishedValues
  readonly #port: RoleInputsPort

  constructor(port: RoleInputsPort) {
    this.#port = port
    this.artifacts = new Artifacts({
      ...port,
      folder: join(port.folder, 'artifacts'),
      calls: port.gate.calls,
      peers: port.gate.peers,
      sources: (sha256) => this.#sources(briefOfArtifact(sha256)),
    })
    this.values = new PublishedValues({
      ...port,
      file: join(port.folder, 'published.json'),
      run: publishByUnit,
      isConverging: (role) => port.progress.isConverging(role),
    })
  }

  #sources(artifact: string): Source[] {
    const others = this.#port.members().filter((member) => !member.isSelf && isPresent(member))
    const isListed = others.some(({ details }) => details?.cluster?.artifacts?.includes(artifact))
    return others.flatMap(({ id, name, details }) => {
      const { artifacts = [], fetching = [], hasMoreArtifacts = false } = details?.cluster ?? {}
      const isWhole = artifacts.includes(artifact)
      const isSource = isWhole || fetching.includes(artifact) || (hasMoreArtifacts && !isListed)
      return isSource ? [{ id, name, isWhole }] : []
    })
  }

  #pinned(role: string, desired = this.#port.desired()): [name: string, sha256: string][] {
    return Object.entries(desired.roles.get(role)?.artifacts ?? {})
  }

  look(works: readonly RoleSpec[]): void {
    const { desired, members, nodes, progress } = this.#port
    const on = [...desired().roles.values()].filter(({ isOff }) => !isOff).map(({ name }) => name)
    this.values.remember(on, members(), nodes())
    this.values.watch(works.filter(({ role }) => progress.of(role) !== undefined))
    const self = members().find(({ isSelf }) => isSelf)
    const own = works.filter((work) => self !== undefined && isTarget(self, work, members()))
    const wanted = own.flatMap(({ role }) => [
      ...this.#pinned(role).map(([, sha256]) => sha256),
      ...this.values.artifacts(role),
    ])
    const background = own.flatMap(({ role }) => this.values.backgroundArtifacts(role))
    this.artifacts.want(wanted, background)
  }

  /** A role waits for the artifacts that the configuration pins. */
  obstacle({ role }: RoleSpec): Obstacle | undefined {
    const missing = this.#pinned(role).find(([, sha256]) => !this.artifacts.has(sha256))
    if (missing === undefined) return undefined
    const [name, sha256] = missing
    const { message, isFault } = this.artifacts.pending(sha256)
    return {
      state: isFault ? 'failed' : 'waiting',
      message: brief(`${isFault ? 'cannot fetch' : 'fetching'} the artifact ${name}: ${message}`),
    }
  }

  variables({ role, service }: RoleSpec, desired?: Desired): Record<string, unknown> {
    const { store } = this.artifacts
    const paths = this.#pinned(role, desired).map(([name, sha256]) => [name, store.path(sha256)])
    const pinned = paths.length === 0 ? {} : { cluster_os_artifacts: Object.fromEntries(paths) }
    if ((service?.publish ?? service?.controller) === undefined) return pinned
    return {
      ...pinned,
      cluster_os_published: this.values.byName(role, this.#port.nodes()),
      cluster_os_artifact_folder: join(this.#port.folder, 'artifacts'),
    }
  }

  /**
   * Adds to this node's report. A node may learn of a configuration or a value after the
   * coordinator has visited it; `inputs` then changes, which starts another round.
   */
  report(work: RoleSpec, own: RoleReport, works: readonly RoleSpec[]): RoleReport {
    const watched = work.service?.isRerunOnPublish === false ? {} : this.variables(work)
    if (work.service === undefined && Object.keys(watched).length === 0) return own
    const on = [...this.#port.desired().roles.values()].map((each) => [each.isOff, each.group])
    // A wait for a new version of an earlier role may begin and end within one round.
    const earlier = works.filter(({ role }) => work.service?.after.includes(role))
    const versions = [work, ...earlier].map(({ version }) => version)
    const seen = JSON.stringify([versions, on, watched, this.obstacle(work) === undefined])
    const inputs = createHash('sha256').update(seen).digest('hex').slice(0, 8)
    const report = { ...own, ...this.values.report(work.role), inputs }
    const missing = this.values.artifacts(work.role).find((each) => !this.artifacts.has(each))
    if (missing === undefined || own.state !== 'ok') return report
    const name = this.values.artifactName(work.role, missing)
    return { ...report, ...whileFetching(own, missing, name, this.artifacts.pending(missing)) }
  }

  close(): void {
    this.values.watch([])
    this.artifacts.close()
  }
}
