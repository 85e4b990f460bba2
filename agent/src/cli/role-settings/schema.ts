// The built-in roles' settings as a JSON schema of the configuration, for editors. Other keys are
// left open.
import { builtInCatalog } from '../../cluster/role-settings/catalog.ts'
import { TEMPLATE } from '../../engine/settings/check-value.ts'
import { QUANTITY } from '../../engine/settings/convert.ts'
import {
  itemOf,
  type Setting,
  type Settings,
  wholePattern,
} from '../../engine/settings/declaration.ts'
import { formOf } from '../../engine/settings/describe.ts'
import { installationFolder } from '../common/installed-program.ts'

type Schema = Readonly<Record<string, unknown>>

const mapping = (properties: Schema): Schema => ({ type: ['object', 'null'], properties })

export function configSchema(): Schema {
  const catalog = [...builtInCatalog(installationFolder())]
  const all = catalog.flatMap(([, { settings = {} }]) => Object.entries(settings))
  const roles = catalog.map(([role, { settings }]) => {
    // A site's bundle may replace a built-in role.
    const isReplaced = { type: 'object', properties: { bundle: {} }, required: ['bundle'] }
    return [role, { anyOf: [mapping({ vars: mappingOf(settings) }), isReplaced] }] as const
  })
  return {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    title: 'Cluster-OS config',
    ...mapping({
      vars: mappingOf(Object.fromEntries(all)),
      roles: mapping(Object.fromEntries(roles)),
    }),
  }
}

function mappingOf(settings: Settings = {}): Schema {
  return mapping(
    Object.fromEntries(Object.entries(settings).map(([name, each]) => [name, settingSchema(each)])),
  )
}

function settingSchema(setting: Setting): Schema {
  const others = [...new Set([null, ...(setting.context.also ?? [])])]
  const { unit, suffixes } = setting.context
  const texts = (unit ?? suffixes) === undefined ? [TEMPLATE] : [TEMPLATE, QUANTITY]
  return {
    description: `${setting.description ?? ''} Takes ${formOf(setting)}.`.trim(),
    default: setting.default,
    anyOf: [
      ...formsOf(setting),
      { enum: others },
      ...texts.map(({ source }) => ({ type: 'string', pattern: source })),
    ],
  }
}

function formsOf(setting: Setting): Schema[] {
  const { type, choices, options } = setting
  const { min, max, pattern, values, strict } = setting.context
  const converted = (...types: string[]): Schema[] => (strict === true ? [] : [{ type: types }])
  if (type === 'list')
    return [
      { type: 'array', items: settingSchema(itemOf(setting)) },
      ...converted('string', 'number'),
    ]
  if (type === 'dict') {
    const additionalProperties = values ? settingSchema(values) : options === undefined
    return [{ ...mappingOf(options), additionalProperties }, ...converted('string', 'array')]
  }
  if (choices !== undefined) return [{ enum: choices }]
  if (type === 'bool') return [{ type: 'boolean' }, ...converted('string', 'number')]
  if (type === 'int' || type === 'float') {
    const number = { type: type === 'int' ? 'integer' : 'number', minimum: min, maximum: max }
    return [number, { type: 'string', pattern: '^[-+.\\d\\s]+$' }]
  }
  if (setting.context.format !== undefined) return [{ type: 'string' }]
  if (pattern === undefined) return [{}]
  return [
    { type: 'string', pattern: wholePattern(pattern).source },
    ...converted('number', 'boolean'),
  ]
}
