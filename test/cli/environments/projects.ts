// Folders of files, git repositories and tiny Python projects for the tests of environment files.
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'

export type Files = Readonly<Record<string, string | Buffer>>

const root = mkdtempSync(join(tmpdir(), 'cluster-os-projects-'))
process.on('exit', () => rmSync(root, { recursive: true }))

export function folderWith(files: Files, folder = mkdtempSync(join(root, 'folder-'))): string {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), content)
  }
  return folder
}

export function git(folder: string, ...words: string[]): string {
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost']
  const options = { cwd: folder, encoding: 'utf8', stdio: 'pipe' } as const
  return execFileSync('git', [...author, ...words], options).trim()
}

/** Returns the commit. */
export function commitAll(folder: string): string {
  git(folder, 'init')
  git(folder, 'add', '--all')
  git(folder, 'commit', '-m', 'all')
  return git(folder, 'rev-parse', 'HEAD')
}

/** A project with one module. It has its own build backend, so it builds without an index. */
export function project(name: string, code: string, requires: readonly string[] = []): Files {
  const metadata = [
    'Metadata-Version: 2.1',
    `Name: ${name}`,
    'Version: 1.0',
    'Provides-Extra: more',
  ]
  const lines = [...metadata, ...requires.map((each) => `Requires-Dist: ${each}`)]
  return {
    'pyproject.toml':
      '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n',
    [`${name}.py`]: code,
    'backend.py': `import zipfile
def build_wheel(folder, config_settings=None, metadata_directory=None):
    file, info = "${name}-1.0-py3-none-any.whl", "${name}-1.0.dist-info"
    with zipfile.ZipFile(f"{folder}/{file}", "w") as wheel:
        wheel.write("${name}.py")
        wheel.writestr(f"{info}/METADATA", ${JSON.stringify(lines.join('\n'))})
        wheel.writestr(f"{info}/WHEEL", "Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\nTag: py3-none-any")
        wheel.writestr(f"{info}/RECORD", "")
    return file
`,
  }
}

export function buildWheel(files: Files, folder: string): void {
  mkdirSync(folder, { recursive: true })
  const code = 'import sys, backend; backend.build_wheel(sys.argv[1])'
  execFileSync('python3', ['-c', code, folder], { cwd: folderWith(files) })
}
