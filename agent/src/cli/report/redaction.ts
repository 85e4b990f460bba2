// Removes secrets from the texts of a report: known values, and whatever has the form of a secret.
import { escapeRegExp } from '../../shared/text/escape-regexp.ts'
import { repr } from '../../shared/value/python.ts'

export const REDACTED = '<redacted>'
export const SECRET_WORD =
  /(?<!by)pass(?:word|wd|phrase)?|secret|token|credential|psk|[_-]key|apikey/i
/** Shorter values would take parts of most words with them. */
const MIN_LENGTH = 4

/** The first group stays. */
const FORMS: readonly RegExp[] = [
  /()-----BEGIN [A-Z ]*PRIVATE KEY-----[^]{0,16384}?-----END [A-Z ]*-----/g,
  /()sealed:\d:[\w-]+/g,
  // Password hashes.
  /()\$(?:\d[a-z]?|g?y|argon2\w*)\$[\w$./=,+]{8,}/g,
  // The login, the query and the fragment of a URL.
  /(:\/\/)[^\s/]+(?=@)/g,
  /(\/[\w.-]*[?#])[^\s"']+/g,
  /(\b(?:authorization|cookie)["']?[:=] ?|\bbearer ).+/gi,
  new RegExp(`((?:${SECRET_WORD.source})\\\\?["']? ?[:=] ?)(?!\\(hidden\\)).+`, 'gi'),
  new RegExp(`(--[a-z-]{0,30}(?:${SECRET_WORD.source}) )\\S+`, 'gi'),
  // Generated secrets and tokens. Checksums go with them, but node ids are public.
  /()(?<!ed25519:|[0-9a-f])[0-9a-f]{32,}/gi,
  // Names of users' files, which may have spaces.
  /(\/(?:home|shared\/groups)\/[\w.-]+\/)[^\n:"]+/g,
]

/** Paths have the same characters as base64, but hardly any capitals. */
const BASE64 = /[\w+/-]{32,}=*/g
const isKey = (word: string): boolean =>
  word.endsWith('=') || /[a-z\d][A-Z].*[a-z\d][A-Z]/.test(word)

/** Returns a function that redacts a text. */
export function redactor(values: Iterable<string>): (text: string) => string {
  const spellings = [...new Set(values)]
    .flatMap((value) => value.split('\n'))
    .map((line) => line.trim().toWellFormed())
    .filter((line) => line.length >= MIN_LENGTH)
    .flatMap((line) => [
      line,
      JSON.stringify(line).slice(1, -1),
      repr(line).slice(1, -1),
      encodeURIComponent(line),
      Buffer.from(line).toString('hex'),
      Buffer.from(line).toString('base64').replaceAll('=', ''),
    ])
  const longestFirst = [...new Set(spellings)].toSorted((a, b) => b.length - a.length)
  const known = new RegExp(longestFirst.map(escapeRegExp).join('|') || '(?!)', 'g')
  return (text) => {
    // All rules see the original text: one replacement must not hide a secret from another rule.
    const isSecret = new Uint8Array(text.length + 1)
    for (const rule of [known, BASE64, ...FORMS]) {
      for (const { 0: found, 1: kept = '', index } of text.matchAll(rule)) {
        if (rule !== BASE64 || isKey(found))
          isSecret.fill(1, index + kept.length, index + found.length)
      }
    }
    let [result, at] = ['', 0]
    for (let start = isSecret.indexOf(1); start >= 0; start = isSecret.indexOf(1, at)) {
      result += text.slice(at, start) + REDACTED
      at = isSecret.indexOf(0, start)
    }
    return result + text.slice(at)
  }
}
