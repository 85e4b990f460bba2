// The gate's handlers for round reports. The coordinator and two other members store each report,
// and any member may read it. Its last line is the coordinator's signature.

import { type Clock, withLimit } from '../../../shared/sys/clock.ts'
import { openToRead } from '../../../shared/sys/large-files.ts'
import type { Call, Calls } from '../../gate/handlers.ts'
import { GateRefusal } from '../../gate/stream.ts'
import { publicKeyOf } from '../../identity/keys.ts'
import { suite } from '../../protocol/crypto/suite.ts'
import { keyOf, type NodeId } from '../../protocol/encoding/node-id.ts'
import { isRunName, isRunOf } from './run-id.ts'
import type { ReportFiles } from './store.ts'

const DOMAIN = 'cluster-os/1 report\0'

/** Returns the report's last line: a signature over all the text before it. */
export function signReport(text: string, seed: Uint8Array): string {
  const signature = suite.sign(seed, signedOf(text))
  const key = Buffer.from(publicKeyOf(seed)).toString('base64')
  return JSON.stringify({
    kind: 'signature',
    key,
    signature: Buffer.from(signature).toString('base64'),
  })
}

/** Verifies the coordinator's signature. False for an unfinished report. */
export function isSignedReport(text: string, coordinator: NodeId): boolean {
  const start = text.lastIndexOf('\n', text.length - 2) + 1
  try {
    const { signature } = JSON.parse(text.slice(start)) as { signature?: string }
    const bytes = new Uint8Array(Buffer.from(signature ?? '', 'base64'))
    return (
      bytes.length === 64 && suite.verify(keyOf(coordinator), signedOf(text.slice(0, start)), bytes)
    )
  } catch {
    return false
  }
}

function signedOf(text: string): Uint8Array {
  return Buffer.concat([Buffer.from(DOMAIN), suite.digest(new Uint8Array(Buffer.from(text)))])
}

/** The idle timeout. It is long, because a coordinator may wait for a long task. */
const IDLE_TIMEOUT_MS = 24 * 3_600_000
const PIECE_BYTES = 64 * 1024

export interface ReportsPort {
  readonly files: ReportFiles
  readonly clock: Clock
}

export function answerReports(calls: Calls, port: ReportsPort): void {
  calls.add('report', { for: 'members', answer: (call) => storeReport(call, port) })
  calls.add('reports', { for: 'members', answer: (call) => listReports(call, port) })
  calls.add('reported', { for: 'members', answer: (call) => showReport(call, port) })
}

/** The request is `{ run }`, followed by the report's lines. */
async function storeReport(
  { from, ask, lane }: Call,
  { files, clock }: ReportsPort,
): Promise<void> {
  const run = runIn(ask['run'])
  if (!isRunOf(from, run)) {
    throw new GateRefusal({ refused: 'rights', message: 'that is a run of another member' })
  }
  const draft = await files.draft(from, run)
  try {
    lane.begin({ from: draft.from })
    const pieces = lane.iterator({ destroyOnReturn: false }) as AsyncIterator<Buffer>
    for (;;) {
      const { done, value } = await withLimit(clock, pieces.next(), IDLE_TIMEOUT_MS, isStill)
      if (done === true) return await draft.finish()
      await draft.add(value)
    }
  } finally {
    await draft.close()
  }
}

const isStill = (): Error => new GateRefusal({ refused: 'slow' })

/** Names and sizes, a line each. */
function listReports({ lane }: Call, { files }: ReportsPort): Promise<void> {
  lane.begin({})
  lane.write(files.list)
  return Promise.resolve()
}

/** The request is `{ run, from }`; the answer is the report from that byte offset. */
async function showReport({ ask, lane }: Call, { files }: ReportsPort): Promise<void> {
  const kept = files.find(runIn(ask['run']))
  if (kept === undefined) throw new GateRefusal({ refused: 'missing' })
  const { path, bytes } = kept
  const from = Number.isSafeInteger(ask['from']) ? Math.max(0, Number(ask['from'])) : 0
  const file = await openToRead(path)
  try {
    lane.begin({ bytes })
    for (let position = from; position < bytes;) {
      const { buffer, bytesRead } = await file.read(Buffer.alloc(PIECE_BYTES), { position })
      if (bytesRead === 0) return
      position += bytesRead
      if (!lane.write(buffer.subarray(0, bytesRead))) await lane.drained()
    }
  } finally {
    await file.close()
  }
}

function runIn(value: unknown): string {
  if (typeof value === 'string' && isRunName(value)) return value
  throw new GateRefusal({ refused: 'unknown', message: 'that is not a run id' })
}
