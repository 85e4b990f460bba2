// Certificates from Pebble, by both kinds of proof.
import assert from 'node:assert/strict'
import { PASSWORD_FILE } from '../../../lab/services.ts'
import type { Suite } from '../../harness.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { put } from '../agents.ts'
import { inBrowser, logIn, runCell, startNotebook, stopNotebook } from '../browser.ts'
import { podNodes } from '../kubernetes.ts'
import type { TestNode } from '../nodes.ts'
import { until, untilThere } from '../wait.ts'
import { ACCOUNT_KEY, type Campus, DNS_KEY, HUB_NAME } from './campus.ts'
import { whileDead, withSettings } from './sites.ts'

const HUB = `https://${HUB_NAME}`
const USER = 'renewal'
/** It is renewed after half of that. */
const SHORT_S = 180

const dnsFile = (campus: Campus, secret: string): string =>
  `dns_rfc2136_server = ${campus.ipv4}\r\ndns_rfc2136_name = acme\r\n` +
  `dns_rfc2136_secret = ${secret}\r\ndns_rfc2136_algorithm = HMAC-SHA512\r\n`

/** `work` gets the start of the command. */
function withAcme(
  lab: ServicesLab,
  campus: Campus,
  validS: number,
  work: (acme: string) => Promise<void>,
) {
  return withSettings(lab, { hub_name: HUB_NAME }, async () => {
    await campus.pointNameAt(lab.nodes.map(({ ipv4 }) => ipv4))
    const url = await campus.startAcme(validS)
    const files = {
      ca: await campus.read('cat acme.crt'),
      account: `eab-kid = room\neab-hmac-key = ${ACCOUNT_KEY}\n`,
      dns: dnsFile(campus, DNS_KEY),
      wrong: dnsFile(campus, 'AAAA'),
    }
    for (const [name, text] of Object.entries(files)) {
      await put(lab.node, Buffer.from(text), `/root/acme-${name}`)
    }
    try {
      await work(`certificate acme ${url} --ca /root/acme-ca --account /root/acme-account`)
    } finally {
      await lab.operate('certificate reset')
      await lab.node.read('kubectl -n jupyter delete secret hub-acme --ignore-not-found')
    }
  })
}

/** Of the certificate that the node presents, if Pebble has signed it for the name. */
async function serialAt(campus: Campus, { ipv4 }: TestNode): Promise<string> {
  const client = `openssl s_client -connect ${ipv4}:443 -CAfile acme-root.crt -verify_hostname ${HUB_NAME}`
  const script = `timeout 20 ${client} -verify_return_error </dev/null >served && openssl x509 -in served -noout -serial`
  return (await campus.sh(script)).stdout.trim()
}

async function renewAcrossFailover(lab: ServicesLab, campus: Campus, acme: string): Promise<void> {
  await lab.operate(`user add ${USER} --user-password-file ${PASSWORD_FILE}`)
  const printed = await lab.operate(`${acme} --dns /root/acme-dns --dns-wait 1`)
  const victim =
    lab.nodes.find(({ name }) => printed.includes(`by ${name}`)) ?? assert.fail(printed)
  const [survivor] = lab.othersOf(victim)
  // A connection cannot outlive a PC that it passes through.
  await survivor.read(`kubectl cordon ${victim.name}`)
  try {
    if ((await podNodes(survivor, 'app=hub')).includes(victim.name)) {
      await survivor.read('kubectl -n jupyter delete pods -l app=hub')
      await untilThere(survivor, `curl -fskm 5 https://${survivor.ipv4}/hub/health`)
    }
    const visit = inBrowser(async (browser) => {
      const page = await logIn(browser, HUB, USER, lab.password)
      let kernelSockets = 0
      page.on('websocket', (socket) => (kernelSockets += Number(/channels/.test(socket.url()))))
      await startNotebook(page, 'Kubernetes', 'demo')
      assert.equal(await runCell(page, 'kept = 6 * 7; print("set")'), 'set')
      const opened = kernelSockets
      await whileDead(lab, victim, async () => {
        const renewed =
          "journalctl -u cluster-os-jupyterhub --since -5min | grep 'certificate: renewed'"
        const before = await serialAt(campus, survivor)
        await until(
          'a new one',
          async () => ![before, ''].includes(await serialAt(campus, survivor)),
        )
        assert.ok(await Promise.any(lab.othersOf(victim).map((node) => node.read(renewed))))
        assert.equal(await runCell(page, 'print(kept)'), '42')
        assert.equal(kernelSockets, opened)
      })
      await stopNotebook(page)
    }, `MAP ${HUB_NAME} ${survivor.ipv4}, `)
    await visit
  } finally {
    await survivor.read(`kubectl uncordon ${victim.name}`)
    await lab.operate(`user remove ${USER}`)
  }
}

export function acmeTests(test: Suite, lab: ServicesLab, campus: () => Campus): void {
  test('acme: a wrong key changes nothing, port 80 proves the name, and a failing renewal warns', () =>
    withAcme(lab, campus(), SHORT_S / 2, async (acme) => {
      const refused = await lab.operator.operate(`${acme} --dns /root/acme-wrong --dns-wait 1`)
      assert.match(
        refused.stderr,
        /earlier settings are back[^]*no certificate: .*\b(signature|key)/,
      )
      assert.match(await lab.operate('certificate show'), /own authority/)
      assert.match(await lab.operate(acme), /from ACME/)
      assert.match(await serialAt(campus(), lab.node), /^serial=/)
      assert.doesNotMatch(await lab.node.read(`curl -sk ${lab.hubUrl}/hub/login`), /cluster\.crt/)
      await campus().read('kill $(cat pebble.pid)')
      await untilThere(
        lab.node,
        "cluster-os status | grep 'valid until .*, is not being renewed: '",
      )
      const everywhere = 'journalctl -b; cluster-os config show; cluster-os status --json'
      for (const node of lab.nodes) {
        await node.read(`! { ${everywhere}; } | grep -qF -e ${ACCOUNT_KEY} -e ${DNS_KEY}`)
      }
    }))

  test('acme: a DNS record proves the name, and the next server renews under an open notebook', () =>
    withAcme(lab, campus(), SHORT_S, (acme) => renewAcrossFailover(lab, campus(), acme)))
}
