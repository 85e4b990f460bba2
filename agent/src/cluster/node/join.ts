// Joins this machine to its cluster with a seed file when the agent starts.
import { ClusterError } from '../../shared/errors.ts'
import { entryAt, ownUid, readOnlyHint } from '../../shared/sys/durable-write.ts'
import { fileKind, removeFile } from '../../shared/sys/files.ts'
import type { Membership, Store } from '../identity/files/node-store.ts'
import { joinWithSeed, readSeed, type Seed } from '../identity/files/seed-file.ts'
import { storedPeerAddresses, storeHints } from './peer-cache.ts'
import type { AgentSettings } from './settings.ts'
import { keepOwnState } from './state-owner.ts'

/**
 * Joins with the seed file, and then deletes it because it could admit other machines. A failure to
 * delete it is only logged. The seed's hints are saved, because they may be the only way to find
 * members that are unreachable now.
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
    storeHints(state, [...seed.hints, ...storedPeerAddresses(state, 'hints')])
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
 * Reads the seed with the service's rights. The service runs as root but cannot read another user's
 * private file, which is what `sudo mv` leaves. Throws SEED or FILE_UNREADABLE.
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

/** Why this member cannot use the seed file. Undefined if the file is usable or absent. */
export function seedFailure(store: Store, file: string): string | undefined {
  if (fileKind(file) !== 'file' || store.membership() === undefined) return undefined
  try {
    joinWithSeed(store, seedAt(file))
    return undefined
  } catch (error) {
    if (error instanceof ClusterError) return error.message
    throw error
  }
}

/** Applies the seed. An existing member needs none, so for it an unusable seed is only logged. */
function usedSeed(store: Store, file: string, log: (line: string) => void): Seed | undefined {
  const isMember = store.membership() !== undefined
  try {
    const seed = seedAt(file)
    joinWithSeed(store, seed)
    return seed
  } catch (error) {
    const isOfFile = error instanceof ClusterError && error.code !== 'IDENTITY'
    if (!isMember || !isOfFile) throw error
    log(`seed: ignored, and this node stays a member error=${error.message}; ${error.hint}`)
    return undefined
  }
}
