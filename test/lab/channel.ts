// A conda channel in a folder, with tiny real packages. `greet` prints its version and a variable
// that its activation script sets.
import { execFileSync } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'

export interface Package {
  readonly name: string
  readonly version: string
  /** So many random bytes make it large. */
  readonly bytes?: number
  /** A script that runs when it is installed. */
  readonly postLink?: string
}

const PLACEHOLDER = `/opt/${'placeholder'.repeat(10)}`

function filesOf({ name, version, bytes = 0, postLink }: Package): Record<string, string | Buffer> {
  if (postLink !== undefined) return { [`bin/.${name}-post-link.sh`]: `${postLink}\n` }
  if (name !== 'greet') return { [`share/${name}`]: randomBytes(bytes) }
  return {
    'bin/greet': `#!/bin/sh\necho "greet ${version} $GREETING ${PLACEHOLDER}"\n`,
    'etc/conda/activate.d/greet.sh': 'export GREETING=activated\n',
  }
}

/** Returns the SHA-256 of each package's file, by that file's name. */
export function makeChannel(folder: string, packages: readonly Package[]): Record<string, string> {
  mkdirSync(join(folder, 'noarch'), { recursive: true })
  const records = packages.map((each) => {
    const { name, version } = each
    const index = { name, version, build: '0', build_number: 0, depends: [], subdir: 'noarch' }
    const files = filesOf(each)
    const paths = Object.keys(files).map((path) => ({
      _path: path,
      path_type: 'hardlink',
      ...(path === 'bin/greet' ? { file_mode: 'text', prefix_placeholder: PLACEHOLDER } : {}),
    }))
    const root = mkdtempSync(join(tmpdir(), 'cluster-os-package-'))
    const all = {
      ...files,
      'info/index.json': JSON.stringify(index),
      'info/licenses/LICENSE': `The licence of ${name}\n`,
      'info/paths.json': JSON.stringify({ paths, paths_version: 1 }),
    }
    for (const [path, content] of Object.entries(all)) {
      mkdirSync(dirname(join(root, path)), { recursive: true })
      writeFileSync(join(root, path), content, { mode: 0o755 })
    }
    const file = `${name}-${version}-0.tar.bz2`
    const pack =
      'import sys, tarfile\nwith tarfile.open(sys.argv[1], "w:bz2") as t: [t.add(p) for p in sys.argv[2:]]'
    const target = join(folder, 'noarch', file)
    execFileSync('python3', ['-c', pack, target, ...Object.keys(all)], { cwd: root })
    rmSync(root, { recursive: true })
    const bytes = readFileSync(target)
    const sha256 = createHash('sha256').update(bytes).digest('hex')
    return [file, { ...index, sha256, size: bytes.length }] as const
  })
  const repodata = { info: { subdir: 'noarch' }, packages: Object.fromEntries(records) }
  writeFileSync(join(folder, 'noarch/repodata.json'), JSON.stringify(repodata))
  return Object.fromEntries(records.map(([file, { sha256 }]) => [file, sha256]))
}
