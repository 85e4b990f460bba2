// What a browser holds in a notebook: its login, and open connections to a terminal and a kernel.
import type { Browser, Page } from 'playwright-core'
import { newPage } from './browser.ts'

/** Leaves `works()` in the page. A closed connection stays closed, unlike JupyterLab's own. */
const HOLD = `(async () => {
  const { baseUrl, token } = JSON.parse(document.getElementById('jupyter-config-data').textContent)
  const headers = { Authorization: 'token ' + token }
  const start = async (kind) =>
    (await fetch(baseUrl + 'api/' + kind, { method: 'POST', headers, body: '{}' })).json()
  const open = (path) => new Promise((resolve, reject) => {
    const socket = new WebSocket('wss://' + location.host + baseUrl + path)
    socket.onopen = () => resolve(socket)
    socket.onerror = () => reject(new Error(path))
  })
  const answers = (socket, message, word) => new Promise((resolve) => {
    if (socket.readyState !== WebSocket.OPEN) return resolve(false)
    socket.onclose = () => resolve(false)
    socket.onmessage = ({ data }) => data.includes(word) && resolve(true)
    socket.send(JSON.stringify(message))
  })
  const terminal = await open('terminals/websocket/' + (await start('terminals')).name)
  const kernel = await open('api/kernels/' + (await start('kernels')).id + '/channels')
  window.works = async () => {
    const n = Date.now()
    const header = { msg_id: String(n), msg_type: 'execute_request', session: 's', version: '5.3' }
    const content = { code: n + ' + 1', silent: false }
    const run = { header, parent_header: {}, metadata: {}, channel: 'shell', content }
    return {
      files: (await fetch(baseUrl + 'api/contents', { headers, redirect: 'manual' })).ok,
      terminal: await answers(terminal, ['stdin', 'echo $((' + n + ' + 1))\\r'], String(n + 1)),
      kernel: await answers(kernel, run, String(n + 1)),
    }
  }
})()`

export interface Access {
  readonly session: boolean
  readonly files: boolean
  readonly terminal: boolean
  readonly kernel: boolean
}

export const all = (works: boolean): Access => ({
  session: works,
  files: works,
  terminal: works,
  kernel: works,
})

/** `page` is logged in, and its user's notebook runs. Gives what tries each way in. */
export async function holdAccess(browser: Browser, page: Page): Promise<() => Promise<Access>> {
  // JupyterLab itself would only cost time.
  await page.route('**/user/*/static/**', (route) => route.abort())
  await page.goto('/hub/user-redirect/lab')
  await page.evaluate(HOLD)
  // A copy of the cookies, as Logout deletes the browser's own.
  const copy = await newPage(browser, page.url())
  await copy.context().addCookies(await page.context().cookies())
  const notebook = page.url().replace(/\/lab.*/, '/api/contents')
  const opens = async (url: string) => (await copy.request.get(url, { maxRedirects: 0 })).ok()
  return async () => ({
    session: (await opens('/hub/home')) || (await opens(notebook)),
    ...(await page.evaluate<Omit<Access, 'session'>>('works()')),
  })
}
