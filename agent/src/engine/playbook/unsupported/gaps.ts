// A gap is a module, argument, filter, test or lookup that a playbook names and this engine lacks.
// A lenient load warns of it, and only a host that reaches it fails. A likely typo, and every gap
// of a strict load, is an error at once.
import { basename, dirname, join, resolve } from 'node:path'
import { ClusterError } from '../../../shared/errors.ts'
import { fileKind, listFolder, readText } from '../../../shared/sys/files.ts'
import { nearest } from '../../../shared/value/did-you-mean.ts'
import { warn } from '../../../shared/warnings.ts'

export interface Gap {
  readonly kind: 'module' | 'argument' | 'filter' | 'test' | 'lookup'
  readonly name: string
  readonly error: ClusterError
  readonly isLikelyTypo: boolean
}

/** Real names of Ansible and its collections that are within a typo's distance of one of ours. */
const REAL_NAMES: ReadonlySet<string> = new Set(
  (
    'apk at cargo copr dconf dnf5 grove helm lldp lvol mail make monit mqtt patch pids pipx pkgng ' +
    'pnpm rax riak seport snap statsd urpmi virt win_file yarn zpool ' +
    'attr best role selevel serole setype seuser hwaddr dig to_ini to_toml to_xml from_toml from_xml'
  ).split(' '),
)

/** A name with a collection is never taken for a typo: collections have many that look alike. */
export function isLikelyTypo(name: string, known: Iterable<string>): boolean {
  const short = name.replace(/^ansible\.(?:builtin|legacy)\./, '')
  return !short.includes('.') && !REAL_NAMES.has(short) && nearest(short, known) !== undefined
}

const PLUGIN_FOLDERS: Readonly<Record<Gap['kind'], readonly string[]>> = {
  module: ['library', 'action_plugins', 'plugins/modules', 'plugins/action'],
  argument: [],
  filter: ['filter_plugins', 'plugins/filter'],
  test: ['test_plugins', 'plugins/test'],
  lookup: ['lookup_plugins', 'plugins/lookup'],
}

/** The project's own plugin of that name: beside the role, beside the playbook, or above it. */
function findPlugin({ kind, name }: Gap, folders: readonly string[]): string | undefined {
  const short = name.split('.').at(-1) ?? name
  const playFolder = folders.at(-1) ?? '.'
  const roles = listFolder(join(playFolder, 'roles')).map((role) => join(playFolder, 'roles', role))
  const files = [...new Set([...folders, dirname(playFolder), resolve('.'), ...roles])]
    .flatMap((folder) => PLUGIN_FOLDERS[kind].map((below) => join(folder, below)))
    .flatMap((folder) => listFolder(folder).map((file) => join(folder, file)))
    .filter((path) => fileKind(path) === 'file')
  // One file of filters or tests registers many, by their quoted names.
  if (kind !== 'filter' && kind !== 'test') {
    return files.find((path) => basename(path).replace(/\.\w+$/, '') === short)
  }
  const quoted = [`'${short}'`, `"${short}"`]
  return files.find(
    (path) => path.endsWith('.py') && quoted.some((q) => readText(path).includes(q)),
  )
}

/** Throws the gap's error, or warns and returns the error for the host that reaches it. */
export function admitGap(gap: Gap, folders: readonly string[], isLenient: boolean): ClusterError {
  const plugin = findPlugin(gap, folders)
  const { code, where } = gap.error
  const error =
    plugin === undefined
      ? gap.error
      : new ClusterError(
          code,
          `the ${gap.kind} ${gap.name} is a Python plugin (${plugin}), and plugins are not supported`,
          { where, hint: 'use built-in modules and filters, or run it with script' },
        )
  if (!isLenient || (gap.isLikelyTypo && plugin === undefined)) throw error
  warn(`${error.message}; a host that reaches it will fail`, where)
  return error
}
