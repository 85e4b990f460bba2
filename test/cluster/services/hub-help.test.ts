// The pages that the hub serves as "Help".
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { renderHelp } from '../../../agent/help.ts'
import { ROOT } from '../../../lab/site.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/services/hub-help')

test('every link, anchor and image of the rendered pages is served', () => {
  const files = renderHelp(join(ROOT, 'docs/use'))
  assert.match(String(files.get('README.html')), /href="jobs\.html"/)
  for (const [name, page] of files) {
    for (const [link, path, id] of String(page).matchAll(/(?:href|src)="([^"#]*)#?([^"]*)"/g)) {
      assert.ok(files.get(path || name)?.includes(id ? `id="${id}"` : ''), `${name}: ${link}`)
    }
  }
})

test('a wide table scrolls by itself, and does not widen the page', () => {
  const page = String(renderHelp(join(ROOT, 'docs/use')).get('jobs.html'))
  const wrapped = page.match(/<div class="table-responsive"[^>]*><table>[^]*?<\/table>\n<\/div>/g)
  assert.equal(wrapped?.length, page.split('<table>').length - 1)
})

test('a link that the hub could not serve fails the build', () => {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-help-'))
  try {
    for (const link of ['../operate/users.md', 'missing.md', 'https://example.org/']) {
      writeFileSync(join(folder, 'README.md'), `[more](${link})`)
      assert.throws(() => renderHelp(folder), /the hub does not serve/)
    }
  } finally {
    rmSync(folder, { recursive: true })
  }
})

test.run()
