// debug, fail and assert: what an author says and checks. Nothing is asked of the host.

import * as z from 'zod'
import { ClusterError } from '../../../shared/errors.ts'
import { str } from '../../../shared/value/python.ts'
import { OMIT, Template, Unknown, type Value } from '../../../shared/value/value.ts'
import { writtenText } from '../../../shared/value/written-text.ts'
import { type Controller, defineModule, type Outcome } from '../common/module.ts'
import { bool, int, raw, text } from '../common/params.ts'

export const debug = defineModule({
  name: 'debug',
  summary: 'Print a message or the value of a variable.',
  params: z.object({
    msg: raw().optional().describe('the message'),
    var: text().optional().describe('an expression whose value is printed'),
    verbosity: int().default(0).describe('print only from this verbosity on'),
  }),
  unknownParams: ['msg'],
  rawParams: ['var'],
  effect: 'none',
  returns: { msg: 'the message' },
  examples: `- debug:
    msg: "{{ inventory_hostname }} has {{ ansible_processor_vcpus }} processors"`,
  probe: (params, { controller, verbosity, rawArguments, at }) => {
    if (params.verbosity > verbosity) {
      return { isChanged: false, skipReason: `Verbosity threshold not met.` }
    }
    const written = rawArguments.get('var')
    const isIndirect = written instanceof Template && written.source.includes('{{')
    const name = isIndirect ? indirect(written, controller) : written
    if (!isIndirect && typeof name === 'string' && !controller.isTrusted(name, name)) {
      return { failure: 'var is text that no author wrote, which is never evaluated' }
    }
    if (name !== undefined && params.msg !== undefined) {
      return { failure: 'msg and var exclude each other' }
    }
    if (name === undefined)
      return { result: { msg: writtenText(params.msg) ?? params.msg ?? 'Hello world!' } }
    const words = name instanceof Template ? name.source : str(name)
    const source = words.includes('{{') ? words : `{{ ${words} }}`
    const value = valueOf(new Template(source, at), controller)
    return { result: { [words]: value } }
  },
})

/** `var: "{{ name }}"` prints the variable that `name` names. Any other value is itself printed. */
function indirect(written: Template, controller: Controller): Value | undefined {
  const value = valueOf(written, controller)
  if (value === OMIT) return undefined
  return typeof value === 'string' && controller.isTrusted(value, written) ? value : written
}

/**
 * An undefined variable is printed as such, not an error: finding that out is what debug is for.
 */
function valueOf(template: Template, controller: Controller): Value {
  try {
    return controller.render(template)
  } catch (error) {
    const isMissing = error instanceof ClusterError && error.code === 'TEMPLATE_UNDEFINED'
    if (!isMissing) throw error
    return 'VARIABLE IS NOT DEFINED!'
  }
}

export const fail = defineModule({
  name: 'fail',
  summary: 'Fail with a message.',
  params: z.object({ msg: text().default('Failed as requested from task').describe('why') }),
  effect: 'none',
  returns: {},
  examples: `- fail:
    msg: this playbook is for Debian
  when: ansible_os_family != "Debian"`,
  probe: (params) => ({ failure: params.msg }),
})

export const assert = defineModule({
  name: 'assert',
  summary: 'Fail unless conditions hold.',
  params: z.object({
    that: raw()
      .refine((value) => value !== undefined)
      .describe('a condition or a list of them, as in when'),
    fail_msg: raw().optional().describe('message if a condition is false'),
    success_msg: raw().optional().describe('message if all conditions are true'),
    quiet: bool().default(false).describe('do not print the details'),
  }),
  aliases: { msg: 'fail_msg' },
  rawParams: ['that', 'fail_msg', 'success_msg'],
  effect: 'none',
  returns: { assertion: 'the condition that is false', evaluated_to: 'false' },
  examples: `- assert:
    that:
      - port | int > 1023
      - name is match("^[a-z]+$")
    fail_msg: "{{ name }} on port {{ port }} cannot be"`,
  probe: (_params, { controller, rawArguments }): Outcome => {
    const that = rawArguments.get('that') ?? true
    const say = (name: string): Value => controller.render(rawArguments.get(name) ?? null)
    for (const condition of Array.isArray(that) ? that : [that]) {
      const truth = controller.truth(condition)
      if (truth instanceof Unknown) return { isChanged: truth }
      if (!truth) {
        const message = say('fail_msg')
        const failure = Array.isArray(message) ? message.map(str).join('\n') : message
        return {
          failure: typeof failure === 'string' ? failure : 'Assertion failed',
          result: {
            assertion: condition instanceof Template ? condition.source : condition,
            evaluated_to: false,
            origins: controller.explain(condition),
          },
        }
      }
    }
    const message = say('success_msg')
    return { result: { msg: message === null ? 'All assertions passed' : message } }
  },
})
