// yum_repository: one section of a .repo file of dnf or yum. Other sections stay as they are.
import * as z from 'zod'
import { attributeParams } from '../common/file-attributes.ts'
import { defineModule, known } from '../common/module.ts'
import { bool, choice, path, text, words } from '../common/params.ts'
import { editParams, planEdit } from '../common/text-edit.ts'
import { planNoFile, readTextFile } from '../common/text-file.ts'

const TEXTS =
  'bandwidth cost deltarpm_metadata_percentage deltarpm_percentage failovermethod gpgcakey ' +
  'http_caching include ip_resolve keepcache metadata_expire metadata_expire_filter metalink ' +
  'mirrorlist mirrorlist_expire password priority proxy proxy_password proxy_username retries ' +
  'sslcacert sslclientcert sslclientkey throttle timeout ui_repoid_vars username'
const FLAGS =
  'async countme enabled enablegroups gpgcheck keepalive module_hotfixes protect repo_gpgcheck ' +
  's3_enabled skip_if_unavailable ssl_check_cert_permissions sslverify'
const LISTS = 'baseurl exclude gpgkey includepkgs'

/** URLs stand one per line, package names on one line. */
const MULTILINE = new Set(['baseurl', 'gpgkey'])

const optionsOf = (names: string, type: () => z.ZodType): [string, z.ZodType][] =>
  names.split(' ').map((name) => [name, type().optional().describe('the option of dnf.conf(5)')])

const OPTIONS = Object.fromEntries([
  ...optionsOf(TEXTS, text),
  ...optionsOf(FLAGS, bool),
  ...optionsOf(LISTS, words),
])

const schema = z.object({
  name: text().describe('the id of the repository'),
  description: text().optional().describe('its display name; required with state present'),
  state: choice(['present', 'absent']).default('present').describe('whether it is configured'),
  file: text().optional().describe('the file without .repo; the id unless given'),
  reposdir: path().default('/etc/yum.repos.d').describe('the folder of the file'),
  ...OPTIONS,
  unsafe_writes: editParams.unsafe_writes,
  ...attributeParams,
})

type Params = z.output<typeof schema>

export const yumRepository = defineModule({
  name: 'yum_repository',
  summary: 'Add or remove a repository of dnf or yum.',
  params: schema,
  aliases: {
    ca_cert: 'sslcacert',
    client_cert: 'sslclientcert',
    client_key: 'sslclientkey',
    excludepkgs: 'exclude',
    validate_certs: 'sslverify',
  },
  effect: 'changes',
  returns: { repo: 'the id of the repository', state: 'as given' },
  examples: `- yum_repository:
    name: epel
    description: EPEL
    baseurl: https://download.fedoraproject.org/pub/epel/$releasever/Everything/$basearch/
    gpgcheck: true`,
  probe: async (params, context) => {
    const { host } = context
    const failure = params.state === 'present' ? missingArgument(params) : undefined
    if (failure !== undefined) return { failure }
    if (known(await host.stat(params.reposdir, { follow: true })) === null) {
      return { failure: `Repo directory '${params.reposdir}' does not exist.` }
    }
    const file = `${params.reposdir}/${params.file ?? params.name}.repo`
    const result = { repo: params.name, state: params.state }
    const content = withSection((await readTextFile(host, file)) ?? '', params)
    if (!/^\[/m.test(content)) return { ...(await planNoFile(context, file)), result }
    const { outcome } = await planEdit(context, {
      path: file,
      state: known(await host.stat(file, { follow: true })),
      content: Buffer.from(content, 'utf8'),
      hasBackup: false,
      message: '',
      mode: params.mode,
      owner: params.owner,
      group: params.group,
    })
    return { ...outcome, result }
  },
})

function missingArgument(params: Params): string | undefined {
  if (params.description === undefined) return 'state is present but description is missing'
  const hasSource = ['baseurl', 'mirrorlist', 'metalink'].some((name) => name in params)
  return hasSource ? undefined : 'state is present but baseurl, mirrorlist and metalink are missing'
}

function spell(name: string, value: unknown): string {
  if (typeof value === 'boolean') return value ? '1' : '0'
  const joined = Array.isArray(value) ? value.join(MULTILINE.has(name) ? '\n' : ' ') : String(value)
  return joined.replaceAll('\n', '\n\t')
}

/** The file with the repository's section replaced, added at the end, or removed. */
function withSection(content: string, params: Params): string {
  const options = Object.entries(params).filter(([name]) => Object.hasOwn(OPTIONS, name))
  const lines = [...options, ['name', params.description] as const]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `${name} = ${spell(name, value)}\n`)
  const section = params.state === 'present' ? `[${params.name}]\n${lines.join('')}\n` : ''
  const sections = content.split(/^(?=\[)/m)
  const index = sections.findIndex((each) => each.startsWith(`[${params.name}]`))
  if (index >= 0) return sections.with(index, section).join('')
  return section === '' ? content : content.replace(/(?<=[^\n])\n*$/, '\n\n') + section
}
