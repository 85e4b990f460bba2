// Guards against a document that removes every user, as the empty file of a failed
// `config show > FILE` does. Scripts only get the warning, so their exit codes stay.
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

/** Returns whether the document removes all users. Without `view`, the active one is unknown. */
export function warnOfWipe(document: string, view: ConfigView | undefined): boolean {
  const active = view?.documents.at(-1)?.text ?? ''
  const count = parseDesired(active, SOURCE).users?.length ?? 0
  const isWipe = count > 0 && (parseDesired(document, SOURCE).users?.length ?? 0) === 0
  const users = count === 1 ? 'the only user' : `all ${count} users`
  if (!isEmpty(document)) {
    if (isWipe) warn(`the new configuration removes ${users}`)
  } else if (isWipe) warn(`${EMPTY}: it removes ${users}, and every group and setting`)
  else if (view === undefined) warn(`${EMPTY}: it removes every user, group and setting`)
  else if (!isEmpty(active)) warn(`${EMPTY}: it removes every group and setting`)
  return isWipe
}

/** Asks only on a terminal. Throws USAGE unless the answer is yes. */
export async function confirmWipe(
  flags: { readonly check?: boolean; readonly force?: boolean },
  { ask }: CommandContext,
): Promise<void> {
  if (ask === undefined || flags.check === true || flags.force === true) return
  if (/^y(?:es)?$/i.test((await ask('Remove all users? [y/N] ', false)).trim())) return
  throw new ClusterError('USAGE', 'removing all users was not confirmed; nothing was changed', {
    hint: 'start from the active configuration: cluster-os config show > cluster.yml; --force does not ask',
  })
}
