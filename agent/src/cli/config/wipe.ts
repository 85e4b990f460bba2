// Warns of a document that removes all users, such as the empty file of a failed
// `config show > FILE`.
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { parseDesired } from '../../cluster/config/document.ts'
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
