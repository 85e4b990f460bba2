// Escapes text for use in a regular expression.

/**
 * A pattern that matches exactly `text`, outside a character class. Only syntax characters are
 * escaped, so `%Y` stays as it is and the result is also valid in Python's dialect.
 */
export function escapeRegExp(text: string): string {
  return text.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&')
}
