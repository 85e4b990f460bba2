// JupyterHub in a browser: notebooks in a pod and in a job have the same environment and home.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import { overlayOf } from '../agents.ts'
import { logIn, openBrowser, runCell, screenshot, startNotebook, stopNotebook } from '../browser.ts'
import { until, untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'
import { assertOwnPortsOnly, assertPortOutlastsJob } from './proxied-ports.ts'

export function notebookTests(test: Suite, lab: ServicesLab): void {
  test('in a browser, a notebook in a job opens the file that one in a pod has saved', async () => {
    const browser = await openBrowser()
    const url = `https://${lab.node.ipv4}:30443`
    try {
      const strangers = [
        ['demo', 'wrong'],
        ['stranger', lab.password],
        ['other', '*'],
        ['root', '*'],
      ]
      for (const [user = '', password = ''] of strangers) {
        const refused = await logIn(browser, url, user, password)
        assert.match(await refused.innerText('.login_error'), /Invalid login name or password/)
        await refused.close()
      }
      const page = await logIn(browser, url, 'demo', lab.password)
      await assertHelp(page)
      const uid = await lab.node.read('id -u demo')
      await startNotebook(page, 'Kubernetes', 'demo')
      const save = "import numpy, os; numpy.save('squares', numpy.arange(5) ** 2)"
      const saved = await runCell(page, `${save}; print(os.getuid(), os.getcwd(), numpy.__file__)`)
      assert.match(saved, new RegExp(`^${uid} /shared/home/demo /opt/cluster-os/envs/demo/`))
      await assertConfined(lab, (line) => runCell(page, line))
      assert.match(await runCell(page, "data = b'x' * 2**31"), /ran out of memory/)
      await stopNotebook(page)
      await startNotebook(page, 'SLURM', 'demo')
      const load =
        "import numpy, os; print(numpy.load('squares.npy'), 'job', os.environ['CLUSTER_OS_JOB'])"
      assert.match(await runCell(page, load), /^\[ 0 +1 +4 +9 16\] job \d+$/)
      await screenshot(page, 'notebook.png')
      const transport = "__import__('ipykernel').get_connection_info(unpack=True)['transport']"
      assert.equal(await runCell(page, `print(os.getuid(), ${transport})`), `${uid} ipc`)
      const host = await runCell(page, 'print(os.uname().nodename)')
      const node = lab.nodes.find(({ name }) => name === host) ?? lab.node
      await assertOwnPortsOnly(page, node)
      await assertPortOutlastsJob(node)
      await until('the hub has noticed the end', async () => {
        await page.goto('/hub/home')
        return page.getByRole('link', { name: 'Start my notebook' }).isVisible()
      })
    } finally {
      await browser.close()
    }
  })
  hubTests(test, lab)
}

function hubTests(test: Suite, lab: ServicesLab): void {
  test("the hub has the cluster's certificate, and acts for ordinary users only", async () => {
    const { node } = lab
    await assertCertificate(lab)
    const submit = `from node import *; asyncio.run(gate(ask="submit", user="root", script="#!/bin/sh"))`
    const asked = await node.sh(`kubectl -n jupyter exec deploy/hub -- python -Bc '${submit}'`)
    assert.match(asked.stderr, /RuntimeError: no such user/)
    const asHub = 'kubectl -n jupyter --as system:serviceaccount:jupyter:hub'
    assert.match(
      (await node.sh(`${asHub} run root --image localhost/base:1`)).stderr,
      /denied request/,
    )
    const runAs = async (user: string) => {
      const id = Number(await node.read(`id -u ${user}`))
      const securityContext = { runAsUser: id, runAsGroup: id, allowPrivilegeEscalation: false }
      const containers = [{ name: 'try', image: 'localhost/base:1', securityContext }]
      const spec = { containers, automountServiceAccountToken: false }
      const overrides = quoteWord(JSON.stringify({ spec }))
      return node.sh(`${asHub} run try --image x --dry-run=server --overrides ${overrides}`)
    }
    assert.equal((await runAs('demo')).stderr, '')
    for (const local of ['ops', 'slurm']) {
      assert.match((await runAs(local)).stderr, /a user of the cluster/)
    }
  })
}

export function hubFaultTests(test: Suite['campaign'], lab: ServicesLab): void {
  const inHub = (code: string) =>
    lab.node.read(`kubectl -n jupyter exec deploy/hub -- python -Bc ${quoteWord(code)}`)
  const chmod = (mode: string) =>
    Promise.all(lab.nodes.map((node) => node.read(`chmod ${mode} /usr/bin/squeue`)))
  const sql = (text: string) =>
    inHub(
      `import sqlite3; sqlite3.connect('/state/jupyterhub.sqlite', 60).executescript("""${text}""")`,
    )

  test('the hub takes a job for ended only when SLURM says so', async () => {
    const query = `from cluster_hub import *; from types import SimpleNamespace
spawner = JobSpawner(user=SimpleNamespace(name="demo"), job_id="59999999")
spawner.get_req_subvars = dict
print(asyncio.run(spawner.query_job_status()).name)`
    await chmod('o-x')
    const afterError = await inHub(query).catch(String)
    await chmod('o+x')
    assert.equal(afterError, 'UNKNOWN')
    assert.equal(await inHub(query), 'NOTFOUND')
  })

  test("the hub's database: a failed save shows, and one user's tokens cause none", async () => {
    await sql('create table ballast as select randomblob(1200000)')
    await lab.untilRisk(/jupyterhub: its database is not being saved/)
    await sql(`with recursive n(i) as (select 1 union select i + 1 from n where i < 3000)
      insert into api_tokens (user_id, prefix, note) select id, 'many', hex(randomblob(500))
      from n, users where name = 'demo'; drop table ballast; create table saved_again (x)`)
    const saved = 'kubectl -n jupyter get secret hub-state -o jsonpath={.data.db} | base64 -d'
    await untilThere(lab.node, `${saved} | zgrep -q saved_again`)
    await sql("delete from api_tokens where prefix = 'many'; drop table saved_again; vacuum")
  })
}

/** A notebook reaches neither etcd nor GlusterFS on any node, nor another user's home. */
async function assertConfined(
  lab: ServicesLab,
  run: (line: string) => Promise<string>,
): Promise<void> {
  const addresses = JSON.stringify(await Promise.all(lab.nodes.map(overlayOf)))
  const reached = `[(a, p) for a in ${addresses} for p in (2379, 24007) if socket.socket().connect_ex((a, p)) == 0]`
  const readable = "os.access('/shared/home/other', os.R_OK), os.path.isdir('/shared/home/other')"
  assert.equal(await run(`import socket; print(${reached}, ${readable})`), '[] False True')
}

/** Follows the link "Help" to an image and a second page, and returns to the start form. */
async function assertHelp(page: Page): Promise<void> {
  const form = page.url()
  await page.getByRole('link', { name: 'Help', exact: true }).click()
  await page.waitForURL(/\/hub\/help\/$/)
  assert.equal(await page.evaluate("document.querySelector('#help img').naturalWidth > 0"), true)
  await page.locator('#help a[href="jobs.html"]').first().click()
  await page.waitForURL(/jobs\.html$/)
  assert.match(await page.innerText('#help'), /sbatch/)
  await page.goto(form)
}

async function assertCertificate(lab: ServicesLab): Promise<void> {
  const { node } = lab
  const authority = '/root/hub.crt'
  assert.match(await node.read(`curl -sk ${lab.hubUrl}/hub/login`), /href="\/hub\/cluster\.crt"/)
  await node.read(`curl -fsk ${lab.hubUrl}/hub/cluster.crt -o ${authority}`)
  await node.read(`! cmp -s ${authority} /var/lib/cluster-os-kubernetes/server-ca.crt`)
  for (const { ipv4 } of lab.nodes) {
    const verify = `-CAfile ${authority} -verify_ip ${ipv4} -verify_return_error`
    await node.read(`openssl s_client -connect ${ipv4}:30443 ${verify} </dev/null 2>&1`)
  }
}
