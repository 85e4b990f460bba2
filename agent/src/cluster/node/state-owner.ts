// Ties the state folder (voters, votes, configuration, peer addresses and role history) to one node
// identity. A new identity must not inherit it, or it would wait for the old voters. The state is
// moved aside when the identity changes, and restored if that identity returns.
import { join } from 'node:path'
import { disk, makePrivateFolder, writeDurable } from '../../shared/sys/durable-write.ts'
import { fileKind, listFolder, readTextIfThere } from '../../shared/sys/files.ts'
import type { Membership, Store } from '../identity/files/node-store.ts'
import { publicKeyOf } from '../identity/keys.ts'
import { nodeIdOf, shortOf } from '../protocol/encoding/node-id.ts'
import { tryTo } from './peer-cache.ts'
import { roleHistoryFolder } from './settings.ts'

/** The file that names the cluster and node that own the state. */
const OWNER = 'owner'
/** Holds one folder for each former identity of this machine. */
const LEFT = 'left'

/** Call before any state is read or written. Throws FILE_UNREADABLE. */
export function keepOwnState(
  state: string,
  store: Store,
  { clusterId }: Membership,
  log: (line: string) => void,
): void {
  const owner = [clusterId, publicKeyOf(store.seed())]
    .map((key) => shortOf(nodeIdOf(key)))
    .join('-')
  tryTo('write', state, () => {
    makePrivateFolder(state)
    const before = readTextIfThere(join(state, OWNER))
    if (before !== undefined && before !== owner) {
      const aside = join(state, LEFT, before)
      makePrivateFolder(aside)
      for (const [here, there] of places(state, aside)) move(here, there)
      log(`state: this machine has a new identity; its previous state is in ${aside}`)
    }
    if (before !== owner) writeDurable(join(state, OWNER), Buffer.from(owner), 0o600)
    // Moves nothing unless this identity has returned, or a power cut interrupted an earlier move.
    for (const [here, there] of places(state, join(state, LEFT, owner))) move(there, here)
  })
}

/** Pairs each entry's active path with its archived path. */
function places(state: string, aside: string): [string, string][] {
  const names = new Set([...listFolder(state), ...listFolder(aside)])
  for (const name of [OWNER, LEFT, TRIED]) names.delete(name)
  const own = [...names].map((name): [string, string] => [join(state, name), join(aside, name)])
  return [...own, [roleHistoryFolder({ state }), join(aside, TRIED)]]
}

/** The archive name of `roleHistoryFolder`, whose own name is also used inside the state folder. */
const TRIED = 'tried'

function move(from: string, to: string): void {
  if (fileKind(from) !== undefined) disk.rename(from, to)
}
