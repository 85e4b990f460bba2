// The built-in services as the package has installed them: each folder tasks/NAME has the shape of
// a site's role.
import { join } from 'node:path'
import { readTextIfThere } from '../../shared/sys/files.ts'
import { SERVICES, SHARED_FOLDER } from '../services/builtin-roles.ts'
import { parseRoleFile, ROLE_FILE, type RoleFile } from './manifest.ts'

export interface InstalledRole {
  readonly role: RoleFile
  /** Where its paths begin. */
  readonly folder: string
}

/** Those whose files are there. */
export function readBuiltIn(root = SHARED_FOLDER): ReadonlyMap<string, InstalledRole> {
  const found = SERVICES.flatMap((name) => {
    const folder = join(root, 'tasks', name)
    const file = join(folder, ROLE_FILE)
    const text = readTextIfThere(file)
    return text === undefined ? [] : [[name, { role: parseRoleFile(text, file), folder }] as const]
  })
  return new Map(found)
}
