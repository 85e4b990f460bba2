// The third-party software that the programs bundle, with its licences. build.ts writes it into
// dist/, for the package of a node, the npm tarball and the release's bill of materials.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface Component {
  readonly name: string
  readonly version: string
  /** An SPDX expression, where the package declares one. */
  readonly licence: string | undefined
  readonly text: string
}

/** A JSON list of components. */
export const THIRD_PARTY = 'third-party.json'

export function componentIn(folder: string): Component {
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8').trim()
  const { name, version, license } = JSON.parse(read('package.json')) as Record<string, string>
  const files = readdirSync(folder).filter((file) => /^(?:licen[cs]e|copying|notice)/i.test(file))
  const text = files.toSorted().map(read).join('\n\n') || `${license}; it has no licence file.`
  return { name: name ?? folder, version: version ?? '', licence: license, text }
}

/** The npm packages of a bundle's input files, whose paths are relative to `root`. */
export function componentsOf(root: string, inputs: readonly string[]): Component[] {
  const folders = inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? [])
  return [...new Set(folders)].toSorted().map((folder) => componentIn(join(root, folder)))
}

export function readComponents(dist: string): Component[] {
  return JSON.parse(readFileSync(join(dist, THIRD_PARTY), 'utf8')) as Component[]
}

export function licenceTexts(components: readonly Component[]): string {
  return components
    .map(({ name, version, text }) => `==== ${name} ${version} ====\n\n${text}\n`)
    .join('\n')
}
