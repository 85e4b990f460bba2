// (Campaign.) A node is killed: passwords outlast it, the Cluster page shows it, and alerts fire.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { put } from '../agents.ts'
import { inBrowser, logIn } from '../browser.ts'
import { passwd, untilPassword } from '../logins.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'
import { PASSWORD } from './students.ts'

/** A webhook, and aiosmtpd's mail server. Both write to the unit's log. */
const RECEIVER = `import http.server, sys
from aiosmtpd.controller import Controller
from aiosmtpd.handlers import Debugging
class Hook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        print(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.send_response(200)
        self.end_headers()
Controller(Debugging(), sys.argv[1], 8026).start()
http.server.HTTPServer((sys.argv[1], 8099), Hook).serve_forever()`

export function lostNodeTests(test: Suite, lab: ServicesLab): void {
  const received = (pattern: string) =>
    untilThere(lab.nodes[2], `grep -q '${pattern}' /root/alerts || ! sleep 1`)

  test.campaign(
    'lost node: a test alert fails without its receivers, and then reaches them',
    async () => {
      const third = lab.nodes[2]
      const vars = {
        monitoring_webhook: `http://${third.ipv4}:8099/hook`,
        monitoring_mail_to: ['operator@example.edu'],
        monitoring_mail_from: 'cluster@example.edu',
        monitoring_mail_relay: `${third.ipv4}:8026`,
        monitoring_mail_tls: false,
        monitoring_alert_after: '10s',
      }
      await lab.operator.operated(`config set roles.monitoring.vars '${JSON.stringify(vars)}'`)
      assert.match((await third.sh('cluster-os monitoring test')).stderr, /was not delivered/)
      await put(third, Buffer.from(RECEIVER), '/root/receiver.py')
      await third.read(`apt-get -qq update && apt-get -qq install python3-aiosmtpd
      systemd-run -qG -u receiver -p StandardOutput=truncate:/root/alerts python3 -u /root/receiver.py ${third.ipv4}`)
      await untilThere(third, 'cluster-os monitoring test')
      await received('^Subject: .*Test')
      await received('"summary":"a test')
      for (const node of lab.nodes) {
        const addresses = await node.read("ss -Hltnp | grep prometheus | awk '{ print $4 }'")
        for (const each of addresses.split('\n')) assert.match(each, /^10\.[\d.]+:64[789]$/)
      }
    },
  )

  test.campaign(
    'lost node: its password change holds, the page shows it, and an alert fires',
    async () => {
      const [first, , third] = lab.nodes
      await passwd(first, 'demo', lab.password, PASSWORD)
      await untilPassword([third], 'demo', PASSWORD)
      await lab.cluster.kill(first)
      await received('"status":"firing".*node1 is down')
      await received('^Subject: .*FIRING.*NodeDown')
      assert.match(await third.read('cluster-os monitoring alerts'), /NodeDown +node1 is down/)
      const url = `https://${third.ipv4}:30443`
      await lab.cluster.ready('jupyterhub')
      await untilThere(third, `curl -fskm 5 ${url}/hub/health || ! sleep 2`)
      await inBrowser(async (browser) => {
        const page = await logIn(browser, url, 'demo', PASSWORD)
        await page.getByRole('link', { name: 'Cluster', exact: true }).click()
        await page.locator('#nodes tr', { hasText: /node1\s*down/ }).waitFor()
        await page.locator('#history', { hasText: 'up: 2 now, at most 3' }).waitFor()
        assert.match(await page.innerText('#health'), /degraded.*node1: down/s)
      })
      await passwd(third, 'demo', PASSWORD, lab.password)
      await lab.cluster.restart(first)
      await untilPassword(lab.nodes, 'demo', lab.password)
      await received('"status":"resolved".*node1 is down')
      await third.read('systemctl stop receiver')
      await lab.operator.operated("config set roles.monitoring.vars '{}'")
    },
  )
}
