// The site's login knows the hub by its one name.
import assert from 'node:assert/strict'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { inBrowser, newPage } from '../browser.ts'
import { startProvider } from '../provider.ts'
import { HUB_NAME } from './campus.ts'
import { withSettings } from './sites.ts'

const HUB = `https://${HUB_NAME}`

async function signInFromBookmark(lab: ServicesLab): Promise<void> {
  assert.ok((await lab.node.read('cluster-os status')).includes(` ${HUB}\n`))
  await inBrowser(async (browser) => {
    const page = await newPage(browser, lab.hubUrl)
    await page.goto('/hub/login?next=/hub/cluster')
    await page.click('#site_login')
    await page.fill('[name=login]', 'other')
    await page.fill('[name=password]', 'any')
    await page.getByRole('button', { name: 'Sign-in' }).click()
    await page.getByRole('button', { name: 'Continue' }).click()
    await page.waitForURL(`${HUB}/hub/cluster`)
    assert.equal(await page.innerText('#login_widget span'), 'other')
  }, `MAP ${HUB_NAME} ${lab.node.ipv4}, `)
}

export function siteLoginTests(test: Suite, lab: ServicesLab): void {
  test("site's login: links keep their port until the name is set, and a bookmark leads there", async () => {
    const provider = await startProvider(lab.node, `${HUB}/hub/oauth_callback`)
    const { issuer, ca, secret } = provider
    const sealed = await lab.node.read(`echo ${secret} | cluster-os config seal /dev/stdin`)
    const vars = { jupyterhub_oidc: { issuer, ca, client_id: 'hub' } }
    const role = quoteWord(JSON.stringify({ vars, secrets: { oidc_secret: sealed } }))
    try {
      await lab.operate('user add other --email other@example.edu')
      await lab.operator.operated(`config set roles.jupyterhub ${role}`)
      assert.match(await lab.node.read('cluster-os status'), / https:\/\/[\d.]+:30443$/m)
      await withSettings(lab, { hub_name: HUB_NAME }, () => signInFromBookmark(lab))
    } finally {
      provider.stop()
      await lab.operator.operated("config set roles.jupyterhub '{}'")
    }
  })
}
