// Expands `$NAME`, `${NAME}`, `~` and `~user` in a module's path arguments, as Ansible does.
import type { Host } from '../host/host.ts'
import { pathParams } from '../modules/common/arguments.ts'
import { known, type Module } from '../modules/common/module.ts'

type Environment = Readonly<Record<string, string>>

const VARIABLE = /\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)\})/g

export async function expandPaths(
  module: Module,
  params: Record<string, unknown>,
  host: Host,
  environment: Environment,
): Promise<Record<string, unknown>> {
  // A host's variables have no part in a path on the controller.
  const isOnHost = module.effect !== 'none'
  const expand = async (path: string): Promise<string> =>
    withHome(isOnHost ? await withVariables(path, host, environment) : path, host, environment)
  const expanded = { ...params }
  for (const [name, value] of Object.entries(params)) {
    if (![value].flat().some(needsExpansion)) continue
    const isRemoteSource = name === 'src' && params['remote_src'] === true
    if (!isRemoteSource && !pathParams(module).includes(name)) continue
    expanded[name] = Array.isArray(value)
      ? await Promise.all(value.map(expand))
      : await expand(String(value))
  }
  return expanded
}

function needsExpansion(value: unknown): boolean {
  return typeof value === 'string' && (value.startsWith('~') || value.includes('$'))
}

/** A variable that is not set stays as written. */
async function withVariables(path: string, host: Host, environment: Environment): Promise<string> {
  const values = new Map(Object.entries(environment))
  for (const [, bare, braced] of path.matchAll(VARIABLE)) {
    const name = bare ?? braced ?? ''
    if (values.has(name)) continue
    const { rc, stdout } = await host.ask(`printenv ${name}`)
    if (rc === 0) values.set(name, stdout.toString('utf8').replace(/\n$/, ''))
  }
  return path.replace(VARIABLE, (all, bare, braced) => values.get(String(bare ?? braced)) ?? all)
}

/** `~` is the home of the user that the task runs as. An unknown user stays as written. */
async function withHome(path: string, host: Host, environment: Environment): Promise<string> {
  const [prefix, name] = /^~([\w.][\w.-]*)?(?=\/|$)/.exec(path) ?? []
  if (prefix === undefined) return path
  if (name === undefined && environment['HOME']) return environment['HOME'] + path.slice(1)
  const user = name === undefined ? await host.identity() : known(await host.user(name))
  return user === null ? path : user.home + path.slice(prefix.length)
}
