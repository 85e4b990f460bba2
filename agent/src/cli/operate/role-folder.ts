// Turns the folder that `deploy` is given into that of a bundle: a role with role.yml, a folder with
// only a playbook, a plain Ansible role, or what a service has a `deploy` folder for. The user's
// folder is never changed.
import { basename, dirname, join, resolve } from 'node:path'
import { checkBounds } from '../../cluster/bundles/archive.ts'
import { ROLE_FILE } from '../../cluster/bundles/manifest.ts'
import { withValue } from '../../cluster/config/edit.ts'
import { isRole } from '../../cluster/protocol/encoding/text.ts'
import { ClusterError } from '../../shared/errors.ts'
import { entriesBelow, type TreeFile } from '../../shared/sys/directory-tree.ts'
import {
  fileKind,
  listFolder,
  readFile,
  readText,
  readTextIfThere,
} from '../../shared/sys/files.ts'
import type { YamlNode } from '../../shared/yaml/node.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { installationFolder } from '../common/installed-program.ts'

export interface RoleSource {
  readonly name: string
  /** That of its role.yml; undefined where it names none. */
  readonly version: string | undefined
  /** The user's files are data for a service's playbook, and are not linted. */
  readonly isData: boolean
  /** The files of the bundle, with this version in role.yml. */
  files(version: string): TreeFile[]
  /** Folders of the bundle, deepest first, and where their files came from. */
  readonly origins: readonly (readonly [inBundle: string, folder: string])[]
}

/** What Ansible reads of a role; its tests, CI files and documentation stay behind. */
const ROLE_PARTS = /^(?:tasks|handlers|defaults|vars|files|templates|meta)(?:\/|$)/
/** Such as `vars/Arch Linux.yml`. A bundle's names have no spaces, and nor have Debian and Ubuntu. */
const OF_OTHER_SYSTEM = /^vars\/[^/]* [^/]*\.ya?ml$/

const MAX_SEARCHED = 1000
const MAX_SEARCHED_BYTES = 5 * 2 ** 20

export function readRoleSource(given: string, wantedName?: string): RoleSource {
  const folder = resolve(given)
  const has = (path: string): boolean => fileKind(join(folder, path)) === 'file'
  const isPlain = !has(ROLE_FILE) && !has('site.yml')
  const isOther = isPlain && !has('tasks/main.yml') && !has('tasks/main.yaml')
  const wrapper = isOther ? wrapperFor(folder) : undefined
  if (isOther && wrapper === undefined) {
    throw new ClusterError('BUNDLE', `${given} is not the folder of a role`, {
      hint: 'it needs tasks/main.yml as an Ansible role has, a playbook site.yml, or a chart or manifests',
    })
  }
  const manifest = readTextIfThere(join(wrapper ?? folder, ROLE_FILE)) ?? ''
  const [root] = parseYaml(manifest, join(folder, ROLE_FILE))
  const name = wantedName ?? textAt(root, 'name') ?? nameOf(basename(folder))
  if (!isRole(name)) {
    throw new ClusterError('BUNDLE', `${JSON.stringify(name)} cannot be the name of a role`, {
      hint: 'give one of lowercase letters, digits and dashes, at most 32: --name NAME',
    })
  }
  const roles = isPlain && !isOther ? [...withDependencies(folder, new Set())] : []
  const origins = roles.map((path) => [`roles/${basename(path)}`, path] as const)
  const play = `- hosts: all\n  roles: [${JSON.stringify(basename(folder))}]\n`
  const content = (): TreeFile[] =>
    filesOf(folder, '').map((file) => ({ ...file, path: join('files', file.path) }))
  const own =
    isPlain && !isOther
      ? [textFile('site.yml', play), ...origins.flatMap(([to, from]) => filesOf(from, to))]
      : [
          ...filesOf(wrapper ?? folder, '').filter(({ path }) => path !== ROLE_FILE),
          ...(isOther ? content() : []),
        ]
  const named = textAt(root, 'name') === name ? manifest : withValue(manifest, ['name'], name)
  return {
    name,
    version: textAt(root, 'version'),
    isData: isOther,
    files: (version) => [textFile(ROLE_FILE, withValue(named, ['version'], version)), ...own],
    origins: [...origins, [isOther ? 'files' : '', folder]],
  }
}

