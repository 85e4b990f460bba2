// Finds test files.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'

/** Their tests run only when the folder, or a file in it, is named. */
const SEPARATE = ['fixtures', 'node_modules', 'lab', 'release', 'vm']
const CAMPAIGN_SUITE = /^const test = \w+\('[^']+', \{[^}]*\bcampaign: true/m

/** A role's folder of Python tests runs as one file. */
export const isPython = (path: string): boolean => /\/tests$|\.py$/.test(path)

/** Outside a campaign, a folder's campaign suites are left out, as loading one takes a second. */
export function testFiles(path: string): string[] {
  if (!existsSync(path)) throw new Error(`no test file or folder ${path}`)
  if (statSync(path).isFile() || isPython(path)) return [path]
  const entries = readdirSync(path, { withFileTypes: true })
  return entries
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) => {
      const full = join(path, entry.name)
      if (entry.isDirectory()) return SEPARATE.includes(entry.name) ? [] : testFiles(full)
      if (!entry.name.endsWith('.test.ts')) return []
      const runs =
        process.env['CAMPAIGN'] === '1' || !CAMPAIGN_SUITE.test(readFileSync(full, 'utf8'))
      return runs ? [full] : []
    })
}
