// Installs ruff, mypy and pytest for the system's Python, below .cache.
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../lab/site.ts'
import { ensurePrograms } from '../tooling/programs.ts'

const TOOLS = join(ROOT, '.cache/python-tools')
const REQUIREMENTS = join(ROOT, 'test/python-requirements.txt')

/** Returns the folder for PYTHONPATH. */
export async function ensurePythonTools(): Promise<string> {
  await ensurePrograms({ '/usr/bin/pip3': 'python3-pip' })
  const [wanted, stamp] = [readFileSync(REQUIREMENTS, 'utf8'), join(TOOLS, 'requirements.txt')]
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === wanted) return TOOLS
  rmSync(TOOLS, { recursive: true, force: true })
  const options = ['--quiet', '--root-user-action=ignore', '--target', TOOLS]
  execFileSync('/usr/bin/pip3', ['install', ...options, '-r', REQUIREMENTS], { stdio: 'inherit' })
  writeFileSync(stamp, wanted)
  return TOOLS
}
