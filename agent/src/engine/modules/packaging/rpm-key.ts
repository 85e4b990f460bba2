// rpm_key: the OpenPGP keys that rpm trusts. The host needs gpg to read a key.
import * as z from 'zod'
import { pathWord, quoteWord } from '../../connection/quote.ts'
import type { Change } from '../../host/change.ts'
import type { Host } from '../../host/host.ts'
import { defineModule, known, type Outcome } from '../common/module.ts'
import { bool, choice, text, words } from '../common/params.ts'
import { fetchScript } from '../net/download.ts'

const schema = z.object({
  key: text().describe('a URL, a file of the host, or the id of an imported key'),
  state: choice(['present', 'absent']).default('present').describe('whether rpm trusts it'),
  fingerprint: words().optional().describe('fingerprints, one of which the key must have'),
  validate_certs: bool().default(true).describe('check the certificate of an https URL'),
})

type Params = z.output<typeof schema>

export const rpmKey = defineModule({
  name: 'rpm_key',
  summary: 'Import or remove a key of the RPM database.',
  params: schema,
  effect: 'changes',
  returns: {},
  examples: `- rpm_key:
    key: https://download.docker.com/linux/centos/gpg`,
  probe: async (params, { host }) => {
    const id = /^(?:0x)?([\da-f]{8,40})$/i.exec(params.key)?.[1]
    if (id !== undefined) return planKey(params, host, id, undefined)
    const content = await readKey(params, host)
    if (typeof content === 'string') return { failure: content }
    const pipe = `echo ${content.toString('base64')} | base64 -d`
    const shown = await host.ask(
      `( d=$(mktemp -d) || exit 1; trap 'rm -rf -- "$d"' EXIT
${pipe} | gpg --homedir "$d" --batch --with-colons --import-options show-only --import )`,
    )
    const found = [...shown.stdout.toString('utf8').matchAll(/^fpr:+([\dA-F]+):/gm)].map(
      ([, fingerprint = '']) => fingerprint,
    )
    const [first] = found
    if (first === undefined) {
      return {
        failure: `${params.key} is not a public key: ${shown.stderr.toString('utf8').trim()}`,
      }
    }
    const wanted = params.fingerprint?.map((each) => each.replaceAll(' ', '').toUpperCase())
    if (wanted !== undefined && !wanted.some((each) => found.includes(each))) {
      return { failure: `the key has the fingerprint ${first}, not ${wanted.join(' or ')}` }
    }
    return planKey(params, host, first, pipe)
  },
})

/** The content of the key, or why there is none. */
async function readKey(params: Params, host: Host): Promise<Buffer | string> {
  const { key } = params
  if (!key.includes('://')) return known(await host.read(key)) ?? `Not a valid key ${key}`
  const answer = await host.ask(fetchScript(key, params.validate_certs))
  if (answer.rc === 0) return answer.stdout
  return `failed to fetch key at ${key}: ${answer.stderr.toString('utf8').trim()}`
}

/** `pipe` prints the key that was checked, so that no other one is imported. */
async function planKey(
  { state, key }: Params,
  host: Host,
  id: string,
  pipe: string | undefined,
): Promise<Outcome> {
  // rpm names a key by the last eight digits of its fingerprint, since version 6 by all of them.
  const short = id.slice(-8).toLowerCase()
  const { stdout } = await host.ask("rpm -q gpg-pubkey --qf '%{VERSION}\\n'")
  const version = stdout
    .toString('utf8')
    .split('\n')
    .find((line) => line.endsWith(short))
  const stateKey = `rpm key ${short}`
  if ((host.planned(stateKey) ?? (version === undefined ? 'absent' : 'present')) === state)
    return {}
  const effects: Change['effects'] = [{ kind: 'state', key: stateKey, value: state }]
  if (state === 'absent') {
    const script = `rpm --erase --allmatches ${quoteWord(`gpg-pubkey-${version ?? short}`)}`
    return { changes: [{ summary: `remove the key ${short}`, script, effects }] }
  }
  if (pipe === undefined) return { failure: 'When importing a key, a valid file must be given' }
  const script = `t=$(mktemp) || exit 1; trap 'rm -f -- "$t"' EXIT\n${pipe} > "$t" && rpm --import "$t"`
  return { changes: [{ summary: `import the key ${pathWord(key)}`, script, effects }] }
}
