// Loaded into configurable-http-proxy: a request reaches a notebook only if the hub allows it, and
// loses its connection when the hub no longer does. entrance.py is the hub's side; decision 0048.

import { realpathSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import { pathToFileURL } from 'node:url'

type Kind = 'web' | 'ws'
type Reply = ServerResponse | Duplex
/** A refusal says where a browser goes. */
type Verdict = 'pass' | 'login' | 'other'

interface Match {
  readonly prefix: string
}
interface Route {
  readonly hub?: boolean
  readonly user?: string
  readonly server_name?: string
}
interface Proxy {
  readonly proxy: NodeJS.EventEmitter
  readonly _routes: { get(prefix: string): Promise<Route | undefined> }
  targetForReq: (this: Proxy, request: IncomingMessage) => Promise<Match | undefined>
  handleProxy: (this: Proxy, kind: Kind, request: IncomingMessage, ...rest: unknown[]) => unknown
  handleApiRequest: (this: Proxy, request: IncomingMessage, reply: ServerResponse) => unknown
}
interface Entry {
  verdict: Promise<Verdict | undefined>
  readonly open: Set<Reply>
}

const { HUB_API, HUB_ORIGIN = '', HUB_LOGIN_COOKIE, CONFIGPROXY_AUTH_TOKEN } = process.env
const AUTHORIZATION = `token ${CONFIGPROXY_AUTH_TOKEN}`
const COOKIE = `${HUB_LOGIN_COOKIE}=`
/** The hub also asks for a check whenever it takes a right away. */
const RECHECK_MS = 15_000
const HUB_LIMIT_MS = 60_000
const MESSAGES = {
  login: 'You are logged out. Log in again in another tab.',
  other: 'This notebook belongs to somebody else.',
  silent: 'The hub does not answer. Try again.',
}

/** By question: whose notebook, and with which credentials. */
const entries = new Map<string, Entry>()
const matches = new WeakMap<IncomingMessage, Match | undefined>()
const admitted = new WeakSet<IncomingMessage>()

/** Empty if the hub does not answer. */
async function ask(questions: readonly string[]): Promise<Verdict[]> {
  try {
    const answer = await fetch(`${HUB_API}/entrance`, {
      method: 'POST',
      headers: { authorization: AUTHORIZATION },
      body: `[${questions.join(',')}]`,
      signal: AbortSignal.timeout(HUB_LIMIT_MS),
    })
    return answer.ok ? ((await answer.json()) as Verdict[]) : []
  } catch {
    return []
  }
}

/** While the hub is silent, open connections stay. */
async function recheck(): Promise<void> {
  for (const [question, { open }] of entries) if (open.size === 0) entries.delete(question)
  if (entries.size === 0) return
  const asked = [...entries]
  const verdicts = await ask(asked.map(([question]) => question))
  for (const [at, verdict] of verdicts.entries()) {
    const [question = '', entry] = asked[at] ?? []
    if (entry === undefined || verdict === 'pass') continue
    entry.verdict = Promise.resolve(verdict)
    for (const reply of entry.open) reply.destroy()
    if (entries.get(question) === entry) entries.delete(question)
  }
}

/** Removes the cookie from the request, so that no user's program gets it. */
function takeLogin({ headers }: IncomingMessage): string {
  const cookies = headers.cookie?.split(/; */) ?? []
  if (cookies.length > 0) headers.cookie = cookies.filter((e) => !e.startsWith(COOKIE)).join('; ')
  return cookies.findLast((each) => each.startsWith(COOKIE))?.slice(COOKIE.length) ?? ''
}

/** A link cannot carry a header, and a WebSocket shows no page. */
function tokenOf(kind: Kind, { headers, url = '' }: IncomingMessage): string {
  const inHeader = /^(?:token|bearer)\s+(\S+)$/i.exec(headers.authorization ?? '')?.[1]
  const inUrl = kind === 'ws' ? new URLSearchParams(url.split('?')[1]).get('token') : undefined
  return inHeader ?? inUrl ?? ''
}

/** Any page may open a WebSocket, with the browser's cookies, and its answer may set some. */
function isForeign({ headers: { origin, host } }: IncomingMessage): boolean {
  return origin !== undefined && URL.parse(origin)?.host !== URL.parse(`https://${host}`)?.host
}

function refuse(kind: Kind, request: IncomingMessage, reply: Reply, verdict?: Verdict): void {
  const status = verdict === undefined ? 503 : 403
  if (kind === 'ws') return void reply.end(`HTTP/1.1 ${status} Refused\r\nContent-Length: 0\r\n\r\n`)
  const response = reply as ServerResponse
  response.setHeader('cache-control', 'no-store')
  if (verdict && request.method === 'GET' && request.headers.accept?.includes('text/html')) {
    const page = verdict === 'login' ? 'login' : 'not-yours'
    const location = `${HUB_ORIGIN}/hub/${page}?next=${encodeURIComponent(request.url ?? '')}`
    return void response.writeHead(302, { location }).end()
  }
  const message = MESSAGES[verdict === 'login' || verdict === 'other' ? verdict : 'silent']
  response.writeHead(status, { 'content-type': 'application/json' })
  response.end(JSON.stringify({ message }))
}

async function verdictOn(kind: Kind, request: IncomingMessage, reply: Reply, route?: Route) {
  if (kind === 'ws' && isForeign(request)) return 'other'
  const whose = [route?.user ?? '', route?.server_name ?? '']
  const question = JSON.stringify([...whose, takeLogin(request), tokenOf(kind, request)])
  const entry = entries.get(question) ?? {
    verdict: ask([question]).then(([verdict]) => verdict),
    open: new Set<Reply>(),
  }
  entries.set(question, entry)
  if (!reply.destroyed) entry.open.add(reply)
  reply.once('close', () => entry.open.delete(reply))
  const verdict = await entry.verdict
  if (verdict !== 'pass' && entries.get(question) === entry) entries.delete(question)
  return verdict
}

/** Nothing that a notebook serves may outlast its login in that browser, or reach beyond its path. */
function confine({ headers }: IncomingMessage, request: IncomingMessage): void {
  if (!admitted.has(request)) return
  const scope = headers['service-worker-allowed']
  const path = URL.parse(String(scope), `https://hub${request.url}`)?.pathname
  const prefix = /\/user\/.*/.exec(matches.get(request)?.prefix ?? '')?.[0]
  if (!path?.startsWith(`${prefix}/`)) delete headers['service-worker-allowed']
  headers.vary = headers.vary ? `${headers.vary}, Cookie` : 'Cookie'
  const cookies = headers['set-cookie']
  if (cookies) headers['set-cookie'] = cookies.filter((each) => !each.includes(COOKIE.slice(0, -1)))
}

function guard(prototype: Proxy): void {
  const { targetForReq, handleProxy, handleApiRequest } = prototype
  // The route that was checked is the one that is used, also if the routes change meanwhile.
  prototype.targetForReq = async function (request) {
    if (!matches.has(request)) matches.set(request, await targetForReq.call(this, request))
    return matches.get(request)
  }
  prototype.handleProxy = async function (kind, request, ...rest) {
    const reply = rest[0] as Reply
    reply.on('error', () => reply.destroy())
    if (this.proxy.listenerCount('proxyRes', confine) === 0) this.proxy.on('proxyRes', confine)
    // The proxy itself answers a path that cannot be decoded.
    const match = await this.targetForReq(request).catch(() => undefined)
    const route = match && (await this['_routes'].get(match.prefix))
    if (match && !route?.hub) {
      const verdict = await verdictOn(kind, request, reply, route)
      if (reply.destroyed) return undefined
      if (verdict !== 'pass') return refuse(kind, request, reply, verdict)
      admitted.add(request)
    }
    return handleProxy.call(this, kind, request, ...rest)
  }
  prototype.handleApiRequest = async function (request, reply) {
    if (request.url !== '/api/recheck' || request.headers.authorization !== AUTHORIZATION) {
      return handleApiRequest.call(this, request, reply)
    }
    await recheck()
    return reply.writeHead(204).end()
  }
  setInterval(() => void recheck(), RECHECK_MS).unref()
}

const program = pathToFileURL(realpathSync(process.argv[1] ?? ''))
const library = (await import(new URL('../lib/configproxy.js', program).href)) as {
  ConfigurableProxy: { prototype: Proxy }
}
guard(library.ConfigurableProxy.prototype)
