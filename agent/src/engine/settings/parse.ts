// Validates a declaration's file.
import * as z from 'zod'
import { ClusterError } from '../../shared/errors.ts'
import { readSpecs, type Setting, type Settings, wholePattern } from './declaration.ts'

const NameKind = z.enum(['node_group', 'inventory_group', 'user', 'user_group', 'time_zone'])

export type NameKind = z.infer<typeof NameKind>

const Context = z.object({
  unit: z.string().optional(),
  units: z.record(z.string(), z.number()).optional(),
  suffixes: z.array(z.string()).optional(),
  min: z.number().optional(),
  max: z.number().optional(),
  min_items: z.number().optional(),
  max_items: z.number().optional(),
  pattern: z.string().refine(isPattern, 'not a regular expression').optional(),
  // Ansible leaves `context` to the author, who may have another use for this common word.
  format: z.enum(['weekly_hours', 'weekly_time']).optional().catch(undefined),
  parsed: z.boolean().optional().catch(undefined),
  refers_to: NameKind.optional(),
  keys_refer_to: NameKind.optional(),
  usual_min: z.number().optional(),
  usual_max: z.number().optional(),
  also: z.array(z.unknown()).optional(),
  strict: z.boolean().optional(),
  takes: z.string().optional(),
  default_text: z.string().optional(),
  on_change: z.string().optional(),
  set_by: z.string().optional(),
  guarded: z.boolean().optional().catch(undefined),
  read_by: z.array(z.string()).optional(),
})

export type SettingContext = z.infer<typeof Context>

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
  const parsed = Specs.safeParse(readSpecs(text, file))
  if (parsed.success) return parsed.data.argument_specs?.main?.options ?? undefined
  const [issue] = parsed.error.issues
  throw new ClusterError('BUNDLE', `${file}: ${issue?.path.join('.')}: ${issue?.message}`, {
    hint: 'see "Declaring settings" in docs/extend/roles.md',
  })
}

function isPattern(pattern: string): boolean {
  try {
    wholePattern(pattern)
    return true
  } catch {
    return false
  }
}
