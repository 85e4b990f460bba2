// Pauses or unpauses a role in the text of a configuration. Only that key changes; all other text
// is preserved, including comments.
import { ClusterError } from '../../shared/errors.ts'
import { type Desired, parseDesired, withServices } from './document.ts'
import { withoutKey, withValue } from './edit.ts'

const KEY = 'paused'

/** `until` has the document's format, `2026-12-18T20:00:00Z`; undefined removes the pause. */
export function withPause(text: string, role: string, until: string | undefined): string {
  const path = ['roles', role, KEY]
  const changed = until === undefined ? withoutKey(text, path) : withValue(text, path, until)
  if (isSameBut(text, changed, role, until)) return changed
  const line = until === undefined ? `the line "${KEY}"` : `"${KEY}: ${until}"`
  throw new ClusterError(
    'DESIRED',
    `the document has ${role} in a form that this command cannot edit`,
    {
      hint: `${until === undefined ? 'remove' : 'write'} ${line} yourself, and apply it: docs/operate/configuration.md`,
    },
  )
}

const told = ({ roles, vars }: Desired): string =>
  JSON.stringify([[...roles].toSorted(([a], [b]) => (a < b ? -1 : 1)), vars])

/** Checks before signing that only the pause has changed, since YAML has many spellings. */
function isSameBut(text: string, changed: string, role: string, until?: string): boolean {
  // A service that is on by default is not in the text yet.
  const before = withServices(parseDesired(text, 'the configuration'), [role])
  const pausedUntilMs = until === undefined ? undefined : Date.parse(until)
  const roles = [...before.roles].map(([name, said]) => {
    return [name, name === role ? { ...said, pausedUntilMs } : said] as const
  })
  try {
    return told({ ...before, roles: new Map(roles) }) === told(parseDesired(changed, 'it'))
  } catch {
    return false
  }
}
