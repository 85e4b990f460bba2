// The hub's part of the configuration, as its commands need it.
import type { Desired } from '../../../agent/src/cli/service-api.ts'

export const ROLE = 'jupyterhub'

export interface Hub {
  readonly setting: (name: string) => unknown
  /** Sealed, by name. */
  readonly secrets: Readonly<Record<string, string>>
  /** The DNS name that the operator has given it. */
  readonly name: string | undefined
}

export function hubOf({ roles, vars }: Desired): Hub {
  const role = roles.get(ROLE)
  const setting = (name: string): unknown => role?.vars[name] ?? vars[name]
  const name = ['jupyterhub_domain', 'hub_name', 'jupyterhub_names']
    .flatMap(setting)
    .find((each) => typeof each === 'string' && /^[\w.-]*[a-z][\w.-]*$/i.test(each))
  return { setting, secrets: role?.secrets ?? {}, name: name as string | undefined }
}
