// Finds the wrong values and the unknown names among a configuration's variables.
import { isDeepStrictEqual } from 'node:util'
import { mistakesIn, TEMPLATE } from '../../engine/settings/check-value.ts'
import { respell } from '../../engine/settings/convert.ts'
import { findSetting, type Setting } from '../../engine/settings/declaration.ts'
import { doubtsIn } from '../../engine/settings/doubts.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import type { Desired } from '../config/document.ts'
import { type Catalog, operatorNames } from './catalog.ts'
import { knownNames } from './known-names.ts'

export interface Finding {
  readonly kind: 'value' | 'name'
  /** As `config set` takes it. */
  readonly key: string
  /** The role whose settings explain it. */
  readonly role: string
  readonly message: string
}

interface Variable {
  readonly key: string
  readonly name: string
  readonly value: unknown
  /** Undefined in the top-level `vars`. */
  readonly role: string | undefined
}

/** With `before`, only the findings that the change from it introduces. */
export function checkSettings(desired: Desired, catalog: Catalog, before?: Desired): Finding[] {
  const stored = new Map((before ? variablesOf(before) : []).map((each) => [each.key, each]))
  const variables = variablesOf(desired)
  const inTemplates = new Set(variables.flatMap(({ value }) => templateWords(value)))
  return variables.flatMap((variable) => {
    const old = stored.get(variable.key)
    const seen = new Set(old && wrongValues(old, desired, catalog).map(({ message }) => message))
    const wrong = wrongValues(variable, desired, catalog).filter(
      ({ message }) => !seen.has(message) && seen.add(message),
    )
    const isExempt = inTemplates.has(variable.name) || isDeepStrictEqual(old, variable)
    return isExempt ? wrong : [...wrong, ...unknownName(variable, catalog)]
  })
}

/**
 * Warnings of valid values that are probably not meant. With `before`, only the new ones, which
 * include a name whose group or user the change removes.
 */
export function doubtfulValues(desired: Desired, catalog: Catalog, before?: Desired): string[] {
  const earlier = new Set(before && doubtfulValues(before, catalog))
  const known = knownNames(desired)
  const doubts = variablesOf(desired).flatMap((variable) =>
    wrongValues(variable, desired, catalog).length > 0
      ? []
      : readersOf(variable, desired, catalog).flatMap(({ setting }) =>
          doubtsIn(variable.value, setting, variable.key, known),
        ),
  )
  return [...new Set(doubts)].filter((doubt) => !earlier.has(doubt))
}

/** The declared side effects of the change from `before`, in the roles that are on in both. */
export function sideEffects(desired: Desired, catalog: Catalog, before: Desired): string[] {
  return [...desired.roles.values()].flatMap((role) => {
    const earlier = before.roles.get(role.name)
    if (role.isOff || earlier === undefined || earlier.isOff) return []
    const old = { ...before.vars, ...earlier.vars }
    const now = { ...desired.vars, ...role.vars }
    return Object.keys({ ...old, ...now }).flatMap((name) => {
      const effect = findSetting(catalog.get(role.name)?.settings, name)?.context.on_change
      return effect && !isDeepStrictEqual(old[name], now[name]) ? [`${name}: ${effect}`] : []
    })
  })
}

function variablesOf({ vars, roles }: Desired): Variable[] {
  return [{ name: undefined, vars }, ...roles.values()].flatMap(({ name: role, vars: own }) =>
    Object.entries(own).map(([name, value]) => ({
      key: role === undefined ? `vars.${name}` : `roles.${role}.vars.${name}`,
      name,
      value,
      role,
    })),
  )
}

function templateWords(value: unknown): string[] {
  if (typeof value === 'string') return TEMPLATE.test(value) ? value.split(/\W+/) : []
  return typeof value === 'object' && value !== null
    ? Object.values(value).flatMap(templateWords)
    : []
}

/** A top-level variable reaches the roles that are on and have no value of their own. */
function readersOf(
  { name, role }: Variable,
  { roles }: Desired,
  catalog: Catalog,
): { role: string; setting: Setting; isUnconverted: boolean }[] {
  const readers = [...roles.values()].filter((each) =>
    role === undefined ? !each.isOff && !Object.hasOwn(each.vars, name) : each.name === role,
  )
  return readers.flatMap((reader) => {
    const { settings, isUnconverted = false } = catalog.get(reader.name) ?? {}
    const setting = findSetting(settings, name)
    return setting === undefined ? [] : [{ role: reader.name, setting, isUnconverted }]
  })
}

function wrongValues(variable: Variable, desired: Desired, catalog: Catalog): Finding[] {
  const { key, value } = variable
  return readersOf(variable, desired, catalog).flatMap(({ role, setting, isUnconverted }) => {
    const mistakes = mistakesIn(isUnconverted ? value : respell(value, setting), setting, key)
    return mistakes.map((message) => ({ kind: 'value' as const, key, role, message }))
  })
}

function unknownName({ key, name, role }: Variable, catalog: Catalog): Finding[] {
  const readers = [...catalog].filter(([each]) => role === undefined || each === role)
  if (readers.some(([, { settings, mayRead }]) => findSetting(settings, name) ?? mayRead?.(name)))
    return []
  const ownerOf = (wanted: string) =>
    [...catalog].find(([, { settings }]) => findSetting(settings, wanted))?.[0]
  const names = readers.flatMap(([, { settings }]) => operatorNames(settings))
  const close = nearest(name, names) ?? (role && nearest(`${role}_${name}`, names))
  if (close !== undefined) {
    const message = `${key} is not a known setting; did you mean ${close}?`
    return [{ kind: 'name', key, role: role ?? ownerOf(close) ?? '', message }]
  }
  // A top-level name that resembles no setting is the site's own.
  if (role === undefined || catalog.get(role)?.settings === undefined) return []
  const owner = ownerOf(name)
  const message = `${key} is not a setting of ${role}${owner ? `, but of ${owner}` : ''}`
  return [{ kind: 'name', key, role, message }]
}
