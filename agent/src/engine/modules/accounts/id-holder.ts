// Lets check mode predict that useradd or groupadd will refuse a number that is in use.
import { Unknown } from '../../../shared/value/value.ts'
import type { Host } from '../../host/host.ts'

/** The user or group that has the number. A real run leaves that question to the host's tools. */
export async function holderOf(
  kind: 'user' | 'group',
  id: number | undefined,
  host: Host,
): Promise<string | undefined> {
  if (id === undefined || !host.isOverlay) return undefined
  const found = await host[kind](String(id))
  if (found === null || found instanceof Unknown) return undefined
  // The run may have planned to remove it, or to give it another number.
  const now = await host[kind](found.name)
  if (now === null || now instanceof Unknown) return undefined
  return ('uid' in now ? now.uid : now.gid) === id ? now.name : undefined
}
