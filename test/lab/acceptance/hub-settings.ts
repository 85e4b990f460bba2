// The hub with a site's settings: sizes, limits, idle time, subdomains and its own login.
import assert from 'node:assert/strict'
import type { Browser, Page } from 'playwright-core'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import { put } from '../agents.ts'
import { inBrowser, logIn, newPage, runCell, startNotebook, stopNotebook } from '../browser.ts'
import { type Provider, startProvider } from '../provider.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

const HUB = 'https://hub.lab.test:30443'

async function signIn(browser: Browser, login: string): Promise<Page> {
  const page = await newPage(browser, HUB)
  await page.goto('/hub/login?next=/hub/cluster')
  await page.getByRole('link', { name: 'Sign in with Campus' }).click()
  await page.fill('[name=login]', login)
  await page.fill('[name=password]', 'any')
  await page.getByRole('button', { name: 'Sign-in' }).click()
  await page.getByRole('button', { name: 'Continue' }).click()
  await page.waitForURL(`${HUB}/**`)
  return page
}

async function configure(lab: ServicesLab, { issuer, ca, secret }: Provider): Promise<void> {
  const vars = {
    jupyterhub_admins: ['demo'],
    jupyterhub_domain: 'hub.lab.test',
    jupyterhub_sizes: [{ name: '<Tiny>', cpus: 0.5, memory: 1 }],
    jupyterhub_limits: { notebooks: 1 },
    jupyterhub_idle_minutes: 1,
    jupyterhub_oidc: { issuer, ...(ca && { ca }), client_id: 'hub', name: 'Campus' },
  }
  await put(lab.node, Buffer.from(secret), '/root/oidc')
  const sealed = await lab.node.read('cluster-os config seal /root/oidc')
  await lab.operate('user add other --email other@example.edu --comment "<i>Other</i>"')
  const role = quoteWord(JSON.stringify({ vars, secrets: { oidc_secret: sealed } }))
  await lab.operator.operated(`config set roles.jupyterhub ${role}`)
  const page = `curl -sk ${lab.hubUrl}/hub/login | grep -q Campus || ! sleep 1`
  await untilThere(lab.node, page)
}

const onSite = (lab: ServicesLab, work: (browser: Browser) => Promise<void>) =>
  inBrowser(work, `MAP *hub.lab.test ${lab.node.ipv4}, `)

async function signInByProxy(lab: ServicesLab): Promise<void> {
  const { node, operator } = lab
  const provider = await startProvider(node, `${HUB}/hub/oauth_callback`)
  const { host, port } = new URL(provider.issuer)
  await node.read(`set -e; apt-get -qq update; apt-get -qqy install tinyproxy-bin
    printf 'Port 3128\\nConnectPort ${port}\\nLogFile "/root/proxy.log"\\n' >/root/proxy.conf
    systemd-run -qG --unit site-proxy tinyproxy -d -c /root/proxy.conf`)
  const vars = {
    system_proxy: `http://${await node.read('hostname -i')}:3128`,
    system_authorities: provider.ca,
  }
  try {
    await operator.operated(`config set roles.system ${quoteWord(JSON.stringify({ vars }))}`)
    await configure(lab, { ...provider, ca: '' })
    const redirect = `curl -ski --connect-to ::${node.ipv4}: ${HUB}/hub/oauth_login`
    await untilThere(node, `${redirect} | grep -i '^location: ${provider.issuer}' || ! sleep 2`)
    await onSite(lab, async (browser) => {
      assert.equal(await (await signIn(browser, 'other')).innerText('#login_widget span'), 'other')
    })
    await node.read(`grep -F 'CONNECT ${host}' /root/proxy.log`)
  } finally {
    provider.stop()
    // `config apply --wait` waits for all roles, and `config set` only for the one that it changes.
    await operator.configure(['roles', 'system'], '{}')
    await node.read('systemctl stop site-proxy')
  }
  // No waiting here: --wait has promised that the hub has restarted without the proxy.
  const settings = "kubectl -n jupyter get secret hub -o 'jsonpath={.data.settings\\.json}'"
  assert.equal(JSON.parse(await node.read(`${settings} | base64 -d`)).oidc.proxy, '')
  await node.read('kubectl -n jupyter rollout status deployment/hub --watch=false | grep success')
  await node.read(`curl -fsk ${lab.hubUrl}/hub/health`)
}

export function hubProxyTests(test: Suite, lab: ServicesLab): void {
  test("settings: the site's login uses the site's proxy and authority", async () => {
    await signInByProxy(lab)
    await lab.operator.operated("config set roles.jupyterhub '{}'")
  })
}

