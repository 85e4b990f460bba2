// The built-in services as the package has installed them: tasks/NAME/role.yml, whose paths begin
// at the package's shared folder.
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
export function readBuiltIn(folder = SHARED_FOLDER): ReadonlyMap<string, InstalledRole> {
  const found = SERVICES.flatMap((name) => {
    const file = join(folder, 'tasks', name, ROLE_FILE)
    const text = readTextIfThere(file)
    return text === undefined ? [] : [[name, { role: parseRoleFile(text, file), folder }] as const]
  })
  return new Map(found)
}
