// What is watched for a role on this machine (agent/package/watch) goes with the role: where it is
// off, or its operator was taken back, none of its scripts is run any more; what another version
// watches is noted by its next round. Not here: who notes it
// (cluster/reconciler/member/converge.ts).
import { join } from 'node:path'
import { listFolder, removeFolder } from '../../../shared/sys/files.ts'
import type { RoleSpec } from '../assignment.ts'

export class Watches {
  /** Where each role has a folder, and in it one for each play that is watched. */
  readonly #folder: string
  /**
   * By role, its playbook, whose path names the bundle. Nothing else is a reason to forget: without
   * a round after it nobody would note anew what is watched.
   */
  #known: ReadonlyMap<string, string> | undefined

  constructor(folder: string) {
    this.#folder = folder
  }

  /** Called as often as one likes, with all roles that are run here. */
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
