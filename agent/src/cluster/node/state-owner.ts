// Whose state lies on this machine: who votes, what it has promised, what is wanted of it, where
// members were, what roles have done. None of it holds for another node, of this cluster or
// another: a new one that had it would wait for the voters of before. So it is set aside, and is
// there again for the node that it is of. Not here: the identity
// (cluster/identity/files/node-store.ts), and what the files say.
import { join } from 'node:path'
import { disk, makePrivateFolder, writeDurable } from '../../shared/sys/durable-write.ts'
import { fileKind, listFolder, readTextIfThere } from '../../shared/sys/files.ts'
import type { Membership, Store } from '../identity/files/node-store.ts'
import { publicKeyOf } from '../identity/keys.ts'
import { nodeIdOf, shortOf } from '../protocol/encoding/node-id.ts'
import { tryTo } from './peer-cache.ts'
import { triedFolder } from './settings.ts'

/** Says whose all is that lies beside it. */
const OWNER = 'owner'
/** In it a folder for each other node that this machine was. */
const LEFT = 'left'

/** Before anything of the state is read or written. FILE_UNREADABLE. */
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
    // Empty but for a node that is back, or was on its way when the power went.
    for (const [here, there] of places(state, join(state, LEFT, owner))) move(there, here)
  })
}

/** Where each thing lies while it holds, and where beside. */
function places(state: string, aside: string): [string, string][] {
  const names = new Set([...listFolder(state), ...listFolder(aside)])
  for (const name of [OWNER, LEFT, TRIED]) names.delete(name)
  const own = [...names].map((name): [string, string] => [join(state, name), join(aside, name)])
  return [...own, [triedFolder({ state }), join(aside, TRIED)]]
}

/** What roles have tried lies beside the state, under a name that the state has too. */
const TRIED = 'tried'

function move(from: string, to: string): void {
  if (fileKind(from) !== undefined) disk.rename(from, to)
}
