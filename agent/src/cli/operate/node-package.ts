// The package that `join` and `upgrade` install: a file that was named, or one built from this
// installation for the machine's architecture.
import { join, resolve } from 'node:path'
import { releaseOf, VERSION } from '../../cluster/node/release.ts'
import { SHARED_FOLDER } from '../../cluster/services/builtin-roles.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import {
  fileKind,
  listFolder,
  readText,
  withPrivateFolder,
  writeAtomic,
} from '../../shared/sys/files.ts'
import { fileChunks } from '../../shared/sys/large-files.ts'
import { nodeProgram, runProgram } from '../../shared/sys/process.ts'
import { installationFolder } from '../common/installed-program.ts'

const BUILD_LIMIT_MS = 900_000
const TAR_LIMIT_MS = 60_000
const MAGIC = '!<arch>\ndebian-binary'
/** By deb(5): the control archive's header follows the member `debian-binary`, which has 4 bytes. */
const CONTROL = { sizeAt: 120, startsAt: 132 }
const NAME_ONE = 'name a cluster-os_VERSION_ARCH.deb of a release'

export class NodePackages {
  readonly #files: readonly string[]
  readonly #context: CommandContext
  readonly #built = new Map<string, string>()

  /** `files`: none to build the package. Throws where there will be none. */
  constructor(files: readonly string[], context: CommandContext) {
    this.#files = files.map((file) => resolve(file))
    this.#context = context
    for (const file of this.#files) {
      const [start] = fileKind(file) === 'file' ? fileChunks(file) : []
      if (start?.toString('latin1', 0, MAGIC.length) === MAGIC) continue
      throw new ClusterError('USAGE', `${file} is not a Debian package`, {
        hint: NAME_ONE,
      })
    }
    if (files.length === 0 && installationFolder() === SHARED_FOLDER) {
      throw new ClusterError('USAGE', 'a node cannot build the package', {
        hint: 'name a cluster-os_VERSION_ARCH.deb, or run this where cluster-os is installed by npm',
      })
    }
  }

  /** The release that they install. */
  async release(): Promise<string> {
    const found =
      this.#files.length > 0 ? await Promise.all(this.#files.map(releaseOfFile)) : [ownRelease()]
    const [release = '', other] = new Set(found)
    if (other === undefined) return release
    throw new ClusterError('USAGE', `the packages are of the releases ${release} and ${other}`, {
      hint: 'name those of one release',
    })
  }

  /** `architecture`: as dpkg names it. `folder`: where a package is built. */
  async fileFor(architecture: string, folder: string): Promise<string> {
    if (this.#files.length === 0) {
      const built = this.#built.get(architecture) ?? (await this.#build(architecture, folder))
      this.#built.set(architecture, built)
      return built
    }
    const found =
      this.#files.find((file) => file.endsWith(`_${architecture}.deb`)) ??
      this.#files.find((file) => !/_(?:amd64|arm64)\.deb$/.test(file))
    if (found !== undefined) return found
    throw new ClusterError('USAGE', `none of the packages is for ${architecture}`, {
      hint: 'name one for each architecture, or none to have them built',
    })
  }

  async #build(architecture: string, folder: string): Promise<string> {
    this.#context.writeError(`building the package for ${architecture}\n`)
    const [source, bundled] = ['agent/package.ts', 'dist/cluster-os-package.mjs'].map((path) =>
      join(installationFolder(), path),
    ) as [string, string]
    const script = fileKind(source) === 'file' ? source : bundled
    const { code, stderr } = await runProgram([nodeProgram(), script, architecture, folder], {
      timeoutMs: BUILD_LIMIT_MS,
    })
    const name = listFolder(folder).find((each) => each.endsWith(`_${architecture}.deb`))
    if (code === 0 && name !== undefined) return join(folder, name)
    throw new ClusterError('USAGE', `cannot build the package: ${stderr.trim()}`, {
      hint: 'name a cluster-os_VERSION_ARCH.deb of a release instead',
    })
  }
}

function ownRelease(): string | undefined {
  if (VERSION !== undefined) return releaseOf(VERSION)
  const manifest = readText(join(installationFolder(), 'package.json'))
  return releaseOf((JSON.parse(manifest) as { version: string }).version)
}

/** With tar, because many workstations lack dpkg-deb. */
async function releaseOfFile(file: string): Promise<string> {
  const [start = Buffer.alloc(0)] = fileChunks(file)
  const size = Number(start.toString('latin1', CONTROL.sizeAt, CONTROL.sizeAt + 10))
  const { stdout } = await withPrivateFolder((folder) => {
    const archive = join(folder, 'control.tar')
    writeAtomic(archive, start.subarray(CONTROL.startsAt, CONTROL.startsAt + size), 0o600)
    return runProgram(['tar', '-xOf', archive, './control'], { timeoutMs: TAR_LIMIT_MS })
  })
  const release = releaseOf(/^Version: (.*)/m.exec(stdout)?.[1] ?? '')
  if (release !== undefined && /^Package: cluster-os$/m.test(stdout)) return release
  throw new ClusterError('USAGE', `${file} is not a package of cluster-os`, { hint: NAME_ONE })
}
