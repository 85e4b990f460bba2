// cluster-os certificate: shows the hub's certificate, and chooses where it comes from.
import { X509Certificate } from 'node:crypto'
import {
  activeConfig,
  applyDocument,
  askMembers,
  awaitConverged,
  ClusterError,
  type CommandContext,
  type ConfigFlags,
  escapeLine,
  isPresent,
  nowS,
  openValue,
  operatorFolder,
  parseDesired,
  parseValues,
  pause,
  readText,
  refuseWrongSettings,
  sealValue,
  systemClock,
  withServices,
  withSetting,
} from '../../../agent/src/cli/service-api.ts'
import { type AcmeFlags, type Order, orderOf } from './acme-order.ts'
import {
  assemble,
  checkCertificate,
  dayOf,
  type Found,
  namesIn,
  readCertificateFile,
  refuse,
} from './certificate-files.ts'
import { type Hub, hubOf, ROLE } from './hub-settings.ts'

interface Flags extends ConfigFlags, AcmeFlags {
  readonly chain?: string
  readonly keyPasswordFile?: string
}

/** From the acting server's controller, once the hub presents it. */
interface Served {
  readonly kind: 'own' | 'site' | 'acme'
  readonly node: string
  readonly ends: number
  readonly fingerprint: string
  readonly authority: string
  readonly request?: string | null
  readonly error?: string
}

/** Where the certificate comes from. The secrets are sealed. */
interface Source {
  readonly acme?: unknown
  readonly secrets: Readonly<Record<string, string | undefined>>
}

const SECRETS = ['tls_certificate', 'tls_key', 'acme_dns', 'acme_account']
const ORIGINS = {
  own: "the hub's own authority",
  site: 'the site',
  acme: 'ACME',
}
const POLL_MS = 1000
/** Above certbot's limit in controller/acme.py, with the longest wait for DNS. */
const WAIT_MS = 45 * 60_000

export async function command(
  [action = 'show', ...words]: readonly string[],
  flags: Flags,
  context: CommandContext,
): Promise<number> {
  const view = await activeConfig(flags, context)
  const text = view.documents.at(-1)?.text ?? ''
  const desired = withServices(parseDesired(text, 'the configuration'), view.services ?? [])
  if (desired.roles.get(ROLE)?.isOff !== false) {
    refuse('the cluster has no hub', `cluster-os config enable ${ROLE}`)
  }
  const job = new Job(hubOf(desired), flags, context)
  if (action === 'install') await job.install(words)
  if (action === 'acme') await job.acme(await orderOf(words[0], flags, job.hub))
  if (action === 'reset') await job.use({ secrets: {} }, ({ kind }) => kind === 'own')
  await job.show()
  return 0
}

class Job {
  readonly hub: Hub
  readonly #flags: Flags
  readonly #context: CommandContext

  constructor(hub: Hub, flags: Flags, context: CommandContext) {
    this.hub = hub
    this.#flags = flags
    this.#context = context
  }

  async show(): Promise<void> {
    const served = await this.#served()
    if (served === undefined) {
      throw new ClusterError('HOST_STATE', 'the hub is not ready', { hint: 'cluster-os status' })
    }
    const lines = [
      `the certificate is from ${ORIGINS[served.kind]}`,
      `valid until: ${dayOf(new Date(1000 * served.ends))}`,
      ...(served.kind === 'site' ? [] : [`renewed in time, at present by ${served.node}`]),
      ...(served.authority ? [`SHA-256 fingerprint of the authority: ${served.authority}`] : []),
      ...(served.error ? [`the last renewal has failed: ${served.error}`] : []),
    ]
    this.#context.write(lines.map((line) => `${escapeLine(line)}\n`).join(''))
  }

