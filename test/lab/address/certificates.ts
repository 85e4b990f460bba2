// The hub's own authority in Chromium, and a site's certificate.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { $ } from '../../../tooling/command.ts'
import { ensurePrograms } from '../../../tooling/programs.ts'
import type { Suite } from '../../harness.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { openBrowser } from '../browser.ts'
import { HUB_NAME } from './campus.ts'
import { withSettings } from './sites.ts'

const NEW_KEY = 'openssl req -x509 -newkey rsa:2048 -nodes -addext basicConstraints=CA:FALSE'
const HUB_POD = "kubectl -n jupyter get pods -l app=hub -o jsonpath='{..uid} {..restartCount}'"

/** Chromium with the authority installed, as its settings do it. */
async function trusting(authority: string, rules: string, work: (it: Browser) => Promise<void>) {
  await ensurePrograms({ certutil: 'libnss3-tools' })
  const home = mkdtempSync(join(tmpdir(), 'cluster-os-browser-'))
  const store = join(home, '.pki/nssdb')
  await $`mkdir -p ${store} && certutil -d sql:${store} -N --empty-password`
  await $({ input: authority })`certutil -d sql:${store} -A -a -t C,, -n cluster`
  const browser = await openBrowser(rules, home)
  try {
    await work(browser)
  } finally {
    await browser.close()
    rmSync(home, { recursive: true })
  }
}

/** Opens a server of this machine whose certificate the hub's authority has signed for `host`. */
async function visitSigned(lab: ServicesLab, browser: Browser, host: string): Promise<string> {
  const stored = 'kubectl -n jupyter get secret hub-authority -o jsonpath={.data.authorities}'
  const [{ certificate, key }] = JSON.parse(await lab.node.read(`${stored} | base64 -d`))
  const pem = await lab.node.read(`umask 077; ca=$(mktemp); trap 'rm $ca' EXIT
    echo '${certificate}${key}' >$ca
    ${NEW_KEY} -keyout - -CA $ca -subj /CN=test -addext subjectAltName=${/^\d/.test(host) ? 'IP' : 'DNS'}:${host}`)
  const server = createServer({ key: pem, cert: pem }, (_, response) => response.end('opened'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  try {
    const page = await browser.newPage()
    const url = `https://${host}:${(server.address() as AddressInfo).port}`
    return await page.goto(url).then(() => page.innerText('body'), String)
  } finally {
    server.close().closeAllConnections()
  }
}

export function certificateTests(test: Suite, lab: ServicesLab): void {
  test('certificate: Chromium trusts the hub by its authority, and no other site', async () => {
    const [, name = ''] = /^name: (\S+)$/m.exec(await lab.operate('address')) ?? []
    const authority = await lab.node.read(`curl -fsk ${lab.hubUrl}/hub/cluster.crt`)
    const print = await $({ input: authority })`openssl x509 -noout -fingerprint -sha256`
    assert.ok((await lab.operate('certificate show')).includes(print.stdout.split('=')[1] ?? '?'))
    const own = ['bank.test', `below.${name}`, '127.0.0.1'].map((it) => `MAP ${it} 127.0.0.1, `)
    await trusting(authority, `MAP ${name} ${lab.node.ipv4}, ${own.join('')}`, async (browser) => {
      const page = await browser.newPage()
      const nodes = lab.nodes.flatMap(({ ipv4 }) => [`https://${ipv4}`, `https://${ipv4}:30443`])
      for (const url of [`http://${name}`, `https://${name}`, ...nodes]) {
        await page.goto(url)
        assert.match(page.url(), /^https:.*\/hub\/login/)
      }
      assert.equal(await visitSigned(lab, browser, `below.${name}`), 'opened')
      for (const host of ['bank.test', '127.0.0.1']) {
        assert.match(await visitSigned(lab, browser, host), /net::ERR_CERT_/)
      }
    })
  })

  test("certificate: the site's own is installed and removed, and the hub does not restart", async () => {
    const pod = await lab.node.read(HUB_POD)
    await withSettings(lab, { hub_name: HUB_NAME }, async () => {
      await lab.node.read(`cd /root; echo secret >site.password
        ${NEW_KEY} -keyout site.key -out site.crt -subj /CN=site \\
          -addext subjectAltName=DNS:${HUB_NAME}
        openssl pkcs12 -export -in site.crt -inkey site.key -out site.pfx \\
          -passout file:site.password`)
      const install = 'certificate install /root/site.pfx --key-password-file /root/site.password'
      assert.match(await lab.operate(install), /from the site/)
      const curl = `curl -fs --cacert /root/site.crt --connect-to ::${lab.node.ipv4}:`
      const login = await lab.node.read(`${curl} https://${HUB_NAME}/hub/login`)
      assert.doesNotMatch(login, /cluster\.crt/)
      assert.match(await lab.operate('certificate reset'), /own authority/)
    })
    assert.equal(await lab.node.read(HUB_POD), pod)
  })
}
