// The list of all filters. A filter is one row in its family's table; a family is one line here.
import type { Filter } from '../runtime/plugin.ts'
import { ADDRESSES } from './address.ts'
import { CHOOSING } from './choose.ts'
import { DICTIONARIES } from './dictionary.ts'
import { ENCODINGS } from './encoding.ts'
import { JSON_FILTERS } from './json.ts'
import { LOGIC } from './logic.ts'
import { NUMBERS } from './number.ts'
import { PASSWORDS } from './password.ts'
import { PATHS } from './path.ts'
import { QUERIES } from './query.ts'
import { REGEX } from './regex.ts'
import { SETS } from './sets.ts'
import { TEXT } from './text.ts'
import { TIMES } from './time.ts'
import { URLIZE } from './urlize.ts'
import { YAML_FILTERS } from './yaml.ts'

const FAMILIES = [
  LOGIC,
  TEXT,
  NUMBERS,
  CHOOSING,
  SETS,
  DICTIONARIES,
  JSON_FILTERS,
  YAML_FILTERS,
  REGEX,
  ENCODINGS,
  TIMES,
  PATHS,
  PASSWORDS,
  ADDRESSES,
  QUERIES,
  URLIZE,
]

export const FILTERS: ReadonlyMap<string, Filter> = new Map(
  FAMILIES.flatMap((family) => Object.entries(family)),
)
