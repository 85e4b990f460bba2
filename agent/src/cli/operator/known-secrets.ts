// Lists the secrets that a revoked node may know and that the cluster does not replace by itself,
// each with the command that replaces it. Roles name their own under `after_revoke` in role.yml.
import { readBuiltIn } from '../../cluster/bundles/builtin.ts'
import { askIfThere } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import type { Desired, DesiredRole } from '../../cluster/config/document.ts'
import { hasExpired } from '../../cluster/config/users.ts'
import { providerOf } from '../../cluster/services/providers.ts'
import type { ServiceSpec } from '../../cluster/services/service-keys.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { fetchBundle } from '../common/bundle-fetch.ts'
import { installationFolder } from '../common/installed-program.ts'
import { nowS, type OperatingFlags, operatorFolder, stateOf } from '../common/operator-keys.ts'
import { activeDesired } from '../role-settings/load.ts'

interface KnownSecret {
  readonly about: string
  readonly command: string
}

const STORED_KEY: KnownSecret = {
  about: 'the operator key on the nodes, which only its password protects; choose another',
  command: 'cluster-os operator store --root-key FILE',
}
const FETCH_LIMIT_MS = 5000
const HEAD = 'If a revoked node is in other hands, replace these secrets, in this order:'
const TAIL = [
  'No command replaces the wifi password, passwords in plain variables, or keys in homes.',
  'See docs/operate/lost-machine.md. To list these again: cluster-os revoke --secrets',
]

/** Throws if no member answers. */
export async function printKnownSecrets(
  flags: OperatingFlags,
  context: CommandContext,
): Promise<void> {
  const view = await askIfThere<ConfigView>({ ask: 'config' }, flags, context)
  if (view === undefined) {
    throw new ClusterError('AGENT', 'the list of secrets needs a member of the cluster', {
      hint: 'name one: cluster-os revoke --secrets --via root@HOST',
    })
  }
  const desired = activeDesired(view)
  const services = await servicesOf(desired, flags, context)
  const roles = [...desired.roles.values()].toSorted((a, b) => a.name.localeCompare(b.name))
  const secrets = [
    ...(desired.operatorKey === undefined ? [] : [STORED_KEY]),
    ...validSeeds(flags, context),
    ...roles.flatMap((role) => declared(role, services.get(role.name))),
    ...roles.flatMap((role) => undeclared(role, services.get(role.name))),
    ...passwords(desired),
  ]
  const lines = secrets.flatMap(({ about, command }) => [`  ${about}`, `    ${command}`])
  const text = [...(lines.length > 0 ? [HEAD, ...lines] : []), ...TAIL]
  context.write(text.map((line) => `${escapeLine(line)}\n`).join(''))
}

async function servicesOf({ roles }: Desired, flags: OperatingFlags, context: CommandContext) {
  const builtIn = readBuiltIn(installationFolder())
  const services = new Map<string, ServiceSpec | undefined>()
  for (const { name, bundle } of roles.values()) {
    const found = await (bundle === undefined
      ? builtIn.get(name)
      : fetchBundle(bundle, flags, context, FETCH_LIMIT_MS).catch(() => undefined))
    if (bundle !== undefined && found === undefined) {
      context.writeError(`warning: no member sent the role ${name}; it may have more secrets\n`)
    }
    services.set(name, found?.role.service)
  }
  return services
}

/** A node deletes its seed, which does not erase it from the disk. */
function validSeeds(flags: OperatingFlags, context: CommandContext): KnownSecret[] {
  const folder = operatorFolder(flags, context)
  const revocations = folder.revocations()
  return folder
    .seeds()
    .filter(({ body }) => stateOf('admission', body.admissionKey, body, revocations) === 'valid')
    .map(({ body: { name } }) => ({
      about: `the seed ${name}, if the node joined with it; its other nodes stay`,
      command: `cluster-os seed revoke ${name}`,
    }))
}

function declared({ secrets = {}, isOff }: DesiredRole, service?: ServiceSpec): KnownSecret[] {
  return (service?.afterRevoke ?? []).filter(({ secrets: names }) =>
    names.length === 0
      ? !isOff
      : names.some((name) => Object.hasOwn({ ...service?.secrets, ...secrets }, name)),
  )
}

/** A sealed value replaces a generated one. */
function undeclared({ name: role, secrets = {} }: DesiredRole, service?: ServiceSpec) {
  const covered = (service?.afterRevoke ?? []).flatMap((each) => each.secrets)
  const generated = new Map(Object.entries(service?.secrets ?? {}))
  const lasting = [...generated].flatMap(([name, { rotate }]) => (rotate === 'never' ? name : []))
  return [...new Set([...Object.keys(secrets), ...lasting])]
    .filter((name) => !covered.includes(name))
    .map((name): KnownSecret => {
      const kind = generated.get(name)?.kind
      const seal = kind
        ? `openssl rand -${kind} 32 | cluster-os config seal /dev/stdin`
        : 'cluster-os config seal FILE'
      return {
        about: `the secret ${name} of the role ${role}${kind ? '' : '; get a new one where it was issued'}`,
        command: `cluster-os config set roles.${role}.secrets.${name} "$(${seal})"`,
      }
    })
}

/** An invitation needs the web pages. */
function passwords({ users = [], roles }: Desired): KnownSecret[] {
  const names = users
    .filter((user) => (user.password ?? user.invitation) !== undefined && !hasExpired(user, nowS()))
    .map(({ name }) => name)
  if (names.length === 0) return []
  const command =
    roles.get(providerOf('title').role)?.isOff === false
      ? `cluster-os user invite ${names.join(' ')}`
      : `for name in ${names.join(' ')}; do cluster-os user add $name --ask-user-password; done`
  return [{ about: "users' passwords, of which it has the hashes", command }]
}
