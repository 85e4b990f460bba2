// role_settings: a role's declared settings as one variable. The configuration's variables are
// extra vars, so a converted value could not replace them under their own names.
import * as z from 'zod'
import { fromPlain, toPlain } from '../../../shared/value/plain-json.ts'
import { Undefined, Unknown, type Value } from '../../../shared/value/value.ts'
import { resolveSetting } from '../../settings/convert.ts'
import { type Setting, SPECS_FILE } from '../../settings/declaration.ts'
import { parseSettings } from '../../settings/parse.ts'
import { type Controller, defineModule } from '../common/module.ts'
import { text, words } from '../common/params.ts'

export const roleSettings = defineModule({
  name: 'role_settings',
  summary: 'Check and convert the declared settings into `role_settings`. Not in Ansible.',
  params: z.object({
    role: text().default('').describe("this role's name in the `read_by` of other declarations"),
    others: words().default([]).describe('the folders with those declarations'),
  }),
  effect: 'none',
  returns: {},
  examples: `- role_settings: {}`,
  probe: ({ role, others }, { controller }) => {
    const borrowed = others
      .flatMap((folder) => declaredIn(`${folder}/${SPECS_FILE}`, controller))
      .filter(([, { context }]) => context.read_by?.includes(role))
    const values = new Map<Value, Value>()
    const failures: string[] = []
    for (const [name, setting] of [...declaredIn(SPECS_FILE, controller), ...borrowed]) {
      const given = [name, ...(setting.aliases ?? [])]
        .map((each) => controller.variable(each))
        .find((each) => !(each instanceof Undefined))
      if (given instanceof Unknown) {
        values.set(name, given)
        continue
      }
      const plain = given === undefined ? undefined : toPlain(given)
      const { value, mistakes } = resolveSetting(plain, setting, name)
      failures.push(...mistakes)
      // JSON would turn 1.0 into 1 in a mapping with free values.
      const isSame = setting.type === 'dict' && !setting.options && !setting.context.values
      if (value !== undefined) values.set(name, isSame && given ? given : fromPlain(value))
    }
    if (failures.length > 0) return { failure: failures.join('; ') }
    return { facts: { kind: 'set', values: new Map([['role_settings', values]]) } }
  },
})

/** Those with `set_by` are left out: they may be secrets, and a run's journal stores facts. */
function declaredIn(name: string, controller: Controller): [string, Setting][] {
  const file = controller.findFile(name, 'vars')
  const settings = parseSettings(controller.readFile(file).toString(), file) ?? {}
  return Object.entries(settings).filter(([, { context }]) => context.set_by === undefined)
}
