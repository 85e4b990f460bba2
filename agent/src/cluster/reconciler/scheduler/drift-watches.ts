// Removes a role's drift watches (agent/package/watch) when the role is switched off or its signer
// is revoked, so that none of its scripts runs again. They are also removed for a new version,
// whose next round records its own.
import { join } from 'node:path'
import { listFolder, removeFolder } from '../../../shared/sys/files.ts'
import type { RoleSpec } from '../assignment.ts'

export class Watches {
  /** Contains a folder for each role, with a subfolder for each watched play. */
  readonly #folder: string
  /**
   * By role: the playbook's path, which identifies the bundle. No other change may remove a watch,
   * because only a following round would record it again.
   */
  #known: ReadonlyMap<string, string> | undefined

  constructor(folder: string) {
    this.#folder = folder
  }

  /** Takes all roles that run on this node. Safe to call at any time. */
  keep(works: readonly RoleSpec[]): void {
    const now = new Map(works.map(({ role, playbook }) => [role, playbook]))
    const before = this.#known ?? now
    this.#known = now
    for (const role of listFolder(this.#folder)) {
      if (now.has(role) && now.get(role) === before.get(role)) continue
      for (const name of listFolder(join(this.#folder, role))) {
        if (/^watch-[0-9]+$/.test(name)) removeFolder(join(this.#folder, role, name))
      }
    }
  }
}
