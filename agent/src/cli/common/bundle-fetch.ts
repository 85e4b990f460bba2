// Downloads a bundle from the members.
import { type Bundle, readBundle } from '../../cluster/bundles/bundle.ts'
import { type AskFlags, ask } from '../../cluster/client/control-client.ts'
import { peersHere } from '../../cluster/client/gate-client.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { systemClock, withLimit } from '../../shared/sys/clock.ts'

/** From the first member that has it; undefined where none has. Throws after `limitMs`. */
export async function fetchBundle(
  sha256: string | undefined,
  flags: AskFlags,
  context: CommandContext,
  limitMs?: number,
): Promise<Bundle | undefined> {
  if (sha256 === undefined) return undefined
  const members: MemberView[] = []
  for await (const member of ask<MemberView>({ ask: 'members' }, flags, context)) {
    if (isPresent(member)) members.push(member)
  }
  const { peers } = await peersHere(flags, context)
  let isClosed = false
  const search = async (): Promise<Bundle | undefined> => {
    for (const { id } of members.toSorted((a, b) => Number(b.isSelf) - Number(a.isSelf))) {
      if (isClosed) break
      const bundle: Bundle | undefined = await peers
        .ask(id, { kind: 'get', sha256, from: 0 })
        .then(async ({ lane }) => readBundle(Buffer.concat(await lane.end().toArray())))
        .catch(() => undefined)
      if (bundle?.digest === sha256) return bundle
    }
    return undefined
  }
  try {
    if (limitMs === undefined) return await search()
    return await withLimit(systemClock, search(), limitMs, () => new Error('timed out'))
  } finally {
    isClosed = true
    peers.close()
  }
}
