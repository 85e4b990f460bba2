// Who can read a user's environment or data set: what the commands say, and what an upgrade or the
// owner's removal changes.
import {
  type AskFlags,
  askMembers,
  type CommandContext,
  escapeLine,
} from '../../../agent/src/cli/service-api.ts'
import { kindOf, shownName } from './kinds.ts'
import { type EnvFlags, usage } from './operate.ts'
import { ownerOf, ownIn, readNodes } from './view.ts'

export const SHARING = ['share', 'unshare']

export function checkSharing(
  command: string,
  act: string,
  group: string | undefined,
  flags: EnvFlags,
): void {
  if (act === 'unshare' && group !== undefined) {
    throw usage('unshare takes it back from everybody', `cluster-os ${command} unshare NAME`)
  }
  if (act === 'share' && (group === undefined) !== (flags.public === true)) {
    const hint = `cluster-os ${command} share NAME GROUP, or: cluster-os ${command} share NAME --public`
    throw usage('share takes either a group or --public', hint)
  }
}

/** Nodes that keep them private publish `private_since`: controller/earlier_jobs.py. */
export async function upgradeNotes(flags: AskFlags, context: CommandContext): Promise<string> {
  const nodes = await readNodes(await askMembers(flags, context), flags, context)
  const earlier = nodes.filter(({ values }) => !('private_since' in values))
  const names = [...new Set(earlier.flatMap(({ report }) => [...ownIn(report['own']).keys()]))]
  if (names.length === 0) return ''
  return [
    "these users' environments and data sets become private; jobs already submitted keep their access.",
    'To share one again, its owner or root runs this on a node, or gives a group in place of --public:',
    ...names
      .toSorted()
      .map((name) => `  cluster-os ${kindOf(name).command} share ${shownName(name)} --public`),
  ]
    .map((line) => `${escapeLine(line)}\n`)
    .join('')
}

/** The nodes delete them with their owner's account: `remove_departed` in controller/own.py. */
export async function belongingsOf(
  users: readonly string[],
  flags: AskFlags,
  context: CommandContext,
): Promise<{ noun: string; name: string }[]> {
  const nodes = await readNodes(await askMembers(flags, context), flags, context)
  return [...new Set(nodes.flatMap(({ report }) => [...ownIn(report['own']).keys()]))]
    .filter((name) => users.includes(ownerOf(name) ?? ''))
    .map((name) => ({ noun: kindOf(name).noun, name: shownName(name) }))
}
