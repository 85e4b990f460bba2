// The filters and tests that inspect paths on the controller. Runs started by a person have them;
// roles that cluster members apply do not, as every member would get a different answer.
import { basename, dirname, join, resolve } from 'node:path'
import { accountHome, environment, homeFolder } from '../../shared/sys/env.ts'
import {
  fileIdentity,
  fileKind,
  isLink,
  listFolder,
  readFile,
  realPath,
} from '../../shared/sys/files.ts'
import { hasWildcard, nameMatcher } from '../../shared/value/glob.ts'
import type { Unknown } from '../../shared/value/value.ts'
import type { PlannedFiles } from '../playbook/files/check-mode-files.ts'
import type { TemplateContext } from '../template/runtime/context.ts'
import { isVault } from '../vault/envelope.ts'

function isMount(path: string): boolean {
  if (fileKind(path) === undefined || isLink(path)) return false
  const [own, above] = [fileIdentity(path), fileIdentity(dirname(realPath(path)))]
  return own?.device !== above?.device || own?.inode === above?.inode
}

function isSameFile(path: string, other: string): boolean {
  const [one, two] = [fileIdentity(path), fileIdentity(other)]
  return one !== undefined && one.device === two?.device && one.inode === two.inode
}

const TESTS: Readonly<Record<string, (path: string, other: string) => boolean>> = {
  file: (path) => fileKind(path) === 'file',
  directory: (path) => fileKind(path) === 'folder',
  exists: (path) => fileKind(path) !== undefined,
  link: isLink,
  link_exists: (path) => isLink(path) || fileKind(path) !== undefined,
  mount: isMount,
  same_file: isSameFile,
  vaulted_file: (path) => fileKind(path) === 'file' && isVault(readFile(path)),
}

/** As Python's realpath: the part of the path that does not exist stays as it is. */
function resolveLinks(path: string): string {
  if (fileKind(path) !== undefined) return realPath(path)
  return dirname(path) === path ? path : join(resolveLinks(dirname(path)), basename(path))
}

/** The files among the paths that Python's `glob.glob` finds, spelled as the pattern is. */
function globFiles(pattern: string): string[] {
  let found = ['']
  for (const [index, part] of pattern.split('/').entries()) {
    const folders = found.map((path) => (index === 0 ? path : `${path}/`))
    found = folders.flatMap((folder) => {
      const names = hasWildcard(part) ? listFolder(folder || '.').filter(nameMatcher(part)) : [part]
      return names.map((name) => folder + name)
    })
  }
  return found.filter((path) => fileKind(path) === 'file')
}

const FILTERS: Readonly<Record<string, (path: string) => string | string[]>> = {
  fileglob: globFiles,
  realpath: (path) => resolveLinks(resolve(path)),
  abspath: (path) => resolve(path),
  expanduser: (path) =>
    path.replace(/^~([^/]*)/, (written, user: string) =>
      user === '' ? homeFolder() : (accountHome(user) ?? written),
    ),
  expandvars: (path) =>
    path.replaceAll(
      /\$(?:(\w+)|\{([^}]*)\})/g,
      (written, plain?: string, braced?: string) => environment(plain ?? braced ?? '') ?? written,
    ),
}

/** `planned` is set in check mode, where a path that the run would change is unknown. */
export function controllerPaths(
  planned: PlannedFiles | undefined,
): Pick<TemplateContext, 'pathTest' | 'pathFilter'> {
  return {
    pathTest: (test, path, other = ''): boolean | Unknown =>
      planned?.hope([resolve(path)]) ?? TESTS[test]?.(path, other) ?? false,
    pathFilter: (filter, path) => FILTERS[filter]?.(path) ?? path,
  }
}
