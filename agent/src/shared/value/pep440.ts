// Python package versions and version specifiers, by PEP 440.
import { compare, satisfies, valid, validRange } from '@renovatebot/pep440'

/** Below zero where `a` is older than `b`. Texts that are no versions compare as texts. */
export function compareVersions(a: string, b: string): number {
  if (valid(a.trim()) && valid(b.trim())) return compare(a.trim(), b.trim())
  return a === b ? 0 : a < b ? -1 : 1
}

/** Whether an installed version is one of `>=1.2,<2`; undefined where either cannot be read. */
export function fits(version: string, specifiers: string): boolean | undefined {
  const range = specifiers.replace(/,\s*$/, '')
  if (range === '') return true
  if (!valid(version) || !validRange(range)) return undefined
  return satisfies(version, range, { prereleases: true })
}

export interface Requirement {
  /** The name as PEP 503 spells it. */
  readonly name: string
  readonly specifiers: string
}

/** `Name[extra] >= 1.2`; undefined for URLs, paths, markers and options. */
export function parseRequirement(text: string): Requirement | undefined {
  const match = /^([A-Za-z0-9][A-Za-z0-9._-]*)\s*(?:\[[^\]]*\])?\s*((?:[=!~<>].*)?)$/.exec(
    text.trim(),
  )
  if (match === null || match[2]?.includes(';') === true) return undefined
  return { name: normalName(match[1] ?? ''), specifiers: (match[2] ?? '').trim() }
}

export function normalName(name: string): string {
  return name.toLowerCase().replaceAll(/[-_.]+/g, '-')
}
