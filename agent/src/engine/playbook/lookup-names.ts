// The names of all lookups, so that a playbook can be checked without their code.
import { ClusterError, type Position } from '../../shared/errors.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import { LOOKUP_PLUGINS } from '../template/lookups/lookup.ts'

/** Lookups that do I/O. The compiler checks that engine/lookups implements each. */
const IO_LOOKUPS = [
  'env',
  'file',
  'template',
  'fileglob',
  'first_found',
  'unvault',
  'csvfile',
  'ini',
  'pipe',
  'lines',
  'url',
  'password',
  'inventory_hostnames',
] as const

export type IoLookupName = (typeof IO_LOOKUPS)[number]

export function isIoLookup(name: string): name is IoLookupName {
  return IO_LOOKUPS.includes(name as IoLookupName)
}

/** Why a lookup that Ansible has is not supported. */
const REFUSED: Readonly<Record<string, string>> = {
  config: 'settings of ansible are not those of cluster-os: write the value as a variable',
}

export function isKnownLookup(name: string): boolean {
  return isIoLookup(name) || LOOKUP_PLUGINS.has(name)
}

export function unknownLookup(name: string, where: Position): ClusterError {
  const known = [...IO_LOOKUPS, ...LOOKUP_PLUGINS]
  const close = nearest(name, known)
  const hint = close === undefined ? `there are ${known.join(', ')}` : `did you mean ${close}?`
  return new ClusterError('KEYWORD_UNSUPPORTED', `the lookup ${name} is not supported`, {
    where,
    hint: REFUSED[name] ?? hint,
  })
}
