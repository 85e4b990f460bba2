// The manifest lists the inputs of an image. A later build that is pinned to it installs the same
// versions, or fails.
import { readFileSync } from 'node:fs'
import { ClusterError } from '../agent/src/shared/errors.ts'
import type { InstalledPackage } from './contents.ts'

export interface Manifest {
  readonly name: string
  readonly base: { readonly name: string; readonly source: string; readonly sha256: string }
  /** `digest` is the output of `cluster-os version --digest`. */
  readonly agent: { readonly file: string; readonly sha256: string; readonly digest: string }
  /** SHA-256 of each file in images/. */
  readonly recipe: Readonly<Record<string, string>>
  readonly packer: string
  readonly packages: readonly InstalledPackage[]
}

export function readManifest(file: string): Manifest {
  try {
    const manifest = JSON.parse(readFileSync(file, 'utf8')) as Manifest
    if (manifest.packages.every(({ name, version }) => /^\S+ \S+$/.test(`${name} ${version}`)))
      return manifest
    throw new Error('a package has no valid name or version')
  } catch (cause) {
    throw new ClusterError('USAGE', `${file} is not a manifest: ${(cause as Error).message}`, {
      hint: 'name the file NAME.manifest.json of an earlier build',
    })
  }
}

const fromArchive = (packages: readonly InstalledPackage[]): InstalledPackage[] =>
  packages.filter(({ name }) => name !== 'cluster-os')

/** An apt preferences file. Above 1000 a pin may also downgrade. */
export function pinsOf(packages: readonly InstalledPackage[]): string {
  return fromArchive(packages)
    .map(({ name, version }) => `Package: ${name}\nPin: version ${version}\nPin-Priority: 1001\n`)
    .join('\n')
}

/** `-name=version` for what is missing, `+name=version` for what is extra. */
export function packageDifferences(
  pinned: readonly InstalledPackage[],
  built: readonly InstalledPackage[],
): string[] {
  const [before = [], after = []] = [pinned, built].map((packages) =>
    fromArchive(packages).map(({ name, version }) => `${name}=${version}`),
  )
  return [
    ...before.filter((one) => !after.includes(one)).map((one) => `-${one}`),
    ...after.filter((one) => !before.includes(one)).map((one) => `+${one}`),
  ]
}
