// cluster-os artifact: gives a large file to this node's agent, and lists those that it has.

import { text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { type Artifacts, briefOfArtifact } from '../../cluster/artifacts/artifacts.ts'
import type { AskFlags } from '../../cluster/client/control-client.ts'
import { peersHere } from '../../cluster/client/gate-client.ts'
import { GateRefusal } from '../../cluster/gate/stream.ts'
import { isPresent } from '../../cluster/node/member-view.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeJson, escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { fileKind } from '../../shared/sys/files.ts'
import { fileBytes, fileChunks, fileSha256 } from '../../shared/sys/large-files.ts'
import { sizeText } from '../../shared/text/size.ts'
import { ARTIFACT_ACTIONS } from '../common/options.ts'
import { actionOf } from '../common/subcommands.ts'
import { table } from '../common/table.ts'
import { askMembers } from '../node/members.ts'

export interface ArtifactFlags extends AskFlags {
  readonly json?: boolean
}

/** From this size on, adding a file shows its progress. */
const LARGE_BYTES = 64 * 2 ** 20

export async function artifactCommand(
  [action, file]: readonly string[],
  flags: ArtifactFlags,
  context: CommandContext,
): Promise<number> {
  if (actionOf('artifact', action, ARTIFACT_ACTIONS) === 'list') return list(flags, context)
  if (file === undefined || fileKind(file) !== 'file') {
    const message = file === undefined ? 'artifact add needs a file' : `${file} is not a file`
    throw new ClusterError('USAGE', message, { hint: 'cluster-os artifact add FILE' })
  }
  const sha256 = await addFile(file, flags, context)
  context.write(`${flags.json === true ? JSON.stringify({ sha256 }) : sha256}\n`)
  return 0
}

function progressOf(path: string, context: CommandContext): (line: string) => void {
  const isLarge = fileBytes(path) >= LARGE_BYTES
  return (line) => {
    if (isLarge) context.writeError(`${escapeLine(path)}: ${line}\n`)
  }
}

export function hashFile(path: string, context: CommandContext): Promise<string> {
  progressOf(path, context)(`reading ${sizeText(fileBytes(path))}`)
  return fileSha256(path, context.signal)
}

/** Returns its SHA-256. `known`: the result of `hashFile`, if the caller has it. */
export async function addFile(
  path: string,
  flags: AskFlags,
  context: CommandContext,
  known?: string,
): Promise<string> {
  const [bytes, say] = [fileBytes(path), progressOf(path, context)]
  const sha256 = known ?? (await hashFile(path, context))
  function* pieces(): Generator<Buffer> {
    let sent = 0
    const quarters = (): number => Math.floor((4 * sent) / bytes)
    for (const chunk of fileChunks(path)) {
      const before = quarters()
      sent += chunk.length
      yield Buffer.from(chunk)
      if (quarters() > before) say(`${25 * quarters()} % copied`)
    }
  }
  return addArtifact({ sha256, bytes, pieces: pieces() }, flags, context)
}

export async function addArtifact(
  { sha256, bytes, pieces }: { sha256: string; bytes: number; pieces: Iterable<Buffer> },
  flags: AskFlags,
  context: CommandContext,
): Promise<string> {
  const { peers, self } = await peersHere(flags, context)
  try {
    const { head, lane } = await peers.ask(self, { kind: 'artifact-add', sha256, bytes })
    if (head['isHere'] === true) return sha256
    // The answer ends when the file is checked and stored.
    await Promise.all([pipeline(pieces, lane, { signal: context.signal }), text(lane)])
    return sha256
  } catch (cause) {
    if (!(cause instanceof GateRefusal)) throw cause
    throw new ClusterError('AGENT', `the agent did not store the file: ${cause.message}`, {
      hint: 'see what the node has: cluster-os artifact list',
      cause,
    })
  } finally {
    peers.close()
  }
}

async function list(flags: ArtifactFlags, context: CommandContext): Promise<number> {
  const members = (await askMembers(flags, context)).filter(isPresent)
  const { peers, self } = await peersHere(flags, context)
  const index = await peers
    .ask(self, { kind: 'artifact-index' })
    .then(async ({ lane }) => JSON.parse(await text(lane.end())) as ReturnType<Artifacts['index']>)
    .finally(() => peers.close())
  const shown = index.map((entry) => {
    const brief = briefOfArtifact(entry.sha256)
    const holders = members.filter(({ details }) => details?.cluster?.artifacts?.includes(brief))
    return { ...entry, holders: holders.length }
  })
  const rows = shown.map(({ sha256, bytes, pending, isWanted, holders }) => [
    sha256,
    bytes === undefined ? '-' : sizeText(bytes),
    String(holders),
    pending === undefined ? (isWanted ? 'in use' : 'unused') : `fetching: ${pending}`,
  ])
  const head = ['SHA256', 'SIZE', 'NODES', 'HERE']
  const json = escapeJson(JSON.stringify(shown, null, 2))
  context.write(`${flags.json === true ? json : table([head, ...rows])}\n`)
  return 0
}
