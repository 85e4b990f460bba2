// How each member's memory is divided. Every role publishes the part that it enforces, as
// `memory_mb`: docs/operate/limits.md.
import { isPresent, type MemberView } from '../../node/member-view.ts'
import { parseValues } from '../../rollout/values.ts'

export const MEMORY_PARTS = ['jobs', 'pods', 'logins'] as const

/** In MiB. A part without a limit is missing; `system` is the rest. */
export type MemoryParts = { readonly node: string; readonly system: number } & Partial<
  Record<(typeof MEMORY_PARTS)[number], number>
>

export function memoryPartsOf(members: readonly MemberView[]): MemoryParts[] {
  return members.filter(isPresent).flatMap(({ name, hostname, details }) => {
    const parts = Object.values(details?.cluster?.roles ?? {})
      .flatMap(({ values }) => Object.entries(parseValues(values)?.['memory_mb'] ?? {}))
      .filter(([part, mb]) => MEMORY_PARTS.some((each) => each === part) && Number.isInteger(mb))
    const totalBytes = details?.memory?.bytes
    if (parts.length === 0 || totalBytes === undefined) return []
    const system = parts.reduce((rest, [, mb]) => rest - Number(mb), totalBytes / 2 ** 20)
    return [{ ...Object.fromEntries(parts), node: name ?? hostname, system: Math.floor(system) }]
  })
}
