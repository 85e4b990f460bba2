// The named options of one call of a lookup or filter. Each is honoured or refused, never ignored.
import { ClusterError } from '../../../shared/errors.ts'
import { nearest } from '../../../shared/value/did-you-mean.ts'
import { asDict, repr, str } from '../../../shared/value/python.ts'
import type { Dict, Value } from '../../../shared/value/value.ts'

/** None counts as not given, as in Ansible's lookups. Errors are TEMPLATE_REFUSED. */
export class Options {
  readonly #owner: string
  readonly #known: readonly string[]
  readonly #given: ReadonlyMap<string, Value>

  /** `owner` names the lookup or filter in errors. Throws for a name that is not in `known`. */
  constructor(owner: string, known: readonly string[], given: Iterable<readonly [string, Value]>) {
    this.#owner = owner
    this.#known = known
    this.#given = new Map(given)
    for (const name of this.#given.keys()) {
      if (known.includes(name)) continue
      const close = nearest(name, known)
      const all = known.length === 0 ? 'remove it' : `it takes ${known.join(', ')}`
      throw new ClusterError(
        'TEMPLATE_REFUSED',
        `${owner} does not support the argument '${name}'`,
        {
          hint: close === undefined ? all : `did you mean ${close}?`,
        },
      )
    }
  }

  /** These options, overridden by those written in a term. */
  with(more: Iterable<readonly [string, Value]>): Options {
    return new Options(this.#owner, this.#known, [...this.#given, ...more])
  }

  /** The value as given, None included. */
  raw(name: string): Value | undefined {
    return this.#given.get(name)
  }

  value(name: string): Value | undefined {
    return this.#given.get(name) ?? undefined
  }

  text(name: string): string | undefined {
    const value = this.value(name)
    return value === undefined ? undefined : str(value)
  }

  /** A bool, or one of Ansible's words for it: the string `no` is false. */
  flag(name: string, otherwise: boolean): boolean {
    const text = this.text(name)?.trim()
    if (text === undefined) return otherwise
    if (/^(?:true|yes|on|y|t|1|1\.0)$/i.test(text)) return true
    if (/^(?:false|no|off|n|f|0|0\.0|)$/i.test(text)) return false
    throw this.refusal(name, 'use true or false')
  }

  number(name: string): number | undefined {
    const text = this.text(name)
    if (text === undefined) return undefined
    if (text.trim() !== '' && Number.isFinite(Number(text))) return Number(text)
    throw this.refusal(name, 'use a number')
  }

  integer(name: string): number | undefined {
    const number = this.number(name)
    if (number === undefined || Number.isInteger(number)) return number
    throw this.refusal(name, 'use an integer')
  }

  /** Undefined if not given; throws for anything but one of `choices`. */
  choice(name: string, choices: readonly string[]): string | undefined {
    const text = this.text(name)
    if (text === undefined || choices.includes(text)) return text
    throw this.refusal(name, `use ${choices.join(' or ')}`)
  }

  dict(name: string): Dict {
    const dict = asDict(this.value(name) ?? new Map())
    if (dict !== undefined) return dict
    // The value stays out of the message: headers hold tokens.
    throw new ClusterError('TEMPLATE_REFUSED', `${this.#owner} needs a dict for ${name}`)
  }

  /** Throws if one of `names` has a value other than None. */
  refuseGiven(names: readonly string[], hint: string): void {
    const name = names.find((each) => this.value(each) !== undefined)
    if (name !== undefined) throw this.refusal(name, hint)
  }

  refusal(name: string, hint: string): ClusterError {
    const written = `${name}=${repr(this.raw(name) ?? null)}`
    return new ClusterError('TEMPLATE_REFUSED', `${this.#owner} does not support ${written}`, {
      hint,
    })
  }
}
