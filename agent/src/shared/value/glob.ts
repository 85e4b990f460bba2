// Patterns of names as fnmatch(3) and Python's fnmatch read them: `*`, `?`, `[abc]`, `[!a-z]`.

/** The pattern of a whole name; a bracket that is never closed stands for itself. */
export function globPattern(glob: string): RegExp {
  const source = glob.replaceAll(
    /\[(!|(?!!))([^][^\]]*)\]|[^]/gu,
    (token, not: string | undefined, set: string | undefined) => {
      if (set !== undefined) return setSource(not === '!', set)
      if (token === '*') return '.*'
      return token === '?' ? '.' : token.replace(/[.+^${}()|[\]\\]/, '\\$&')
    },
  )
  return new RegExp(`^${source}$`, 'su')
}

/** Whether a name in a folder matches one part of a path: only a leading dot matches a hidden one. */
export function nameMatcher(part: string): (name: string) => boolean {
  const pattern = globPattern(part)
  return (name) => pattern.test(name) && (part.startsWith('.') || !name.startsWith('.'))
}

export function hasWildcard(text: string): boolean {
  return /[*?[]/.test(text)
}

/** A range that ends before it begins holds nothing, as in Python. */
function setSource(isNegated: boolean, set: string): string {
  const members = set.replaceAll(/([^])(?:-([^]))?/gu, (_, from: string, to: string = from) => {
    const [low, high] = [from.codePointAt(0) ?? 0, to.codePointAt(0) ?? 0]
    return low <= high ? `\\u{${low.toString(16)}}-\\u{${high.toString(16)}}` : ''
  })
  return `[${isNegated ? '^' : ''}${members}]`
}
