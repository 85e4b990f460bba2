// Guards against a document that removes users, as an outdated copy does, or the empty file of a
// failed `config show > FILE`.
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { parseDesired } from '../../cluster/config/document.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { warn } from '../../shared/warnings.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'

const SOURCE = 'the configuration'
const EMPTY = 'the new configuration is empty'

function isEmpty(document: string): boolean {
  const [root] = parseYaml(document, SOURCE)
  return root?.kind !== 'mapping' || root.entries.length === 0
}

/** Without `view`, the active one is unknown. */
export function warnOfWipe(document: string, view: ConfigView | undefined): void {
  const active = view?.documents.at(-1)?.text ?? ''
  const count = parseDesired(active, SOURCE).users?.length ?? 0
  const isWipe = count > 0 && (parseDesired(document, SOURCE).users?.length ?? 0) === 0
  const users = count === 1 ? 'the only user' : `all ${count} users`
  if (!isEmpty(document)) {
    if (isWipe) warn(`the new configuration removes ${users}`)
  } else if (isWipe) warn(`${EMPTY}: it removes ${users}, and every group and setting`)
  else if (view === undefined) warn(`${EMPTY}: it removes every user, group and setting`)
  else if (!isEmpty(active)) warn(`${EMPTY}: it removes every group and setting`)
}

const MAX_NAMED = 10

const namesIn = (document: string): string[] =>
  (parseDesired(document, SOURCE).users ?? []).map(({ name }) => name)

/** Throws USAGE if the document lacks an active user, unless that is forced or confirmed. */
export async function confirmRemovals(
  document: string,
  { documents }: ConfigView,
  flags: { readonly check?: boolean; readonly force?: boolean },
  { ask }: CommandContext,
): Promise<void> {
  const kept = new Set(namesIn(document))
  const removed = namesIn(documents.at(-1)?.text ?? '').filter((name) => !kept.has(name))
  if (removed.length === 0 || flags.check === true || flags.force === true) return
  const more = removed.length > MAX_NAMED ? ` and ${removed.length - MAX_NAMED} more` : ''
  const users = `the user${removed.length > 1 ? 's' : ''} ${removed.slice(0, MAX_NAMED).join(', ')}${more}`
  const answer = await ask?.(`Remove ${users}? [y/N] `, false)
  if (/^y(?:es)?$/i.test(answer?.trim() ?? '')) return
  throw new ClusterError('USAGE', `the file would remove ${users}; nothing was changed`, {
    hint: 'start from the active configuration: cluster-os config show > cluster.yml; to remove them, add --force',
  })
}
