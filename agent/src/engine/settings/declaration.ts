// This folder reads the settings that roles declare, and checks values against them. The format is
// Ansible's meta/argument_specs.yml, with additions under `context`: docs/extend/roles.md.
import * as z from 'zod'
import { ClusterError } from '../../shared/errors.ts'
import { toPlain } from '../../shared/value/plain-json.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { toValue } from '../../shared/yaml/value.ts'

export const SPECS_FILE = 'meta/argument_specs.yml'

const Context = z.object({
  unit: z.string().optional(),
  units: z.record(z.string(), z.number()).optional(),
  suffixes: z.array(z.string()).optional(),
  min: z.number().optional(),
  max: z.number().optional(),
  min_items: z.number().optional(),
  max_items: z.number().optional(),
  pattern: z.string().refine(isPattern, 'not a regular expression').optional(),
  also: z.array(z.unknown()).optional(),
  strict: z.boolean().optional(),
  takes: z.string().optional(),
  default_text: z.string().optional(),
  set_by: z.string().optional(),
  read_by: z.array(z.string()).optional(),
})

export interface Setting {
  readonly type: string
  readonly description?: string | undefined
  readonly default?: unknown
  readonly required?: boolean | undefined
  readonly aliases?: readonly string[] | undefined
  readonly choices?: readonly unknown[] | undefined
  readonly elements?: string | undefined
  readonly options?: Settings | undefined
  readonly context: z.infer<typeof Context> & { readonly values?: Setting | undefined }
}

export type Settings = Readonly<Record<string, Setting>>

const Option: z.ZodType<Setting> = z.lazy(() =>
  z.object({
    type: z.string().default('str'),
    description: z
      .union([z.string(), z.array(z.string())])
      .transform((lines) => [lines].flat().join(' ').replaceAll(/\s+/g, ' ').trim())
      .optional(),
    default: z.unknown().optional(),
    required: z.boolean().optional(),
    aliases: z.array(z.string()).optional(),
    choices: z.array(z.unknown()).optional(),
    elements: z.string().optional(),
    options: z.record(z.string(), Option).optional(),
    context: Context.extend({ values: Option.optional() }).default({}),
  }),
)

const EntryPoint = z.object({ options: z.record(z.string(), Option).nullish() })
const Specs = z.object({ argument_specs: z.object({ main: EntryPoint.nullish() }).nullish() })

/** The options of the entry point `main`, if it has any. Throws YAML_SYNTAX or BUNDLE. */
export function parseSettings(text: string, file: string): Settings | undefined {
  const [root] = parseYaml(text, file)
  const parsed = Specs.safeParse((root && toPlain(toValue(root, { templates: false }))) ?? {})
  if (parsed.success) return parsed.data.argument_specs?.main?.options ?? undefined
  const [issue] = parsed.error.issues
  throw new ClusterError('BUNDLE', `${file}: ${issue?.path.join('.')}: ${issue?.message}`, {
    hint: 'see "Declaring settings" in docs/extend/roles.md',
  })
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

function isPattern(pattern: string): boolean {
  try {
    wholePattern(pattern)
    return true
  } catch {
    return false
  }
}
