// The settings and secrets that the flags of `cluster-os certificate acme` stand for.
import { randomToken, readText } from '../../../agent/src/cli/service-api.ts'
import { readCertificateFile, refuse } from './certificate-files.ts'
import type { Hub } from './hub-settings.ts'

export interface AcmeFlags {
  readonly email?: string
  readonly account?: string
  readonly ca?: string
  readonly dns?: string
  readonly dnsWait?: string
}

export interface Order {
  /** The value of `jupyterhub_acme`. A new `request` makes the controller ask at once. */
  readonly setting: { readonly request: string } & Readonly<Record<string, unknown>>
  /** Undefined keeps the secrets as they are. */
  readonly secrets?: { readonly acme_account?: string; readonly acme_dns?: string }
}

const unquoted = (value: string): string => value.replace(/^(["'])(.*)\1$/, '$2')

/** The lines `KEY = VALUE` or `KEY: VALUE` of a file. Its text is secret, so no error shows it. */
function entriesIn(file: string): Map<string, string> {
  const lines = readText(file).matchAll(/^\s*([A-Za-z][\w-]*)[ \t]*[=:][ \t]*(.*?)\s*$/gm)
  return new Map([...lines].map(([, key = '', value = '']) => [key.toLowerCase(), unquoted(value)]))
}

function accountIn(file: string): string {
  const entries = entriesIn(file)
  const lines = ['eab-kid', 'eab-hmac-key'].map((key) => {
    const value = entries.get(key) ?? entries.get(key.replaceAll('-', '_'))
    const hint = 'write two lines: eab-kid = ID, and eab-hmac-key = KEY'
    return value ? `${key} = ${value}` : refuse(`${file} has no ${key}`, hint)
  })
  return lines.join('\n')
}

/** Each key of a plugin's file starts with the plugin's name. */
function dnsIn(file: string): { plugin: string; text: string } {
  const entries = [...entriesIn(file)].filter(([key]) => key.startsWith('dns_'))
  const plugin =
    /^dns_([a-z\d]+)_/.exec(entries[0]?.[0] ?? '')?.[1] ??
    refuse(
      `${file} is not the credentials file of a DNS plugin of certbot`,
      'it has lines such as dns_rfc2136_server = 192.0.2.53: see docs/operate/certificate.md',
    )
  return { plugin, text: entries.map(([key, value]) => `${key} = ${value}`).join('\n') }
}

async function authorityIn(file: string): Promise<string> {
  const { certificates } = await readCertificateFile(file, () => Promise.resolve(''))
  return certificates.join('') || refuse(`${file} has no certificate`, 'see --ca in the help')
}

/** Without a server, the present order is repeated. */
export async function orderOf(
  server: string | undefined,
  flags: AcmeFlags,
  hub: Hub,
): Promise<Order> {
  const request = randomToken(4)
  const present = hub.setting('jupyterhub_acme')
  const { email, account, ca, dnsWait } = flags
  const usage = 'cluster-os certificate acme https://acme.example.edu/directory'
  if (server === undefined) {
    if (!present || (email ?? account ?? ca ?? flags.dns ?? dnsWait) !== undefined) {
      refuse("the ACME server's URL is missing", usage)
    }
    return { setting: { ...present, request } }
  }
  if (URL.parse(server)?.protocol !== 'https:') refuse(`${server} is not an https URL`, usage)
  if (!(hub.setting('hub_name') || hub.setting('jupyterhub_domain'))) {
    refuse('the hub has no name yet', 'cluster-os config set vars.hub_name hub.example.edu')
  }
  const dns = flags.dns === undefined ? undefined : dnsIn(flags.dns)
  if (dns === undefined && hub.setting('jupyterhub_domain')) {
    refuse("a certificate for users' subdomains needs a DNS record as proof", 'add --dns FILE')
  }
  if (dnsWait !== undefined && (dns === undefined || !/^\d{1,4}$/.test(dnsWait))) {
    refuse('--dns-wait takes a number of seconds, and needs --dns', '--dns FILE --dns-wait 120')
  }
  const setting = {
    server,
    ...(email && { email }),
    ...(ca && { ca: await authorityIn(ca) }),
    ...(dns && { dns: dns.plugin }),
    ...(dnsWait !== undefined && { dns_wait: Number(dnsWait) }),
    request,
  }
  const secrets = { ...(account && { acme_account: accountIn(account) }), acme_dns: dns?.text }
  return { setting, secrets } as Order
}
