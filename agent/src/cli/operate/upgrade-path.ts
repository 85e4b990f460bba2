// Which nodes get a package. A node goes forward by at most one release, and never back.
import type { MemberView } from '../../cluster/node/member-view.ts'
import { compareReleases, neededFirst } from '../../cluster/node/release.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { memberName } from '../node/health.ts'

export interface Installed {
  readonly member: MemberView
  /** Undefined if it is not known. */
  readonly release: string | undefined
}

export interface UpgradePath {
  readonly nodes: readonly MemberView[]
  /** Other nodes have a later release already, so these need another upgrade afterwards. */
  readonly isCatchingUp: boolean
}

const namesOf = (nodes: readonly Installed[]): string =>
  escapeLine(nodes.map(({ member }) => memberName(member)).join(', '))

/** `wanted`: the package's release. Throws if the upgrade must not begin. Keeps the order. */
export function upgradePath(installed: readonly Installed[], wanted: string): UpgradePath {
  const having = (test: (release: string) => boolean): Installed[] =>
    installed.filter(({ release }) => release !== undefined && test(release))
  const tooOld = having((release) => neededFirst(release, wanted) !== undefined)
  const first =
    tooOld[0]?.release === undefined ? undefined : neededFirst(tooOld[0].release, wanted)
  if (first !== undefined) {
    const message = `${namesOf(tooOld)}: too old for release ${wanted}, which upgrades only from ${first} or later; no node was changed`
    throw new ClusterError('USAGE', message, {
      hint:
        tooOld.length === installed.length
          ? `install ${first} first, with that release's command and manual`
          : `install ${first} there first: cluster-os upgrade cluster-os_${first}.0_amd64.deb`,
    })
  }
  const later = having((release) => compareReleases(release, wanted) > 0)
  const earlier = having((release) => compareReleases(release, wanted) < 0)
  const isCatchingUp = later.length > 0
  if (isCatchingUp && earlier.length === 0) {
    const message = `${namesOf(later)}: cannot go back to release ${wanted}; no node was changed`
    throw new ClusterError('USAGE', message, {
      hint: `fix the cause of the failure, and finish the upgrade with any package of ${later[0]?.release}; a node that stays broken can be removed and installed again`,
    })
  }
  return { nodes: (isCatchingUp ? earlier : installed).map(({ member }) => member), isCatchingUp }
}
