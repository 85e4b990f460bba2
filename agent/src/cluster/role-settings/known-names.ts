// The names that a setting with `refers_to` may have, for one configuration.
import type { KnownNames, NameSource } from '../../engine/settings/doubts.ts'
import type { NameKind } from '../../engine/settings/parse.ts'
import { isTimeZone, timeZones } from '../../shared/sys/time-zones.ts'
import type { Desired } from '../config/document.ts'

export function knownNames({ groups = {}, users = [], roles }: Desired): NameSource {
  const nodeGroups = ['all', ...Object.keys(groups)]
  const isOfRole = (name: string): boolean =>
    [...roles.keys()].some((role) => `${name}_`.startsWith(`${role.replaceAll('-', '_')}_`))
  const kinds: Readonly<Record<NameKind, () => KnownNames>> = {
    node_group: () => ({ names: nodeGroups }),
    inventory_group: () => ({
      names: [...nodeGroups, 'gpu'],
      accepts: (name) => name.startsWith('label_') || isOfRole(name),
    }),
    user: () => ({ names: users.map(({ name }) => name) }),
    user_group: () => ({ names: [...new Set(users.flatMap((user) => user.groups))] }),
    time_zone: () => ({ names: timeZones(), accepts: isTimeZone }),
  }
  return (kind) => kinds[kind]()
}
