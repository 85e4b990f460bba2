// One-time links that set a password. The configuration gets a digest of each; the link itself is
// only in the operator's file.

import { createHash } from 'node:crypto'
import { join } from 'node:path'
import formula from '../../../../tasks/lib/cluster_os/formula.json' with { type: 'json' }
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { putPrivate, refuseOverwrite } from '../../cluster/identity/files/operator-store.ts'
import { isPresent } from '../../cluster/node/member-view.ts'
import { parseValues } from '../../cluster/rollout/values.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { fileKind, readFile, removeFile } from '../../shared/sys/files.ts'
import { randomToken } from '../../shared/sys/random.ts'
import { parseDuration } from '../../shared/text/duration.ts'
import { nowS, operatorFolder, placeOf } from '../common/operator-keys.ts'
import { applyDocument } from '../config/config-apply.ts'
import { NotApplied } from '../config/races.ts'
import type { Uids } from '../config/uids.ts'
import { askMembers } from '../node/members.ts'
import { type Entry, type UserFlags, usersOf, withUsers } from './entries.ts'
import { resetReport } from './resets.ts'

const csvCell = (text: string): string =>
  `"${text.replaceAll(new RegExp(formula.pattern, 'g'), "$1'").replaceAll('"', '""')}"`

/**
 * The hub's address: that of --url, or the `invitation_url` that a role publishes. Any others are
 * for a device that cannot resolve its name.
 */
async function pagesOf(flags: UserFlags, context: CommandContext): Promise<string[]> {
  const published = (await askMembers(flags, context))
    .filter(isPresent)
    .flatMap(({ details }) => Object.values(details?.cluster?.roles ?? {}))
    .map(({ values }) => parseValues(values))
    .find((each) => typeof each?.['invitation_url'] === 'string')
  const urls =
    flags.url === undefined
      ? [published?.['invitation_url'], published?.['other_invitation_urls'] ?? []]
          .flat()
          .map((each) => (typeof each === 'string' ? URL.parse(each) : null))
      : [URL.parse('/hub/invite', flags.url)]
  if (urls.every((url) => url?.protocol === 'https:')) return urls.map(String)
  throw new ClusterError(
    'USAGE',
    "an invitation needs the hub's https address; nothing was changed",
    {
      hint: 'wait until cluster-os status shows it, or give --url https://NAME; without a hub, import with --no-invite',
    },
  )
}

interface UserChange {
  readonly invited: readonly Entry[]
  readonly others: readonly Entry[]
  readonly uids: Uids
  /** Adds the rest of the change to the document that has the users. */
  readonly complete?: (document: string) => Promise<string>
}

/** An invitation replaces the person's password. */
export async function applyWithInvitations(
  { invited, others, uids, complete }: UserChange,
  view: ConfigView,
  flags: UserFlags,
  context: CommandContext,
): Promise<number> {
  const validS = parseDuration(flags.validFor ?? '14d')
  if (validS === undefined) {
    throw new ClusterError('USAGE', `--valid-for ${flags.validFor} is not a duration`, {
      hint: 'write 12h, 7d or 4w',
    })
  }
  const untilS = nowS() + validS
  const links = invited.map((entry) => {
    // By the time, the hub knows that the account of an unknown link may still be on its way.
    const token = randomToken(16) + nowS().toString(16).padStart(8, '0')
    const digest = createHash('sha256').update(token).digest('hex').slice(0, 32)
    return { token, entry: { ...entry, password: undefined, invitation: `1:${untilS}:${digest}` } }
  })
  const users = withUsers(view, [...links.map(({ entry }) => entry), ...others])
  const document = uids.recorded((await complete?.(users)) ?? users)
  if (flags.check === true) {
    context.write('nothing was changed: this was a check\n')
    return 0
  }
  const change = { document, name: 'users', hidesDifference: true }
  if (links.length === 0) return applyDocument(change, view, flags, context)
  const [page, ...otherPages] = await pagesOf(flags, context)
  const own = `version-${(view.version ?? 0) + 1}-${randomToken(2)}.csv`
  const file =
    flags.out === undefined
      ? join(operatorFolder(flags, context).path, 'invitations', own)
      : placeOf(flags.out)
  refuseOverwrite([file], flags.force === true)
  const until = `${new Date(1000 * untilS).toISOString().slice(0, 16).replace('T', ' ')} UTC`
  // Browsers do not send what follows the #, so no log gets the token.
  const rows = links.map(({ entry, token }) =>
    [entry.name, entry.comment ?? '', entry.email ?? '', `${page}#${token}`, until]
      .concat(otherPages.map((other) => `${other}#${token}`))
      .map(csvCell)
      .join(','),
  )
  const names = invited.map(({ name }) => name)
  const reportResets = await resetReport(names, usersOf(view), flags, context)
  const head = `Login,Name,Email,Link,Valid until${otherPages.map((_, at) => `,Other link ${at + 1}`).join('')}`
  // Excel needs the BOM to read UTF-8.
  const csv = Buffer.from(`\ufeff${[head, ...rows].join('\r\n')}\r\n`)
  const onTaken = async (): Promise<void> => {
    context.write(
      `invitations: ${escapeLine(file)}\nSend each person their own link. It works once, until ${until}.\n`,
    )
    if (otherPages.length > 0) {
      context.write('Add their other links, for a device that does not find the name.\n')
    }
    const printed = flags.link === true ? [page, ...otherPages] : []
    for (const each of printed) context.write(`${each}#${links[0]?.token}\n`)
    await reportResets()
  }
  return withLinks(file, csv, context, (onSigned) =>
    applyDocument({ ...change, onSigned, onTaken }, view, flags, context),
  )
}

/** The file is written first, so that no account lacks its link. A refusal takes it back. */
async function withLinks(
  file: string,
  csv: Buffer,
  context: CommandContext,
  apply: (write: () => void) => Promise<number>,
): Promise<number> {
  const replaced = fileKind(file) === 'file' ? readFile(file) : undefined
  let isWritten = false
  try {
    return await apply(() => {
      putPrivate(file, csv)
      isWritten = true
    })
  } catch (error) {
    if (!isWritten) throw error
    if (!(error instanceof NotApplied)) {
      context.writeError(`the links in ${escapeLine(file)} work once the nodes have the change\n`)
    } else if (replaced === undefined) removeFile(file)
    else putPrivate(file, replaced)
    throw error
  }
}