/** A service's folder `deploy`, if its pattern `match` is found in one of the folder's YAML files. */
function wrapperFor(folder: string): string | undefined {
  if (fileKind(folder) !== 'folder') return undefined
  const files = entriesBelow(folder, (path) => path !== '.git')
  const services = join(installationFolder(), 'tasks')
  const wrappers = listFolder(services).flatMap((name) => {
    const wrapper = join(services, name, 'deploy')
    const pattern = readTextIfThere(join(wrapper, 'match'))?.trim()
    return pattern === undefined ? [] : [{ wrapper, match: new RegExp(pattern, 'm') }]
  })
  let count = 0
  for (const { path, kind, bytes } of files) {
    if (++count > MAX_SEARCHED) break
    if (kind === 'other' || !/\.ya?ml$/.test(path) || bytes > MAX_SEARCHED_BYTES) continue
    const text = readText(join(folder, path))
    const found = wrappers.find(({ match }) => match.test(text))
    if (found !== undefined) return found.wrapper
  }
  return undefined
}

/** `geerlingguy.nginx`, `ansible-role-nginx` and `nginx` are the same role. */
function nameOf(folder: string): string {
  const bare = folder.replace(/^.*\./, '').replace(/^ansible[-_](?:role[-_])?/, '')
  return bare.toLowerCase().replaceAll(/[_ ]/g, '-')
}

function valueAt(node: YamlNode | undefined, name: string): YamlNode | undefined {
  if (node?.kind !== 'mapping') return undefined
  return node.entries.find(({ key }) => key.text === name)?.value
}

function textAt(node: YamlNode | undefined, name: string): string | undefined {
  const value = valueAt(node, name)
  return value?.kind === 'scalar' ? value.text : undefined
}

/** The role, and those beside it that its meta/main.yml depends on. */
function withDependencies(folder: string, found: Set<string>): Set<string> {
  if (found.has(folder) || fileKind(folder) !== 'folder') return found
  found.add(folder)
  const file = join(folder, 'meta/main.yml')
  const listed = valueAt(parseYaml(readTextIfThere(file) ?? '', file)[0], 'dependencies')
  for (const item of listed?.kind === 'sequence' ? listed.items : []) {
    const name = item.kind === 'scalar' ? item.text : (textAt(item, 'role') ?? textAt(item, 'name'))
    if (name !== undefined && /^\w[\w.-]*$/.test(name))
      withDependencies(join(dirname(folder), name), found)
  }
  return found
}

/** `below`: where a plain role goes in the bundle; empty for a folder that is taken whole. */
function filesOf(folder: string, below: string): TreeFile[] {
  const isMeant = (path: string): boolean =>
    below === ''
      ? path !== '.git' && !/^[^/]*\.bundle$/.test(path)
      : ROLE_PARTS.test(path) && !OF_OTHER_SYSTEM.test(path)
  const files: TreeFile[] = []
  let all = 0
  for (const { path, kind, isExecutable, bytes } of entriesBelow(folder, isMeant)) {
    const file = join(folder, path)
    if (kind === 'other') {
      throw new ClusterError('BUNDLE', `${file} is not a regular file`, {
        hint: 'a bundle has no links: put the file itself there',
      })
    }
    checkBounds(files.length + 1, (all += bytes))
    files.push({ path: join(below, path), isExecutable, content: readFile(file) })
  }
  return files
}

function textFile(path: string, text: string): TreeFile {
  return { path, isExecutable: false, content: Buffer.from(text) }
}
