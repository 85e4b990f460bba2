// How a machine becomes a node of its cluster when its agent starts: by the seed that was brought.
// Not here: what a seed is (cluster/identity/files/seed-file.ts), and what the node does then
// (cluster/agent/agent.ts).
import { ClusterError } from '../../shared/errors.ts'
import { entryAt, ownUid, readOnlyHint } from '../../shared/sys/durable-write.ts'
import { fileKind, removeFile } from '../../shared/sys/files.ts'
import type { Membership, Store } from '../identity/files/node-store.ts'
import { joinBy, readSeed, type Seed } from '../identity/files/seed-file.ts'
import { storedPeerAddresses, storePeerAddresses } from './peer-cache.ts'
import type { AgentSettings } from './settings.ts'
import { keepOwnState } from './state-owner.ts'

/**
 * At first boot the seed makes this machine a node of its cluster; then it is taken away, as it
 * could bring in others. One that cannot be is logged, and the node is a member all the same. Its
 * hints stay: they may be the only way to members that this node does not reach today.
 */
export function joinByFile(
  store: Store,
  { seed: file, state }: Pick<AgentSettings, 'seed' | 'state'>,
  log: (line: string) => void,
  remove: (path: string) => void = removeFile,
): Membership {
  const seed = fileKind(file) === 'file' ? usedSeed(store, file, log) : undefined
  const membership = store.membership()
  if (membership === undefined) throw noCluster(file)
  keepOwnState(state, store, membership, log)
  if (seed !== undefined) {
    storePeerAddresses(state, 'hints', [...seed.hints, ...storedPeerAddresses(state, 'hints')])
    try {
      remove(file)
    } catch (error) {
      const hint = readOnlyHint(file, error) ?? 'remove it'
      log(`seed: cannot be removed, and could admit other machines error=${String(error)}; ${hint}`)
    }
  }
  return membership
}

function noCluster(file: string): ClusterError {
  return new ClusterError('IDENTITY', `this node belongs to no cluster: there is no seed ${file}`, {
    hint: 'create one with an operator key: cluster-os seed create -o seed.yml',
  })
}

/**
 * The seed, if the service can read it: as it has no rights but root's own, it reads no file that
 * another user keeps to himself, which is what `sudo mv` leaves. SEED, FILE_UNREADABLE.
 */
export function seedAt(file: string): Seed {
  const entry = entryAt(file)
  if (entry === undefined || entry.uid === ownUid() || (entry.mode & 0o004) !== 0) {
    return readSeed(file)
  }
  throw new ClusterError('SEED', `the seed ${file} is another user's, and cannot be read`, {
    hint: `chown root ${file}`,
  })
}

/** Why this member makes no use of a seed that lies there; undefined where it could, or none does. */
export function seedFailure(store: Store, file: string): string | undefined {
  if (fileKind(file) !== 'file' || store.membership() === undefined) return undefined
  try {
    joinBy(store, seedAt(file))
    return undefined
  } catch (error) {
    if (error instanceof ClusterError) return error.message
    throw error
  }
}

/** Who is a member already needs none, so one that it cannot use does not keep it from its cluster. */
function usedSeed(store: Store, file: string, log: (line: string) => void): Seed | undefined {
  const isMember = store.membership() !== undefined
  try {
    const seed = seedAt(file)
    joinBy(store, seed)
    return seed
  } catch (error) {
    const isOfFile = error instanceof ClusterError && error.code !== 'IDENTITY'
    if (!isMember || !isOfFile) throw error
    log(`seed: is not used, and this node stays a member error=${error.message}; ${error.hint}`)
    return undefined
  }
}
