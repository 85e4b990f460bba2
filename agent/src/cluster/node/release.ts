// Releases, and which of them a node can be upgraded from. A release is the first two numbers of a
// version: 1.2.0-dev, 1.2.0 and 1.2.3 are all of the release 1.2.

/** Filled in by the build. */
declare const CLUSTER_OS_VERSION: string | undefined

/** Of this program. A checkout has none. */
export const VERSION = typeof CLUSTER_OS_VERSION === 'string' ? CLUSTER_OS_VERSION : undefined

/** Takes a version as package.json or dpkg writes it. */
export const releaseOf = (version: string): string | undefined =>
  /^\d{1,9}\.\d{1,9}/.exec(version)?.[0]

function numbersOf(release: string): [major: number, minor: number] {
  const [major = 0, minor = 0] = release.split('.').map(Number)
  return [major, minor]
}

export function compareReleases(a: string, b: string): number {
  const [one, other] = [numbersOf(a), numbersOf(b)]
  return one[0] - other[0] || one[1] - other[1]
}

/** The oldest release that upgrades to this one. Undefined for X.0, whose number does not say. */
export function previousRelease(release: string): string | undefined {
  const [major, minor] = numbersOf(release)
  return minor === 0 ? undefined : `${major}.${minor - 1}`
}

/** The release that a node needs before it can get `wanted`; undefined if it needs none. */
export function neededFirst(installed: string, wanted: string): string | undefined {
  const previous = previousRelease(wanted)
  return previous !== undefined && compareReleases(installed, previous) < 0 ? previous : undefined
}

/** Before 1.2, nodes published none. Only 1.1 has `maxRoles`, and 1.0 stands for the previews too. */
export function releaseIn(
  details: { readonly release?: string; readonly maxRoles?: number } | undefined,
): string | undefined {
  if (details === undefined) return undefined
  return details.release ?? (details.maxRoles === undefined ? '1.0' : '1.1')
}