  async install(files: readonly string[]): Promise<void> {
    const { chain: extra, keyPasswordFile } = this.#flags
    if (files.length === 0) refuse('a file is missing', 'cluster-os certificate install FILE KEY')
    const password = async (): Promise<string> =>
      keyPasswordFile === undefined
        ? this.#context.askSecret('Password of the key: ')
        : readText(keyPasswordFile).replace(/[\r\n]+$/, '')
    const found: Found[] = []
    for (const file of extra ? [...files, extra] : files) {
      found.push(await readCertificateFile(file, password))
    }
    const site = assemble(found)
    const [own] = site.chain
    checkCertificate(site, this.#names(own), 1000 * nowS())
    const secrets = this.#sealed({
      tls_certificate: site.chain.join(''),
      tls_key: site.key.export({ type: 'pkcs8', format: 'pem' }),
    })
    await this.use({ secrets }, ({ fingerprint }) => fingerprint === own.fingerprint256)
    if (site.chain.length > 1 || own.subject === own.issuer) return
    this.#context.writeError(
      "note: the files lack the issuer's certificate. If a browser warns, add it with --chain FILE\n",
    )
  }

  /** The earlier source stays in use until the server has issued one, and returns if it does not. */
  async acme({ setting, secrets }: Order): Promise<void> {
    const earlier = { acme: this.hub.setting('jupyterhub_acme'), secrets: this.hub.secrets }
    const { tls_certificate, tls_key, acme_dns, acme_account } = this.hub.secrets
    const own = secrets === undefined ? { acme_dns, acme_account } : this.#sealed(secrets)
    const trial = { acme: setting, secrets: { ...own, tls_certificate, tls_key } }
    this.#context.writeError('asking the ACME server; this can take a few minutes\n')
    const isAnswer = ({ request }: Served): boolean => request === setting.request
    try {
      const { error, node } = await this.use(trial, isAnswer)
      const hint = `certbot's whole output is on ${node}: journalctl -u cluster-os-jupyterhub`
      if (error) throw new ClusterError('HOST_STATE', `no certificate: ${error}`, { hint })
    } catch (error) {
      if (this.#context.signal.aborted || !(await this.#change(earlier))) throw error
      this.#context.writeError('the earlier settings are back\n')
      throw error
    }
    if (tls_certificate !== undefined) await this.use({ acme: setting, secrets: own }, isAnswer)
  }

  /** Returns when the hub reports `isDone`. */
  async use(source: Source, isDone: (served: Served) => boolean): Promise<Served> {
    const context = this.#context
    await this.#change(source)
    for (const untilMs = systemClock.now() + WAIT_MS; systemClock.now() < untilMs;) {
      context.signal.throwIfAborted()
      const served = await this.#served()
      if (served !== undefined && isDone(served)) return served
      await pause(systemClock, POLL_MS)
    }
    throw new ClusterError('TIMEOUT', 'the hub has no new certificate', {
      hint: 'see: cluster-os status',
    })
  }

  /** A hub from before `hub_name` may have its name in its present certificate alone. */
  #names(wanted: X509Certificate): string[] {
    const { name, setting, secrets } = this.hub
    if (name) return setting('jupyterhub_domain') ? [name, `*.${name}`] : [name]
    const pem = openValue(secrets['tls_certificate'] ?? '', this.#secret())
    if (pem) return namesIn(new X509Certificate(pem)).slice(0, 1)
    const hint = `cluster-os config set vars.hub_name ${namesIn(wanted)[0] ?? 'NAME'}`
    return refuse('the hub has no name yet', hint)
  }

  #secret(): Uint8Array {
    return operatorFolder(this.#flags, this.#context).cluster().discoverySecret
  }

  #sealed(values: Readonly<Record<string, string | undefined>>): Source['secrets'] {
    const given = Object.entries(values).filter(([, value]) => value !== undefined)
    return Object.fromEntries(given.map(([name, it = '']) => [name, sealValue(it, this.#secret())]))
  }

  /** Waits for the role. False if the configuration has that already. */
  async #change({ acme, secrets }: Source): Promise<boolean> {
    const [flags, context] = [this.#flags, this.#context]
    const view = await activeConfig(flags, context)
    const before = view.documents.at(-1)?.text ?? ''
    const role = parseDesired(before, 'the configuration').roles.get(ROLE)
    let document = before
    const set = (part: 'vars' | 'secrets', name: string, value: unknown): void => {
      if (JSON.stringify(value) === JSON.stringify(role?.[part]?.[name])) return
      const text = value === undefined ? undefined : JSON.stringify(value)
      document = withSetting(document, ['roles', ROLE, part, name], text)
    }
    set('vars', 'jupyterhub_acme', acme)
    for (const name of SECRETS) set('secrets', name, secrets[name])
    if (document === before) return false
    await refuseWrongSettings(document, view, flags, context)
    const quiet = { ...context, write: () => undefined }
    await applyDocument({ document, name: 'certificate' }, view, flags, quiet)
    const version = (view.version ?? 0) + 1
    if ((await awaitConverged({ ...flags, wait: true }, context, version, { role: ROLE })) === 0) {
      return true
    }
    throw new ClusterError('HOST_STATE', 'the hub is not ready', { hint: 'cluster-os status' })
  }

  async #served(): Promise<Served | undefined> {
    return (await askMembers(this.#flags, this.#context))
      .filter(isPresent)
      .map(({ details }) => parseValues(details?.cluster?.roles?.[ROLE]?.values)?.['certificate'])
      .find(Boolean) as Served | undefined
  }
}
