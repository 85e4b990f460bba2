// This folder reads the settings that roles declare, and checks values against them. The format is
// Ansible's meta/argument_specs.yml, with additions under `context`: docs/extend/roles.md.
import { toPlain } from '../../shared/value/plain-json.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { toValue } from '../../shared/yaml/value.ts'
import type { SettingContext } from './parse.ts'

export const SPECS_FILE = 'meta/argument_specs.yml'

export interface Setting {
  readonly type: string
  readonly description?: string | undefined
  readonly default?: unknown
  readonly required?: boolean | undefined
  readonly aliases?: readonly string[] | undefined
  readonly choices?: readonly unknown[] | undefined
  readonly elements?: string | undefined
  readonly options?: Settings | undefined
  readonly context: SettingContext & { readonly values?: Setting | undefined }
}

export type Settings = Readonly<Record<string, Setting>>

/** The file's content, not validated. Throws YAML_SYNTAX. */
export function readSpecs(text: string, file: string): unknown {
  const [root] = parseYaml(text, file)
  return (root && toPlain(toValue(root, { templates: false }))) ?? {}
}

/** By its name or an alias. */
export function findSetting(settings: Settings | undefined, name: string): Setting | undefined {
  const entries = Object.entries(settings ?? {})
  return entries.find(([own, { aliases }]) => own === name || aliases?.includes(name))?.[1]
}

/** The declaration of a list's items: the list's choices, options and bounds apply to each. */
export function itemOf({ elements = 'raw', choices, options, context }: Setting): Setting {
  return { type: elements, choices, options, context }
}

/** Matches the whole text, apart from the last newline of a YAML block. */
export const wholePattern = (pattern: string): RegExp => new RegExp(`^(?:${pattern})\\n?$`)
