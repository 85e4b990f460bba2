// Goal: the watcher reports each drift, and queries systemd only when the answer may have changed.
// Method: the package's program, polling once a second in a test folder, with a fake agent and
// systemctl.
import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { EventEmitter, once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Answer, serveUnix, type UnixServer } from '../../../../agent/src/shared/net/unix.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/reconciler/scheduler/watch-script')

const WATCH = readFileSync(join(import.meta.dirname, '../../../../agent/package/watch'), 'utf8')
/** Perl may say of one second's sleep that it took none, which would end the loop. */
const HURRIED = WATCH.replace('sleep($untold ? $sooner : $every)', '1 + sleep 1')
const WATCHED = 'var/lib/cluster-os/roles/mesh/watch-1'
const SYSTEMCTL = '#!/bin/sh\ncd "$(dirname "$0")"; echo >> asked; echo Id=a.service; cat state\n'

let root: string
let agent: UnixServer
let watch: ChildProcess
const requests = new EventEmitter()

const put = (name: string, text: string): void =>
  writeFileSync(join(root, name), text, { mode: 0o700 })
const env = () => ({ PATH: `${root}:${process.env['PATH']}` })
const keep = () => execFileSync(join(root, 'watch'), ['keep', join(root, WATCHED)], { env: env() })
const script = (text: string) => put(`${WATCHED}/script`, `#!/bin/sh\ncd ${root}; ${text}\n`)
const timesAsked = (): number => readFileSync(join(root, 'asked'), 'utf8').length

/** The watcher blocks until `meanwhile` has run and it has its answer. */
async function nextDrift(word: 'told' | 'busy', meanwhile?: () => void): Promise<void> {
  const [answer] = (await once(requests, 'drifted')) as [Answer]
  meanwhile?.()
  answer.write(word)
  answer.end()
}

test.before.each(async () => {
  root = mkdtempSync(join(tmpdir(), 'cluster-os-watch-'))
  for (const folder of [WATCHED, 'run/systemd/units', 'run/cluster-os']) {
    mkdirSync(join(root, folder), { recursive: true })
  }
  put('watch', HURRIED.replaceAll(/'\/(?=run|var|\{)/g, `'${root}/`))
  put('systemctl', SYSTEMCTL)
  put('state', 'ActiveState=active\n')
  put('file', '')
  put(`${WATCHED}/files`, `${root}/file\n`)
  put(`${WATCHED}/units`, 'a.service\n')
  keep()
  rmSync(join(root, 'file'))
  agent = await serveUnix(join(root, 'run/cluster-os/agent.sock'), (_, answer) => {
    requests.emit('drifted', answer)
  })
  watch = spawn(join(root, 'watch'), { env: env(), stdio: 'inherit' })
})

test.after.each(async () => {
  watch.kill()
  await once(watch, 'exit')
  await agent.close()
  rmSync(root, { recursive: true })
})

test('the same drift is told again once a run has put it back', async () => {
  await nextDrift('told', () => {
    put('file', '')
    keep()
    rmSync(join(root, 'file'))
  })
  await nextDrift('told')
})

test('systemd is not asked while no unit moves, and one that stops then is told', async () => {
  let before: number
  do {
    before = timesAsked()
    await nextDrift('busy')
  } while (timesAsked() > before)
  await nextDrift('told', () => {
    put('state', 'ActiveState=inactive\n')
    put('run/systemd/units/invocation:a.service', '')
  })
  await nextDrift('told')
})

test('a systemd that does not answer is no drift, and hides none in the files', async () => {
  await nextDrift('told', () => {
    put('file', '')
    keep()
    // It ends as after a timeout, and the file drifts at the third look.
    const third = 'test $(wc -l < asked) = 3 && rm file'
    put('systemctl', `#!/bin/sh\ncd "$(dirname "$0")"; echo >> asked; ${third}; exit 124\n`)
    put('asked', '')
    put('run/systemd/units/invocation:a.service', '')
  })
  await nextDrift('told', () => assert.equal(timesAsked(), 4))
})

test('a script that was late, after the play or since, is no drift', async () => {
  for (const [afterPlay, since] of [
    ['exit 124', 'echo port'],
    ['echo port', 'exit 124'],
  ] as const) {
    await nextDrift('told', () => {
      put('file', '')
      script(afterPlay)
      keep()
      put('looks', '')
      // The file drifts after the second look.
      script(`echo >> looks; test $(wc -l < looks) = 2 && rm file; ${since}`)
    })
    await nextDrift('busy', () => assert.equal(readFileSync(join(root, 'looks'), 'utf8').length, 3))
  }
})

test.run()
