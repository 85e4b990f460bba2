// The vote log's file format. Votes are persisted because a forgotten vote could be cast twice.
import { join } from 'node:path'
import { makePrivateFolder, readIfThere, writeDurable } from '../../../shared/sys/durable-write.ts'
import { type Suite, suite } from '../../protocol/crypto/suite.ts'
import { isRefused } from '../../protocol/encoding/decode-error.ts'
import {
  decodeStatement,
  type Statement,
  type StatementKind,
  type StatementOf,
} from '../../protocol/statement.ts'
import type { Ballot, PersistedVotes } from '../types.ts'

interface Written {
  readonly voters?: string
  readonly successor?: string
  readonly reset?: string
  readonly links: readonly string[]
  readonly ballots: Readonly<Record<string, Ballot>>
  readonly obeyed: Readonly<Record<string, Ballot>>
}

const fileIn = (folder: string): string => join(folder, 'promises')

/** Where the vote log is archived when another cluster with the same root takes precedence. */
export const formerVoteFile = (folder: string): string => join(folder, 'promises.left')

/** Returns once the data is synced to disk. */
export function writeVoteFile(
  folder: string,
  promises: PersistedVotes,
  file = fileIn(folder),
): void {
  makePrivateFolder(folder)
  writeDurable(file, encodeVotes(promises), 0o600)
}

export function encodeVotes(promises: PersistedVotes): Uint8Array {
  const { voters, successor, reset, links, ballots, obeyed } = promises
  const written: Written = {
    ...(voters === undefined ? {} : { voters: textOf(voters) }),
    ...(successor === undefined ? {} : { successor: textOf(successor) }),
    ...(reset === undefined ? {} : { reset: textOf(reset) }),
    links: links.map(textOf),
    ballots: Object.fromEntries(ballots),
    obeyed: Object.fromEntries(obeyed),
  }
  return Buffer.from(`${JSON.stringify(written)}\n`)
}

export function readVoteFile(folder: string): PersistedVotes {
  return decodeVotes(readIfThere(fileIn(folder)), suite)
}

/** A corrupt file gives an empty log with `areLost` set. */
export function decodeVotes(bytes: Uint8Array | undefined, by: Suite): PersistedVotes {
  const none = { links: [], ballots: new Map(), obeyed: new Map() }
  if (bytes === undefined) return none
  try {
    const written = JSON.parse(Buffer.from(bytes).toString('utf8')) as Written
    const voters = statementOf(written.voters, 'voters', by)
    const successor = statementOf(written.successor, 'voters', by)
    const reset = statementOf(written.reset, 'reset', by)
    return {
      ...(voters === undefined ? {} : { voters }),
      ...(successor === undefined ? {} : { successor }),
      ...(reset === undefined ? {} : { reset }),
      links: written.links.flatMap((text) => statementOf(text, 'voters', by) ?? []),
      ballots: new Map(Object.entries(written.ballots)),
      obeyed: new Map(Object.entries(written.obeyed)),
    }
  } catch {
    return { ...none, areLost: true }
  }
}

const textOf = ({ bytes }: Pick<Statement, 'bytes'>): string =>
  Buffer.from(bytes).toString('base64')

function statementOf<K extends StatementKind>(
  text: string | undefined,
  kind: K,
  by: Suite,
): StatementOf<K> | undefined {
  if (text === undefined) return undefined
  const statement = decodeStatement(new Uint8Array(Buffer.from(text, 'base64')), by)
  const isGood = !isRefused(statement) && statement.kind === kind
  if (!isGood) throw new Error(`the vote log holds no ${kind}`)
  return statement as unknown as StatementOf<K>
}
