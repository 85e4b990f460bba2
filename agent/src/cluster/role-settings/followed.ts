// The settings under `follows` of role.yml reach the role's controller without a play.
import { dirname } from 'node:path'
import { resolveSetting } from '../../engine/settings/convert.ts'
import { hasTemplateMark } from '../../shared/value/value.ts'
import type { ServiceSpec } from '../services/service-keys.ts'
import { builtInSettings } from './view-vars.ts'

type Vars = Readonly<Record<string, unknown>>

const hasTemplate = (value: unknown): boolean =>
  typeof value === 'object' && value !== null
    ? Object.entries(value).flat().some(hasTemplate)
    : typeof value === 'string' && hasTemplateMark(value)

/**
 * Takes the followed settings out of `vars`. A template stays there, as only the playbook renders
 * it, and so does a wrong value, for which the playbook fails with the reason.
 */
export function splitFollowed(
  vars: Vars,
  { service, bundle }: { readonly service?: ServiceSpec; readonly bundle?: string },
): { readonly vars: Vars; readonly followed?: Vars } {
  const { follows, controller } = service ?? {}
  if (follows === undefined || controller === undefined) return { vars }
  const settings = bundle === undefined ? builtInSettings(dirname(controller)) : {}
  const entries = follows.flatMap((name) => {
    const [given, setting] = [vars[name], settings[name]]
    const { value = null, mistakes } = setting
      ? resolveSetting(given, setting, name)
      : { value: given, mistakes: [] }
    return mistakes.length > 0 || hasTemplate(given) ? [] : [[name, value] as const]
  })
  const followed = Object.fromEntries(entries)
  const rest = Object.entries(vars).filter(([name]) => !Object.hasOwn(followed, name))
  return { vars: Object.fromEntries(rest), followed }
}
