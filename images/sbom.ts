// The software bill of materials of a release, in CycloneDX 1.5: the packages of the image and of
// the packed environments. Node and the bundled npm packages are parts of the package cluster-os.
import type { Component } from '../agent/licences.ts'
import { VERSION } from '../tooling/step.ts'
import type { Manifest } from './manifest.ts'
import type { PackedContents } from './packed-licences.ts'

export function billOfMaterials(
  manifest: Manifest,
  bundled: readonly Component[],
  nodeVersion: string,
  packed: readonly PackedContents[],
): object {
  const vendor = manifest.base.name.replace(/\d+$/, '')
  const encode = encodeURIComponent
  const parts = [
    {
      type: 'platform',
      name: 'node',
      version: nodeVersion,
      purl: `pkg:generic/node@${nodeVersion}`,
    },
    ...bundled.map(({ name, version, licence }) => ({
      type: 'library',
      name,
      version,
      purl: `pkg:npm/${name.replace('@', '%40')}@${encode(version)}`,
      ...(licence !== undefined && { licenses: [{ expression: licence }] }),
    })),
  ]
  const own = {
    licenses: [{ expression: 'Apache-2.0' }],
    hashes: [{ alg: 'SHA-256', content: manifest.agent.sha256 }],
    components: parts,
  }
  const installed = manifest.packages.map(({ name, version, architecture }) =>
    name === 'cluster-os'
      ? { type: 'application', name, version, ...own }
      : {
          type: 'library',
          name,
          version,
          purl: `pkg:deb/${vendor}/${encode(name)}@${encode(version)}?arch=${architecture}`,
        },
  )
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: { component: { type: 'operating-system', name: manifest.name, version: VERSION } },
    components: [...installed, ...packed.map(environmentComponent)],
  }
}

function environmentComponent({ name, version, packages }: PackedContents): object {
  // By name, as not every declared licence is a valid SPDX expression.
  const components = packages.map(({ licence, ...each }) => ({
    type: 'library',
    ...each,
    ...(licence !== undefined && { licenses: [{ license: { name: licence } }] }),
  }))
  return { type: 'application', name, version, components }
}
