// Finds the values that people chose and that no pattern would recognise: those of a node's stored
// configurations, and its wifi password. It reads files, because the agent may be down.
import type { StoredDocument } from '../../cluster/config/history.ts'
import { openValue } from '../../cluster/config/sealed.ts'
import { IDENTITY_FOLDER, STATE_FOLDER } from '../../cluster/identity/files/node-store.ts'
import { SETTINGS_FILE } from '../../cluster/node/settings.ts'
import { quoteWord } from '../../engine/connection/quote.ts'
import { decodeText } from '../../shared/text/encoding.ts'
import type { YamlNode } from '../../shared/yaml/node.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { REDACTED, SECRET_WORD } from './redaction.ts'
import type { Read } from './sources.ts'

/** Shorter variables are mostly ordinary words, unless their name says otherwise. */
const MIN_VARIABLE_LENGTH = 8

/** Adds to `values`, and returns the active configuration without them. */
export async function readPrivateValues(read: Read, values: Set<string>): Promise<string> {
  const bytesOf = async (file: string): Promise<Buffer> =>
    Buffer.from(await read(`[ ! -f ${quoteWord(file)} ] || base64 ${quoteWord(file)}`), 'base64')
  const textOf = async (file: string): Promise<string> => {
    const bytes = await bytesOf(file)
    return unlessDamaged(() => decodeText(bytes, file)) ?? bytes.toString()
  }
  const settings = await textOf(SETTINGS_FILE)
  const [state = STATE_FOLDER] = valuesOf('state', settings)
  const [identity = IDENTITY_FOLDER] = valuesOf('identity', settings)
  const [seed = '/etc/cluster-os/seed.yml'] = valuesOf('seed', settings)
  for (const password of valuesOf('password', await textOf(seed))) values.add(password)
  const wifi = await textOf('/etc/wpa_supplicant/cluster-os.conf')
  for (const [, quoted, hex = ''] of wifi.matchAll(/(?:password|psk)=(?:"(.*)"|(\w+))/g)) {
    values.add(quoted ?? Buffer.from(hex, 'hex').toString())
  }
  // The file holds the cluster's id, and then its discovery secret.
  const discoverySecret = (await bytesOf(`${identity}/cluster`)).subarray(32, 64)
  const stored = await textOf(`${state}/desired`)
  for (const sealed of new Set(stored.match(/sealed:1:[\w-]{38,}/g))) {
    values.add(openValue(sealed, discoverySecret) ?? '')
  }
  const history = unlessDamaged(() => JSON.parse(stored) as { documents?: StoredDocument[] })
  const outlines = history?.documents?.map(({ text }) => outlineOf(text, values))
  return `${JSON.stringify(outlines?.at(-1) ?? null, null, 2)}\n`
}

function unlessDamaged<T>(parse: () => T): T | undefined {
  try {
    return parse()
  } catch {
    return undefined
  }
}

/** The values of a key in YAML that may be invalid, which is a common reason for a report. */
function valuesOf(key: string, text: string): string[] {
  const entry = new RegExp(
    `^(?!\\s*#)(?:.*[\\s{,"])?${key}"?: *('(?:[^']|'')*'|"(?:\\\\.|[^"\\\\])*"|.+)`,
    'gm',
  )
  return [...text.matchAll(entry)].flatMap(([, written = '']) => {
    const node = unlessDamaged(() => parseYaml(written, key)[0])
    const value = node?.kind === 'scalar' ? node.text : written
    return [value.replace(/[,}].*/, ''), value]
  })
}

/** The configuration's keys, numbers and switches. Adds what it leaves out to `values`. */
export function outlineOf(text: string, values: Set<string>): unknown {
  const outline = (node: YamlNode, path: readonly string[]): unknown => {
    if (node.kind === 'sequence') return node.items.map((item) => outline(item, path))
    if (node.kind === 'mapping') {
      const entries = node.entries.map(({ key, value }) => [
        key.text,
        outline(value, [...path, key.text]),
      ])
      const isAccounts = path.length === 1 && path[0]?.endsWith('users')
      return isAccounts ? entries.length : Object.fromEntries(entries)
    }
    if (path[0]?.endsWith('users') && /^(?:comment|email|student_number)$/.test(path.at(-1) ?? ''))
      values.add(node.text)
    if (typeof node.value === 'boolean' || node.value === null) return node.value
    if (!path.includes('vars') && !path.includes('secrets')) return node.text
    const isSecret = node.text.length >= MIN_VARIABLE_LENGTH || SECRET_WORD.test(path.join(' '))
    if (isSecret) values.add(node.text)
    return typeof node.value === 'number' && !isSecret ? node.value : REDACTED
  }
  const root = unlessDamaged(() => parseYaml(text, 'the configuration')[0])
  return root && outline(root, [])
}
