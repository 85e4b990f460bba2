// INI files as Python's configparser reads them, without interpolation: ansible.cfg and the files
// of the `ini` lookup. INI inventories are another format (engine/inventory/ini.ts).
import type { Position } from '../errors.ts'
import { refuseRawBytes, textLines } from './encoding.ts'

export interface ConfigEntry {
  /** Null for a line without `=` or `:`. Continued lines are joined by newlines. */
  readonly value: string | null
  readonly at: Position
}

/** Entries by section and name. Of a name that is given twice the last counts. */
export type ConfigSections = Map<string, Map<string, ConfigEntry>>

export interface ConfigDialect {
  /** The section of entries above the first header. */
  readonly firstSection: string
  /** Names are lowercased unless this is set. */
  readonly isCaseKept?: boolean
  /** A `;` after white space starts a comment, as in ansible.cfg. */
  readonly hasInlineComments?: boolean
  /** Called for a name that its section already has. */
  readonly onDuplicate?: (name: string, at: Position) => void
}

/** Every section also has the entries of this one. */
const DEFAULT_SECTION = 'DEFAULT'

interface OpenEntry {
  readonly name: string
  readonly indent: number
  readonly at: Position
  value: string
  blankLines: number
}

/** Throws ENCODING for invalid bytes outside comments; any other text can be read. */
export function parseConfig(text: string, file: string, dialect: ConfigDialect): ConfigSections {
  let section = new Map<string, ConfigEntry>()
  const sections: ConfigSections = new Map([[dialect.firstSection, section]])
  let open: OpenEntry | undefined
  for (const [index, raw] of textLines(text).entries()) {
    if (/^\s*[#;]/.test(raw)) continue
    const bare = dialect.hasInlineComments === true ? raw.replace(/\s;.*$/s, '') : raw
    const line = bare.trim()
    if (line === '') {
      if (open !== undefined) open.blankLines += 1
      continue
    }
    const indent = bare.search(/\S/)
    const at = { file, line: index + 1, column: indent + 1 }
    refuseRawBytes(bare, (offset) => ({ ...at, column: offset + 1 }))
    if (open !== undefined && indent > open.indent) {
      open.value += '\n'.repeat(open.blankLines + 1) + line
      open.blankLines = 0
      section.set(open.name, { value: open.value, at: open.at })
      continue
    }
    open = undefined
    const header = /^\[([^\]]+)\]/.exec(line)?.[1]?.trim()
    if (header !== undefined) {
      section = sections.get(header) ?? new Map<string, ConfigEntry>()
      sections.set(header, section)
      continue
    }
    const split = line.search(/[=:]/)
    const written = split < 0 ? line : line.slice(0, split).trimEnd()
    const name = dialect.isCaseKept === true ? written : written.toLowerCase()
    const value = split < 0 ? null : line.slice(split + 1).trimStart()
    if (section.has(name)) dialect.onDuplicate?.(name, at)
    section.set(name, { value, at })
    if (value !== null) open = { name, indent, at, value, blankLines: 0 }
  }
  return withDefaults(sections)
}

function withDefaults(sections: ConfigSections): ConfigSections {
  const defaults = sections.get(DEFAULT_SECTION) ?? []
  return new Map([...sections].map(([name, own]) => [name, new Map([...defaults, ...own])]))
}
