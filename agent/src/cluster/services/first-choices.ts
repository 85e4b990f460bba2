// What the operator chose with `cluster init`. The cluster file, each seed and each node store it
// as the list `services`: the roles that are on from the start, and an entry for each other choice.
// Entries that mean nothing here are ignored.
import { providerOf } from './providers.ts'

export const DISTRIBUTION = providerOf('distribution')
export const LIVE = providerOf('live')

/** The entry of a cluster whose sticks carry the first environment. */
export const FIRST_ENVIRONMENT_ENTRY = `environment-${providerOf('first_environment').name}`

export const distributionEntry = (name: string): string => `${DISTRIBUTION.role}-${name}`

export const recordedDistribution = (services: readonly string[]): string | undefined =>
  DISTRIBUTION.choices.find((name) => services.includes(distributionEntry(name)))

/** What new nodes run, unless the configuration names another. */
export const firstDistribution = (services: readonly string[]): string =>
  recordedDistribution(services) ?? DISTRIBUTION.choices[0]

/**
 * For a cluster file or a seed. Releases up to 1.1 did not record their default, and the machines
 * that recover such a cluster's backup have to start with it.
 */
export function withDistributionRecorded(services: readonly string[]): readonly string[] {
  const isUnrecorded =
    services.includes(DISTRIBUTION.role) && recordedDistribution(services) === undefined
  return isUnrecorded ? [...services, distributionEntry(DISTRIBUTION.unrecorded)] : services
}

export const isLive = (services: readonly string[] = []): boolean => services.includes(LIVE.role)

/** The settings that the flags of `cluster init` have named. The configuration overrides them. */
export function chosenSettings(services: readonly string[]): Record<string, string> {
  const distribution = firstDistribution(services)
  return {
    ...(distribution !== DISTRIBUTION.choices[0] && { [DISTRIBUTION.setting]: distribution }),
    ...(isLive(services) && LIVE.vars),
  }
}
