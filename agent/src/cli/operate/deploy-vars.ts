// Reads the -e of `deploy` into variables for the configuration.
import { readVars } from '../../cluster/config/document.ts'
import { ClusterError } from '../../shared/errors.ts'
import { readText } from '../../shared/sys/files.ts'
import { warn } from '../../shared/warnings.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'

/** `NAME=VALUE`, a mapping in JSON or YAML, or `@FILE`. Each value is as `config set` takes it. */
export function deployVars(given: string): [name: string, value: string][] {
  if (given.startsWith('@')) return varsIn(readText(given.slice(1)), given.slice(1))
  if (/^\s*\{/.test(given)) return varsIn(given, '-e')
  const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(given) ?? []
  if (name === undefined) {
    throw new ClusterError('USAGE', `-e ${given} is not NAME=VALUE, a mapping or @FILE`, {
      hint: `for example: -e port=80, -e '{"ports": [80, 443]}' or -e @vars.yml`,
    })
  }
  // Unlike `run`, this has always taken a value with spaces whole.
  if (/^[^\s"[{]\S*(?: +\w+=\S*)+$/.test(value))
    warn(`-e sets only ${name}, to "${value}"; for several variables, repeat -e`)
  return [[name, value]]
}

function varsIn(text: string, source: string): [string, string][] {
  if (text.includes('$ANSIBLE_VAULT;')) {
    throw new ClusterError(
      'DESIRED',
      `${source} has a vault, and members have no password for it`,
      {
        hint: "seal the value for the role's secrets: cluster-os config seal",
      },
    )
  }
  const [root] = parseYaml(text, source, undefined, 'warn')
  const vars = root === undefined ? {} : readVars(root, source)
  return Object.entries(vars).map(([name, value]) => [name, jsonLine(value)])
}

/** JSON leaves these characters as they are, and YAML takes them for line ends or refuses them. */
const jsonLine = (value: unknown): string =>
  JSON.stringify(value).replaceAll(
    /[\u007f-\u009f\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
