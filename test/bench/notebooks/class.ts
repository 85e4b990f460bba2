// A class logs in and starts its notebooks at once, until the last one has run a cell.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { type APIRequestContext, request } from 'playwright-core'
import type { ServicesLab } from '../../lab/acceptance/lab.ts'
import { importClass, PASSWORD } from '../../lab/acceptance/students.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { untilThere } from '../../lab/wait.ts'
import { type Pair, type Row, seconds } from '../ratios.ts'
import { median } from '../report.ts'

const STUDENTS = Array.from({ length: 30 }, (_, n) => n)
const LOCAL = '/var/tmp/by-hand'
const POLL_MS = 1000

// The hub has the lab's own authority, and Node's WebSocket takes no other switch.
process.env['NODE_TLS_REJECT_UNAUTHORIZED'] = '0'

const browserAt = (baseURL: string, headers = {}): Promise<APIRequestContext> =>
  request.newContext({ baseURL, ignoreHTTPSErrors: true, timeout: 0, extraHTTPHeaders: headers })

async function post(hub: APIRequestContext, path: string, fields: object): Promise<string> {
  const headers = { 'Sec-Fetch-Mode': 'navigate' }
  const html = await (await hub.get(path, { headers })).text()
  const xsrf = /xsrf_token: "(.*?)"/.exec(html)?.[1] ?? ''
  const answer = await hub.post(path, { headers, form: { _xsrf: xsrf, ...fields } })
  assert.equal(answer.status(), 200, /<main[^]*<\/main>/.exec(await answer.text())?.[0])
  return answer.url()
}

/** Loads JupyterLab's page without its scripts, once it is there. Gives the token that it holds. */
async function openLab(browser: APIRequestContext, base: string): Promise<string> {
  for (; ; await sleep(POLL_MS)) {
    const options = { headers: { 'Sec-Fetch-Mode': 'navigate' } }
    const page = await browser.get(`${base}/lab`, options).catch(() => undefined)
    const token = /"token": "(\w+)"/.exec((await page?.text()) ?? '')?.[1]
    if (token !== undefined) return token
  }
}

async function runCell(browser: APIRequestContext, base: string, token: string): Promise<void> {
  const headers = { Authorization: `token ${token}` }
  const started = await browser.post(`${base}/api/kernels`, { headers, data: { name: 'python3' } })
  assert.equal(started.status(), 201, await started.text())
  const { id } = (await started.json()) as { id: string }
  const { cookies } = await browser.storageState()
  const Cookie = cookies.map(({ name, value }) => `${name}=${value}`).join('; ')
  const channel = new WebSocket(`${base.replace('http', 'ws')}/api/kernels/${id}/channels`, {
    headers: { ...headers, Cookie },
  })
  const header = { msg_id: id, msg_type: 'execute_request', session: id, version: '5.3' }
  const content = { code: 'print(6 * 7)', silent: false }
  const cell = { header, parent_header: {}, metadata: {}, channel: 'shell', content }
  await new Promise((resolve, reject) => {
    channel.addEventListener('open', () => channel.send(JSON.stringify(cell)))
    channel.addEventListener('close', () => reject(new Error(`${base} has closed its kernel`)))
    channel.addEventListener('message', ({ data }) => /"42\\n"/.test(data) && resolve(data))
  })
  channel.close()
}

/** Runs all at once, and prints when their stages ended. Gives the seconds of the last. */
async function together(
  title: string,
  arrive: (n: number, done: (stage: string) => void) => Promise<void>,
): Promise<number> {
  const [startMs, stages] = [performance.now(), new Map<string, number[]>()]
  const done = (stage: string): void =>
    void stages.getOrInsert(stage, []).push((performance.now() - startMs) / 1000)
  const took = await seconds(() => Promise.all(STUDENTS.map((n) => arrive(n, done))))
  for (const [stage, times] of stages) {
    const shown = [times[0], median(times), times.at(-1)].map((each) => each?.toFixed(1))
    console.log(`${title}, ${stage}: first, median and last after ${shown.join(', ')} s`)
  }
  return took
}

async function throughHub(lab: ServicesLab): Promise<number> {
  const browsers = await Promise.all(STUDENTS.map(() => browserAt(lab.hubUrl)))
  const tokens: string[] = []
  const took = await together('ours', async (n, done) => {
    const [hub, base] = [browsers[n] as APIRequestContext, `${lab.hubUrl}/user/student.${n}`]
    await post(hub, '/hub/login', { username: `student.${n}`, password: PASSWORD })
    done('login')
    // The lab's six cores hold no 30 of the usual size.
    await post(hub, '/hub/spawn', { cpus: 0.5, memory: 1, where: 'kubernetes' })
    done('form')
    // As the waiting page does.
    const { cookies } = await hub.storageState()
    const xsrf = cookies.find(({ name, path }) => name === '_xsrf' && path === '/hub/')?.value ?? ''
    const progress = await hub.get(`/hub/api/users/student.${n}/server/progress`, {
      params: { _xsrf: xsrf },
    })
    assert.match(await progress.text(), /"ready": true/)
    tokens[n] = await openLab(hub, base)
    done('page')
    await runCell(hub, base, tokens[n])
    done('cell')
  })
  for (const [n, hub] of browsers.entries()) {
    const headers = { Authorization: `token ${tokens[n]}` }
    await hub.post(`/user/student.${n}/api/shutdown`, { headers }).catch(() => undefined)
  }
  await lab.untilNothingRuns()
  return took
}

async function byHand(lab: ServicesLab, program: string): Promise<number> {
  const nodeOf = (n: number): TestNode => lab.nodes[n % lab.nodes.length] as TestNode
  const startOf = (n: number): string => {
    const [home, port] = [`${LOCAL}/${n}`, 8900 + n]
    return `install -do student.${n} ${home}; systemd-run -q --collect --unit by-hand-${n} \
      --uid student.${n} --working-directory ${home} -E HOME=${home} \
      ${program} --ip 0.0.0.0 --port ${port} --IdentityProvider.token t${n}`
  }
  const started = lab.nodes.map((node) => {
    const own = STUDENTS.filter((n) => nodeOf(n) === node)
    return node.read(own.map(startOf).join('\n'))
  })
  const took = await together('by hand', async (n, done) => {
    const base = `http://${nodeOf(n).ipv4}:${8900 + n}`
    const browser = await browserAt(base, { Authorization: `token t${n}` })
    await openLab(browser, base)
    done('page')
    await runCell(browser, base, `t${n}`)
    done('cell')
  })
  await Promise.all(started)
  for (const node of lab.nodes) await node.read("systemctl stop 'by-hand-*'")
  return took
}

async function enrol(lab: ServicesLab): Promise<void> {
  if ((await lab.node.sh('id student.0')).exitCode === 0) return
  await lab.operator.operated('config set vars.user_ports lan')
  for (const link of await importClass(lab, STUDENTS.length)) {
    const fields = { token: link.split('#')[1], password: PASSWORD, again: PASSWORD }
    await post(await browserAt(lab.hubUrl), '/hub/invite', fields)
  }
  await untilThere(lab.node, 'cluster-os status --wait')
}

/** `program`: the command line of JupyterLab. */
export const classRow = (lab: ServicesLab, program: string): Row => ({
  id: 'class',
  title: '30 students log in and start a notebook at once, until the last cell runs',
  peer: '30 `jupyter-lab` by hand, on a local disk',
  unit: 's',
  target: 1.3,
  prepare: () => enrol(lab),
  measure: async (): Promise<Pair> => [await throughHub(lab), await byHand(lab, program)],
})
