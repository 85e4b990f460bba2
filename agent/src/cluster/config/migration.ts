// Keeps a cluster's stored data usable where a default has changed, by naming the earlier value in
// its configuration.
import { DISTRIBUTION, recordedDistribution } from '../services/first-choices.ts'
import { type Desired, parseDesired, withServices } from './document.ts'
import { withValue } from './edit.ts'

const { role: ROLE, setting: SETTING, choices, unrecorded } = DISTRIBUTION

const namedIn = ({ roles, vars }: Desired): unknown =>
  roles.get(ROLE)?.vars[SETTING] ?? vars[SETTING]

/**
 * Returns `document` with the distribution named, if the cluster has recorded no choice of it and
 * has its role. The value is that of `active`, the configuration that `document` replaces. Every
 * change passes through here, so an active one with the role and no value is from 1.1 or earlier.
 */
export function migrated(document: string, services: readonly string[], active = document): string {
  if (recordedDistribution(services) !== undefined) return document
  const read = (text: string): Desired =>
    withServices(parseDesired(text, 'the configuration'), services)
  const [wanted, before] = [read(document), read(active)]
  if (!wanted.roles.has(ROLE) || namedIn(wanted) !== undefined) return document
  const value = namedIn(before) ?? (before.roles.has(ROLE) ? unrecorded : choices[0])
  return withValue(document, ['vars', SETTING], JSON.stringify(value))
}
