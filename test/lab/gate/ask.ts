// Run as root on a lab node: sends requests to members' gates, as the agent's programs do, and
// prints the result.
//
//   node ask.mjs SELF hello NODE | send NODE FILE | fetch NODE SHA256 | hold NODE
//   node ask.mjs SELF token - ROLE | act NODE TOKEN: print this coordinator's token, or use it
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Blobs } from '../../../agent/src/cluster/blobs/store.ts'
import { fetchBlob, sendBlob } from '../../../agent/src/cluster/blobs/transfer.ts'
import { Peers } from '../../../agent/src/cluster/gate/client.ts'
import { GATE_ACCOUNT, GATE_FOLDER } from '../../../agent/src/cluster/gate/sshd-config.ts'
import { socketOf } from '../../../agent/src/cluster/node/settings.ts'
import type { Work } from '../../../agent/src/cluster/reconciler/assignment.ts'
import { askUnix } from '../../../agent/src/shared/net/unix.ts'
import { systemClock } from '../../../agent/src/shared/sys/clock.ts'

const MAX_BYTES = 2 ** 32
const [self = '', verb = '', id = '', what = ''] = process.argv.slice(2)
const clock = systemClock
const peers = new Peers({ clock, self, folder: GATE_FOLDER, account: GATE_ACCOUNT })
const blobs = new Blobs({
  folder: join(tmpdir(), 'ask-blobs'),
  clock,
  maxBytes: MAX_BYTES,
  maxBytesEach: MAX_BYTES,
  isNeeded: () => false,
})
const ours = { self, peers, blobs, clock }

async function act(): Promise<unknown> {
  const startMs = performance.now()
  const took = (): number => Math.round(performance.now() - startMs)
  switch (verb) {
    case 'send': {
      const bytes = readFileSync(what)
      const digest = createHash('sha256').update(bytes).digest('hex')
      const draft = await blobs.draft(self, digest, bytes.length)
      await draft.write(bytes)
      await draft.finish()
      const sentMs = took()
      await sendBlob(ours, id, digest)
      return { digest, ms: took() - sentMs }
    }
    case 'fetch':
      await fetchBlob(ours, id, what)
      return { ms: took() }
    case 'hold': {
      // One byte is promised, so that the question stays open until it is cut off.
      const { lane } = await peers.ask(id, { kind: 'put', sha256: 'a'.repeat(64), bytes: 1 })
      return lane.toArray()
    }
    case 'token': {
      const question = JSON.stringify({ ask: 'work', role: what })
      for await (const line of askUnix(socketOf(), question)) {
        return (JSON.parse(line) as Work).token
      }
      return undefined
    }
    case 'act': {
      const token = JSON.parse(readFileSync(what, 'utf8')) as unknown
      const ask = { kind: 'act', token, play: 0, basis: '0'.repeat(64) }
      return (await peers.ask(id, ask)).head
    }
    default:
      return (await peers.ask(id, { kind: 'hello' })).head
  }
}

const said = await act().catch((error: Error & { reason?: string }) => ({
  error: error.reason ?? error.message,
}))
console.log(JSON.stringify(said))
peers.close()
