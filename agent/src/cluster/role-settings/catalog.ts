// Collects the declarations of the built-in roles and of a site's bundles.
import { join } from 'node:path'
import { type Settings, SPECS_FILE } from '../../engine/settings/declaration.ts'
import { parseSettings } from '../../engine/settings/parse.ts'
import { readTextIfThere } from '../../shared/sys/files.ts'
import type { Bundle } from '../bundles/bundle.ts'
import { MESH, SERVICES } from '../services/builtin-roles.ts'

export interface RoleSettings {
  /** Undefined if the role declares none, or its files cannot be read. */
  readonly settings?: Settings | undefined
  /** For a site's role: whether it may read this variable without declaring it. */
  readonly mayRead?: (name: string) => boolean
  /** A site's role without the task `role_settings` gets its values as they were written. */
  readonly isUnconverted?: boolean
}

/** By role. */
export type Catalog = ReadonlyMap<string, RoleSettings>

/** Stands in place of a role for the settings that belong in the top-level `vars`. */
export const CLUSTER_WIDE = 'cluster-wide'

/** The folder in tasks/ that has each declaration. */
export const FOLDERS: ReadonlyMap<string, string> = new Map([
  [CLUSTER_WIDE, 'lib'],
  [MESH, 'wireguard'],
  ...SERVICES.map((name) => [name, name] as const),
])

/** Each built-in setting once, under the role that declares it. `root` contains tasks/. */
export function readDeclarations(root: string): Map<string, Settings> {
  const found = [...FOLDERS].flatMap(([role, folder]) => {
    const file = join(root, 'tasks', folder, SPECS_FILE)
    const settings = parseSettings(readTextIfThere(file) ?? '', file)
    return settings === undefined ? [] : [[role, settings] as const]
  })
  return new Map(found)
}

/** Each built-in role with its own settings, and those of others that it reads. */
export function builtInCatalog(root: string): Map<string, RoleSettings> {
  const declared = readDeclarations(root)
  const all = [...declared.values()].flatMap((settings) => Object.entries(settings))
  const catalog = new Map<string, RoleSettings>()
  for (const [role, own] of declared) {
    const others = all.filter(([, { context }]) => context.read_by?.includes(role))
    if (role !== CLUSTER_WIDE)
      catalog.set(role, { settings: { ...own, ...Object.fromEntries(others) } })
  }
  return catalog
}

/** `deploy` puts a plain Ansible role, and those that it depends on, under roles/. */
const SPECS_IN_BUNDLE = /^(?:roles\/[^/]+\/)?meta\/argument_specs\.ya?ml$/

/** Throws as parseSettings does. */
export function settingsOfBundle({ role, files }: Bundle): RoleSettings {
  const declared = files
    .filter(({ path }) => SPECS_IN_BUNDLE.test(path))
    .map(({ path, content }) => parseSettings(Buffer.from(content).toString(), path))
    .filter((settings) => settings !== undefined)
  const entries = declared.flatMap((settings) => Object.entries(settings))
  const readByAgent = `${role.name.replaceAll('-', '_')}_replace_after`
  const mentions = (word: RegExp): boolean =>
    files.some(({ content }) => word.test(Buffer.from(content).toString('latin1')))
  return {
    settings: declared.length === 0 ? undefined : Object.fromEntries(entries),
    isUnconverted: !mentions(/\brole_settings\b/),
    mayRead: (name) => name === readByAgent || mentions(new RegExp(`\\b${name}\\b`)),
  }
}

/** Without those that a command or an inventory sets. */
export const operatorNames = (settings: Settings = {}): string[] =>
  Object.keys(settings).filter((name) => settings[name]?.context.set_by === undefined)
