// The built-in services as the package has installed them: each folder tasks/NAME has the shape of
// a site's role.
import { join } from 'node:path'
import { readTextIfThere } from '../../shared/sys/files.ts'
import { SERVICES, SHARED_FOLDER } from '../services/builtin-roles.ts'
import { parseRoleFile, ROLE_FILE, type RoleFile } from './manifest.ts'

export interface InstalledRole {
  readonly role: RoleFile
  /** The folder to which the role's paths are relative. */
  readonly folder: string
}

/** Reads the built-in roles that are installed. */
export function readBuiltIn(root = SHARED_FOLDER): ReadonlyMap<string, InstalledRole> {
  const found = SERVICES.flatMap((name) => {
    const folder = join(root, 'tasks', name)
    const file = join(folder, ROLE_FILE)
    const text = readTextIfThere(file)
    return text === undefined ? [] : [[name, { role: parseRoleFile(text, file), folder }] as const]
  })
  return new Map(found)
}

/** Defined by the build, so that the bundle works without tasks/. */
declare const CLUSTER_OS_DEFAULT_SERVICES: readonly string[] | undefined

/** What `--services all` means: those that work without a decision by the operator. */
export function defaultServices(): readonly string[] {
  if (typeof CLUSTER_OS_DEFAULT_SERVICES !== 'undefined') return CLUSTER_OS_DEFAULT_SERVICES
  const roles = readBuiltIn(join(import.meta.dirname, '../../../..'))
  return SERVICES.filter((name) => roles.get(name)?.role.service?.isOptIn !== true)
}
