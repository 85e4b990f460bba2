// Rules for services: each keeps to its own folders, and states its share of the CPUs.
import type { Finding, SourceFile } from './source.ts'

/** Paths that any service may use: docs/development/decisions/0020-controllers.md. */
const PUBLIC = [
  /^\/(?:var\/lib|run)\/cluster-os-environments\/roles\b/,
  /^\/run\/cluster-os-environments\/(?:archspec|cpu-levels-v1)$/,
  // Users' caches, and the folders of the sockets that users' commands open.
  /^\/var\/cache\/cluster-os-users\b/,
  /^\/run\/cluster-os-(?:environments|backup)$/,
]
/** The library's `ACCOUNTS`, which a playbook cannot import. */
const ACCOUNTS = '/var/lib/cluster-os-users'
/** Declared settings are public. */
const DECLARATIONS = /role_settings: \{.*/
const FOLDER =
  /(?:\/(?:var\/lib|var\/cache|run|etc|srv)\/cluster-os-|cluster-os\/tasks\/|\.\.\/)([a-z]+)[\w./-]*/g

export function ownFolders(files: readonly SourceFile[]): Finding[] {
  const names = files.flatMap(({ path }) => /^tasks\/([^/]+)\/role\.yml$/.exec(path)?.[1] ?? [])
  return files.flatMap(({ path, text }) => {
    const own = /^tasks\/([^/]+)\/(?!tests\/)/.exec(path)?.[1] ?? ''
    if (!names.includes(own)) return []
    const isAllowed = (found: string): boolean =>
      PUBLIC.some((each) => each.test(found)) || (found === ACCOUNTS && path.endsWith('.yml'))
    return text
      .split('\n')
      .flatMap((line, at) =>
        [...line.replace(DECLARATIONS, '').matchAll(FOLDER)]
          .filter(([found, name = '']) => name !== own && names.includes(name) && !isAllowed(found))
          .map(([found]) => ({ path, line: at + 1, message: `uses another service's ${found}` })),
      )
  })
}

/** Once any unit has a cgroup for CPUs, as slurmd has, Nice= counts only within a unit. */
export const cpuShares = (files: readonly SourceFile[]): Finding[] =>
  files
    .filter(({ text }) => /^Nice=/m.test(text) && !/^(?:CPUWeight|Slice)=/m.test(text))
    .map(({ path }) => ({ path, line: 1, message: 'has Nice= without CPUWeight=' }))
