// A user's own web program beside their notebook, behind /proxy/PORT.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { stopNotebook } from '../browser.ts'
import { CONVERGED_MS } from '../cluster.ts'
import { button } from '../course/pages.ts'
import { until, untilThere } from '../wait.ts'
import { alone, write } from './pages.ts'

const PORT = 8123
const PROGRAM = `/user/demo/proxy/${PORT}`

export function programTests(test: Suite, lab: ServicesLab): void {
  test("proxy: a silent port has a hint, a redirect stays in the program, and VS Code's link opens it", () =>
    alone(lab, async (page) => {
      await write(lab, 'site/sub/index.html', 'my own page')
      await button(page, 'Start').click()
      await page.waitForURL(/\/user\/demo\/lab/)
      await page.goto(`${PROGRAM}/`)
      assert.match(await page.innerText('body'), /No program of yours listens on port 8123 beside/)

      await page.goto('/user/demo/vscode/')
      await page.locator('.explorer-folders-view', { hasText: '.config' }).waitFor()
      const trust = button(page, 'Trust Folder & Continue')
      // VS Code shows the files before it takes this key.
      await until('VS Code asks for trust', async () => {
        await page.keyboard.press('Control+Shift+Backquote')
        await trust.waitFor({ timeout: 10_000 }).catch(() => {})
        return trust.isVisible()
      })
      await trust.click()
      await page.locator('.terminal-wrapper.active .xterm').click()
      await untilThere(lab.node, "pgrep -U demo -f 'bash --init-file'")
      await page.keyboard.type(`python3 -m http.server -b 127.0.0.1 -d site ${PORT} &\n`)
      await untilThere(lab.node, `ss -Htln sport = ${PORT} | grep .`)
      const opened = page.context().waitForEvent('page', { timeout: CONVERGED_MS })
      await page.keyboard.type(`"$BROWSER" http://localhost:${PORT}/\n`)
      const program = await opened
      program.setDefaultTimeout(CONVERGED_MS)
      await program.getByText('Directory listing').waitFor()
      await program.goto(`${PROGRAM}/sub`)
      assert.equal(new URL(program.url()).pathname, `${PROGRAM}/sub/`)
      assert.equal(await program.innerText('body'), 'my own page')
      await stopNotebook(program)
    }))
}
