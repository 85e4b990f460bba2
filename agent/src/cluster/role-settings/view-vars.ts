// A built-in role's variables for its controller and its server set: converted, and with defaults.
import { join } from 'node:path'
import { resolveSetting } from '../../engine/settings/convert.ts'
import {
  readSpecs,
  type Setting,
  type Settings,
  SPECS_FILE,
} from '../../engine/settings/declaration.ts'
import { readTextIfThere } from '../../shared/sys/files.ts'

type Vars = Readonly<Record<string, unknown>>
type Specs = { argument_specs?: { main: { options: Settings } } }

/** By folder. An upgrade restarts the agent. */
const read = new Map<string, Settings>()

/** Without parseSettings, which would keep zod in the agent's memory. Tests check these files. */
export function builtInSettings(folder: string): Settings {
  return read.getOrInsertComputed(folder, () => {
    const file = join(folder, SPECS_FILE)
    const specs = readSpecs(readTextIfThere(file) ?? '', file) as Specs
    return completeAll(specs.argument_specs?.main.options ?? {})
  })
}

const completeAll = (settings: Settings): Settings =>
  Object.fromEntries(Object.entries(settings).map(([name, each]) => [name, complete(each)]))

function complete({ type = 'str', options, context = {}, ...rest }: Partial<Setting>): Setting {
  const values = context.values && complete(context.values)
  return {
    ...rest,
    type,
    options: options && completeAll(options),
    context: { ...context, values },
  }
}

/** A wrong value or a template stays as it is stored, so that the role can report it. */
export function viewVars(vars: Vars, settings: Settings): Vars {
  const resolved = Object.entries(settings).flatMap(([name, setting]) => {
    const { value } = resolveSetting(vars[name], setting, name)
    return value === undefined || setting.context.set_by !== undefined
      ? []
      : [[name, value] as const]
  })
  return { ...vars, ...Object.fromEntries(resolved) }
}
