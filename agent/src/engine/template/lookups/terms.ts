// Options that are written inside the term of a lookup: `key file=a.csv default="not found"`.

export interface TermWord {
  /** Undefined for a word without `name=`. */
  readonly name: string | undefined
  /** The value without its quotes, or the whole word. */
  readonly text: string
}

/** A tab does not end a value, because it may be a delimiter. */
const WORD = /(\w+)=(?:"([^"]*)"(?!\S)|'([^']*)'(?!\S)|([^ \n]*))|\S+/g

export function termWords(term: string): TermWord[] {
  return Array.from(term.matchAll(WORD), ([word, name, double, single, bare]) => ({
    name,
    text: double ?? single ?? bare ?? word,
  }))
}

export function namedIn(words: readonly TermWord[]): [string, string][] {
  return words.flatMap(({ name, text }): [string, string][] =>
    name === undefined ? [] : [[name, text]],
  )
}

/** The words without a name, joined by spaces. */
export function unnamedIn(words: readonly TermWord[]): string {
  return words.flatMap(({ name, text }) => (name === undefined ? [text] : [])).join(' ')
}
