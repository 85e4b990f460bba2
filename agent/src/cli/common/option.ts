// A flag of a command, as its help shows it.

export type Option = readonly [flags: string, description: string]

/** The options with other words for those whose long flag has some. */
export function saying(
  options: readonly Option[],
  words: Readonly<Record<string, string>>,
): Option[] {
  return options.map(([flags, about]) => {
    const long = /--[a-z][a-z0-9-]*/.exec(flags)?.[0] ?? ''
    return [flags, words[long] ?? about]
  })
}
