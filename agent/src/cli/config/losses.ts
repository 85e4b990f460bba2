// Guards what a change would take away unnoticed, as an outdated copy of the configuration does.
import { isDeepStrictEqual } from 'node:util'
import type { AskFlags } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { type Desired, parseDesired } from '../../cluster/config/document.ts'
import { withEntries } from '../../cluster/config/edit.ts'
import { lineOf, type User } from '../../cluster/config/users.ts'
import { builtInCatalog } from '../../cluster/role-settings/catalog.ts'
import { providerOf } from '../../cluster/services/providers.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { firstNames } from '../../shared/text/first-names.ts'
import { loadBundled } from '../common/bundled.ts'
import { installationFolder } from '../common/installed-program.ts'
import { activeDesired } from '../role-settings/load.ts'

const SOURCE = 'the configuration'
const MAX_NAMED = 10

interface Loss {
  readonly verb: 'remove' | 'replace' | 'delete'
  readonly noun: string
  readonly name: string
}

/** Each user of the document that has other credentials than their present account, with that. */
function otherCredentials(document: string, view: ConfigView): [wanted: User, present: User][] {
  const byUid = new Map(activeDesired(view).users?.map((user) => [user.uid, user]))
  return (parseDesired(document, SOURCE).users ?? []).flatMap((user) => {
    const now = byUid.get(user.uid)
    const isSame = now?.password === user.password && now?.invitation === user.invitation
    return now === undefined || isSame ? [] : [[user, now]]
  })
}

/**
 * Gives the users their present password and invitation, as earlier ones would undo a reset.
 * Unless the document `isEarlier`, an entry with another password may mean to set it, and stays.
 */
export function withPresentCredentials(
  document: string,
  view: ConfigView,
  isEarlier: boolean,
  context: CommandContext,
): string {
  const lines = new Map<string, string>()
  for (const [user, { password, invitation }] of otherCredentials(document, view)) {
    if (isEarlier || user.password === undefined || user.password === password) {
      lines.set(user.name, lineOf({ ...user, password, invitation }))
    }
  }
  if (lines.size === 0) return document
  const named = firstNames([...lines.keys()], MAX_NAMED)
  context.writeError(`the present password or link stays for ${named}\n`)
  return withEntries(document, 'users', lines)
}

/** A mapping's entries are lost one by one. */
function partsOf(name: string, value: unknown): [string, unknown][] {
  if (value === undefined || value === null) return []
  if (typeof value !== 'object') return [[name, value]]
  return Object.entries(value).map(([key, each]) => [`${name}.${key}`, each])
}

/** The guarded settings and the secrets of built-in roles. */
function roleLosses(wanted: Desired, active: Desired): Loss[] {
  const losses: Loss[] = []
  for (const [role, { settings = {} }] of builtInCatalog(installationFolder())) {
    const [before, after] = [active.roles.get(role), wanted.roles.get(role)]
    for (const key of Object.keys(settings).filter((each) => settings[each]?.context.guarded)) {
      const kept = new Map(partsOf(key, after?.vars[key]))
      for (const [name, value] of partsOf(key, before?.vars[key])) {
        if (isDeepStrictEqual(kept.get(name), value)) continue
        losses.push({ verb: kept.has(name) ? 'replace' : 'remove', noun: 'setting', name })
      }
    }
    for (const key of Object.keys(before?.secrets ?? {})) {
      if (after?.secrets?.[key] !== undefined) continue
      losses.push({ verb: 'remove', noun: 'secret', name: `${role}.${key}` })
    }
  }
  return losses
}

function described(losses: readonly Loss[]): string {
  const kinds = Map.groupBy(losses, ({ verb, noun }) => `${verb} the ${noun}`)
  const parts = [...kinds].map(([kind, same]) => {
    const words = same.length > 1 ? kind.replace(/( of)?$/, 's$1') : kind
    const names = same.map(({ name }) => name)
    return `${words} ${firstNames(names, MAX_NAMED)}`
  })
  return parts.join(', and ')
}

async function belongings(
  users: readonly string[],
  flags: AskFlags,
  context: CommandContext,
): Promise<Loss[]> {
  if (users.length === 0) return []
  const { role, command } = providerOf('belongings')
  const found = await (await loadBundled(role, command)).belongingsOf?.(users, flags, context)
  return (found ?? []).map((each) => ({ verb: 'delete', ...each }))
}

/**
 * Throws USAGE if the change loses something, unless that is forced or confirmed. `isWhole`: the
 * document was written as a whole, so it may be outdated or cut short.
 */
export async function confirmLosses(
  { document, isWhole }: { readonly document: string; readonly isWhole: boolean },
  view: ConfigView,
  flags: AskFlags & { readonly check?: boolean; readonly force?: boolean },
  context: CommandContext,
): Promise<void> {
  if (flags.check === true || flags.force === true) return
  const [wanted, active] = [parseDesired(document, SOURCE), activeDesired(view)]
  const kept = new Set(wanted.users?.map(({ name }) => name))
  const removed = (active.users ?? []).map(({ name }) => name).filter((name) => !kept.has(name))
  const losses: Loss[] = []
  if (isWhole) {
    for (const name of removed) losses.push({ verb: 'remove', noun: 'user', name })
    for (const [{ name }, { password, invitation }] of otherCredentials(document, view)) {
      if (password ?? invitation) losses.push({ verb: 'replace', noun: 'password of', name })
    }
    losses.push(...roleLosses(wanted, active))
  }
  losses.push(...(await belongings(removed, flags, context)))
  if (losses.length === 0) return
  const what = described(losses)
  const answer = await context.ask?.(`This would ${what}. Go on? [y/N] `, false)
  if (/^y(?:es)?$/i.test(answer?.trim() ?? '')) return
  const afresh = 'start from the active configuration: cluster-os config show > cluster.yml; '
  throw new ClusterError('USAGE', `this would ${what}; nothing was changed`, {
    hint: `${isWhole ? afresh : ''}to go on anyway, add --force`,
  })
}
