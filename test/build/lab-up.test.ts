// The parts of `make up` that need no nodes.
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseDesired } from '../../agent/src/cluster/config/document.ts'
import { storedDocuments } from '../../agent/src/cluster/config/history.ts'
import { openValue } from '../../agent/src/cluster/config/sealed.ts'
import { readSigned } from '../../agent/src/cluster/config/signed-file.ts'
import { parseSeed } from '../../agent/src/cluster/identity/files/seed-file.ts'
import { nodeIdOf } from '../../agent/src/cluster/protocol/encoding/node-id.ts'
import { Operator } from '../../lab/agents.ts'
import { signFounding } from '../../lab/founding.ts'
import { runLogged } from '../../lab/screenful.ts'
import { makeLab, RUN_UP } from '../../lab/site.ts'
import { suite } from '../harness.ts'

const test = suite('build/lab-up', { timeoutMs: 120_000 })

const folder = mkdtempSync(join(tmpdir(), 'lab-up-'))
const log = join(folder, 'up.log')
test.after(() => rmSync(folder, { recursive: true }))

test('each lab of the same keys starts with a signed version 1 that has its user and services', async () => {
  const lab = makeLab(RUN_UP, 0, folder)
  const operator = new Operator(lab, 'operator', 'users,slurm')
  const seed = operator.seed('first')
  const { clusterId, discoverySecret } = parseSeed(seed, 'seed')
  for (const services of [['users', 'slurm'], ['users']]) {
    const { file, state } = await signFounding(lab, operator, seed, services, {
      password: 'secret',
      others: ['other'],
    })
    writeFileSync(join(folder, 'desired'), state)
    const [stored] = storedDocuments(folder, nodeIdOf(clusterId))
    const { signed, document } = readSigned(file, 'file')
    assert.deepEqual(
      [stored?.version, stored?.digest, stored?.text],
      [1, signed?.body.document, document],
    )
    const { users: [user, other] = [], roles } = parseDesired(document, 'file')
    assert.equal(user?.name, 'demo')
    assert.deepEqual([other?.name, other?.password], ['other', undefined])
    assert.match(openValue(user.password ?? '', discoverySecret) ?? '', /^\$6\$/)
    assert.equal(roles.get('slurm')?.isOff === true, !services.includes('slurm'))
  }
})

const NOISY = `for (let n = 0; n < 200; n++) console.error(n); console.log('node1# test\\n\\nrow')`

test('a success shows the last command, and the log has everything', async () => {
  assert.deepEqual(await runLogged(['-e', NOISY], log), {
    exitCode: 0,
    lines: ['node1# test', 'row'],
  })
  assert.equal(readFileSync(log, 'utf8').trimEnd().split('\n').length, 203)
})

test('a failure shows the last 20 lines, and keeps its exit code', async () => {
  const { exitCode, lines } = await runLogged(['-e', `${NOISY}; process.exitCode = 3`], log)
  assert.deepEqual([exitCode, lines.length, lines.at(-1)], [3, 20, 'row'])
})

test.run()