export function hubSettingTests(test: Suite, lab: ServicesLab): void {
  test.campaign(
    "settings: the site's login opens the account with that address, and no other",
    async () => {
      const provider = await startProvider(lab.node, `${HUB}/hub/oauth_callback`)
      try {
        await configure(lab, provider)
        await onSite(lab, async (browser) => {
          assert.equal(
            await (await signIn(browser, 'other')).innerText('#login_widget span'),
            'other',
          )
          assert.match(
            await (await signIn(browser, 'demo')).innerText('body'),
            /no account for demo@/,
          )
          const unverified = await signIn(browser, 'other+unverified')
          assert.match(await unverified.innerText('body'), /has not verified/)
          const silent = await signIn(browser, 'other+silent')
          assert.match(await silent.innerText('body'), /jupyterhub_oidc_trust_email/)
          const byToken = await signIn(browser, 'other+token')
          assert.equal(await byToken.innerText('#login_widget span'), 'other')
        })
      } finally {
        provider.stop()
      }
    },
  )

  test.campaign('settings: an admin logs in by password, and sees use and backups', () =>
    onSite(lab, async (browser) => {
      await lab.as('other', 'sbatch --wait -o /dev/null --wrap true')
      const page = await logIn(browser, HUB, 'demo', lab.password)
      await page.goto('/hub/cluster')
      await page.locator('#usage tr', { hasText: /other\s*<i>Other<\/i>\s*[1-9]/ }).waitFor()
      await page.locator('#backups', { hasText: /complete|the role backup is off/ }).waitFor()
    }),
  )

  notebookSettingTests(test, lab)
}

function notebookSettingTests(test: Suite, lab: ServicesLab): void {
  test.campaign('settings: a notebook has its subdomain and limits, and stops only when idle', () =>
    onSite(lab, async (browser) => {
      const page = await logIn(browser, HUB, 'demo', lab.password)
      assert.match(await page.innerText('form'), /<Tiny>: 0.5 CPUs/)
      await page.check('#custom')
      await page.fill('#cpus', '64')
      await page.getByRole('button', { name: 'Start' }).click()
      assert.match(await page.innerText('.spawn-error-msg'), /No node is large.*nearest size/)
      await page.waitForLoadState()
      assert.equal(await page.inputValue('#cpus'), '64')
      await page.check('#size1')
      await startNotebook(page, 'Kubernetes', 'demo')
      assert.match(page.url(), /^https:\/\/demo\.hub\.lab\.test:30443\//)
      const work = "import time; print('began', flush=True); time.sleep(150); open('woke', 'w')"
      await lab.as('demo', 'rm -f woke')
      assert.equal(await runCell(page, work), 'began')
      await page.goto(`${HUB}/hub/spawn/demo/second`)
      await page.getByRole('button', { name: 'Start' }).click()
      assert.match(await page.innerText('.spawn-error-msg'), /You may run 1 at once/)
      assert.match(
        await lab.node.read('cluster-os selftest --user demo'),
        /^ok +notebook in a job/m,
      )
      const pods = 'kubectl -n jupyter get pods -l app!=hub -o name'
      await untilThere(lab.node, `test -z "$(${pods})" || ! sleep 3`, 600_000)
      await lab.as('demo', 'rm woke')
    }),
  )

  test.campaign('settings: a mistake is named, and the defaults return', async () => {
    const set = "config set roles.jupyterhub.vars.jupyterhub_sizes '[{name: A, cpu: 1}]'"
    const { exitCode, stderr } = await lab.operator.operate(set)
    assert.match(stderr, /jupyterhub_sizes has no key cpu; did you mean cpus/)
    assert.equal(exitCode, 65)
    await lab.operator.operated("config set roles.jupyterhub '{}'")
  })

  test.campaign("kernels: R's kernel and one in the home run in a notebook", () =>
    inBrowser(async (browser) => {
      const file = await lab.operator.write('dependencies: [r-irkernel]')
      await lab.operator.operated(`env add stats ${file}`)
      await lab.as('demo', 'module load demo; python -m ipykernel install --user --name home')
      const page = await logIn(browser, lab.hubUrl, 'demo', lab.password)
      await startNotebook(page, 'SLURM', 'stats (R)')
      assert.equal(await runCell(page, 'cat(sum(1:10))'), '55')
      await page.goto('/user/demo/lab?reset')
      await page.locator('.jp-LauncherCard[data-category=Notebook][title=home]').waitFor()
      await stopNotebook(page)
      await lab.as('demo', 'rm -r .local/share/jupyter/kernels/home')
      await lab.operate('env remove stats')
    }),
  )
}
