// The lookup url. It holds the whole run until the server answers, because templates cannot wait.
import { ClusterError } from '../../shared/errors.ts'
import { environment } from '../../shared/sys/env.ts'
import { fetchNow } from '../../shared/sys/process.ts'
import { str } from '../../shared/value/python.ts'
import type { Value } from '../../shared/value/value.ts'
import type { Options } from '../template/runtime/options.ts'
import type { LookupCall } from './lookup.ts'
import { splitLines } from './programs.ts'

const TIMEOUT_SECONDS = 10

const UNSUPPORTED = ['ca_path', 'ciphers', 'unix_socket', 'unredirected_headers']

export const URL_OPTIONS = [
  ...'validate_certs split_lines username password force_basic_auth headers timeout'.split(' '),
  ...'force http_agent follow_redirects use_proxy use_netrc use_gssapi'.split(' '),
  ...UNSUPPORTED,
]

const PROXY_VARIABLES = ['http_proxy', 'https_proxy', 'HTTP_PROXY', 'HTTPS_PROXY']

/** Requests follow redirects, and use no proxy, .netrc or Kerberos. */
function refuseUnsupported(options: Options): void {
  const hint = 'use the module uri'
  options.refuseGiven(UNSUPPORTED, hint)
  const hasProxy = PROXY_VARIABLES.some((name) => (environment(name) ?? '') !== '')
  for (const name of ['use_netrc', 'use_gssapi', ...(hasProxy ? ['use_proxy'] : [])]) {
    if (options.flag(name, false)) throw options.refusal(name, hint)
  }
  if (!/^(?:urllib2|all|safe|yes|True)$/.test(options.text('follow_redirects') ?? 'all')) {
    throw options.refusal('follow_redirects', hint)
  }
}

function headersOf(options: Options): Record<string, string> {
  const headers: Record<string, string> = {
    'user-agent': options.text('http_agent') ?? 'cluster-os',
  }
  if (options.flag('force', false)) headers['cache-control'] = 'no-cache'
  for (const [name, value] of options.dict('headers')) headers[str(name).toLowerCase()] = str(value)
  return headers
}

/** Without `force_basic_auth` the password is sent only after the server has asked for it. */
function get(address: string, options: Options): ReturnType<typeof fetchNow> {
  const seconds = options.number('timeout') ?? TIMEOUT_SECONDS
  if (seconds <= 0) throw options.refusal('timeout', 'use a number of seconds above 0')
  const request = {
    headers: headersOf(options),
    isVerified: options.flag('validate_certs', true),
    timeoutMs: Math.ceil(seconds * 1000),
  }
  const user = options.text('username')
  if (user === undefined) return fetchNow(address, request)
  if (!options.flag('force_basic_auth', false)) {
    const answer = fetchNow(address, request)
    if (!('failure' in answer && answer.failure.startsWith('HTTP 401'))) return answer
  }
  const pair = Buffer.from(`${user}:${options.text('password') ?? ''}`, 'utf8')
  const authorization = `Basic ${pair.toString('base64')}`
  return fetchNow(address, { ...request, headers: { ...request.headers, authorization } })
}

export function url({ terms, options, at }: LookupCall): Value {
  refuseUnsupported(options)
  const isSplit = options.flag('split_lines', true)
  return terms.flatMap((term) => {
    const answer = get(str(term), options)
    if ('failure' in answer) {
      throw new ClusterError('TASK_FAILED', `cannot get ${str(term)}: ${answer.failure}`, {
        where: at,
        hint: 'the request is sent from the controller; try it there with curl',
      })
    }
    return isSplit ? splitLines(answer.text) : [answer.text]
  })
}
