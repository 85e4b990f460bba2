// The package that `join` and `upgrade` install: a file that was named, or one built from this
// installation for the machine's architecture.
import { join, resolve } from 'node:path'
import { SHARED_FOLDER } from '../../cluster/services/builtin-roles.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { fileKind, listFolder } from '../../shared/sys/files.ts'
import { fileChunks } from '../../shared/sys/large-files.ts'
import { nodeProgram, runProgram } from '../../shared/sys/process.ts'
import { installationFolder } from '../common/installed-program.ts'

const BUILD_LIMIT_MS = 900_000
const MAGIC = '!<arch>\ndebian-binary'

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
        hint: 'name a cluster-os_VERSION_ARCH.deb of a release',
      })
    }
    if (files.length === 0 && installationFolder() === SHARED_FOLDER) {
      throw new ClusterError('USAGE', 'a node cannot build the package', {
        hint: 'name a cluster-os_VERSION_ARCH.deb, or run this where cluster-os is installed by npm',
      })
    }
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
