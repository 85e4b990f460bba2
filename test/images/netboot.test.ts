// What `netboot accept` seals, the installer's own script opens; and whom it accepts.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { packedFor } from '../../agent/src/cli/image/sources.ts'
import {
  chosen,
  hintsFor,
  type Machine,
  ofThisKind,
} from '../../tasks/netboot/commands/machines.ts'
import { fingerprintOf, seal } from '../../tasks/netboot/commands/seal.ts'
import type { Server } from '../../tasks/netboot/commands/server.ts'
import { start } from '../../tasks/netboot/commands/start.ts'
import { suite } from '../harness.ts'

const test = suite('images/netboot')

const folder = mkdtempSync(join(tmpdir(), 'netboot-'))
test.after(() => rmSync(folder, { recursive: true }))

const script = readFileSync(resolve(import.meta.dirname, '../../images/installer/network'), 'utf8')
const bash = (lines: string): string =>
  execFileSync(
    'bash',
    ['-c', `from=${folder}\n${script.replaceAll('/run/', `${folder}/`)}\n${lines}`],
    {
      encoding: 'utf8',
      stdio: 'pipe',
    },
  )
const newKey = (): string =>
  bash(
    'openssl genpkey -algorithm X25519 -out $key; openssl pkey -in $key -pubout -outform DER | base64',
  )

test('only the machine with the key opens a sealed seed', () => {
  const seed = 'secret: "a\\b"\nmore: ü\n'
  const sealed = seal(seed, ['S 1', 'S2'], newKey())
  writeFileSync(join(folder, 'answer'), sealed)
  assert.equal(bash('unseal; cat $from/erase-disks.txt $from/seed.yml'), `S 1\nS2\n${seed}`)
  newKey()
  assert.doesNotMatch(bash('rm $from/seed.yml; unseal; cat $from/seed.yml; :'), /secret/)
})

const machine = (disks: string | string[], state = 'waiting'): Machine => {
  const key = newKey()
  return {
    key,
    fingerprint: fingerprintOf(key),
    state,
    address: '',
    mac: '',
    model: '',
    server: '',
    disks: [disks].flat(),
  }
}

test('a PC from the ready stick needs no disk, and joins only a cluster of its kind', () => {
  const all = [machine('system: live'), machine('system: installed')]
  assert.deepEqual(chosen(all, [], [], false), all)
  let said = ''
  assert.deepEqual(
    ofThisKind(all, [], false, (text) => (said += text)),
    [all[1]],
  )
  assert.match(said, /^not accepted: \S+ is live, and this cluster takes only installed PCs\n$/)
  assert.throws(() => ofThisKind(all, ['named'], true, assert.fail), /takes only live PCs/)
})

test('a machine without a blank disk is accepted only with its serial number, or by force', () => {
  const blank = machine('/dev/sda: blank (1 MiB, x, serial A)')
  const used = machine('/dev/sda: has data (1 MiB, x: blank , serial wd-1)')
  const all = [blank, used, machine('/dev/sda: blank (1 MiB, x, serial B)', 'accepted')]
  assert.deepEqual(chosen(all, [], [], false), [blank])
  assert.deepEqual(chosen(all, [], ['WD-1'], false), [blank, used])
  assert.throws(() => chosen(all, [used.fingerprint], ['1'], false), /has no blank disk/)
  assert.deepEqual(chosen(all, [used.fingerprint.toUpperCase()], [], true), [used])
  assert.throws(() => chosen(all, [blank.fingerprint.slice(0, 9)], [], false), /no machine waits/)
})

test('a machine with several blank disks needs a serial number, and a mistyped one is refused', () => {
  const disks = ['A', 'B', 'unknown'].map((serial) => `/dev/sd: blank (1 MiB, x, serial ${serial})`)
  const all = [machine(disks)]
  const words = all.map(({ fingerprint }) => fingerprint)
  assert.deepEqual(chosen(all, [], [], false), [])
  assert.throws(() => chosen(all, words, [], false), /has several blank disks/)
  assert.deepEqual(chosen(all, words, ['b'], false), all)
  assert.throws(() => chosen(all, words, ['A', 'B'], false), /has several disks to erase/)
  const again = [machine(['/dev/sda: installed (1 MiB, x, serial C)', ...disks.slice(0, 1)])]
  assert.deepEqual([chosen(again, [], [], false), chosen(again, [], ['C'], false)], [[], again])
  for (const serial of ['C', 'unknown']) {
    assert.throws(() => chosen(all, words, [serial], true), /none of these machines has a disk/)
  }
})

/** What `start` does on a node where a machine is accepted during the copy, and its error. */
async function stepsOfStart(force: boolean): Promise<string[]> {
  const called: string[] = []
  const read = (line: string): Promise<string> => {
    const verb = /run'? '?(\w+)/.exec(line)?.[1] ?? line
    const isCopied = called.includes('upload')
    called.push(verb)
    if (verb === 'busy') return Promise.resolve(isCopied ? '["3fa9"]' : '[]')
    return Promise.resolve(isCopied ? '[]' : '["node.img.zst"]')
  }
  const server = {
    node: { name: 'node1', addresses: ['10.0.0.1:4665'] },
    shell: { read, upload: () => called.push('upload') },
    folder: { cluster: () => ({}) },
    flags: { force },
    context: { write: () => undefined, signal: new AbortController().signal },
  }
  await start(join(folder, 'n.img.zst'), server as unknown as Server).catch((error: Error) =>
    called.push(error.message),
  )
  return called
}

test('a machine that is accepted while the image is copied is not cut off', async () => {
  bash('cd $from; echo a >n.img.zst; echo b >n-netboot.tar; sha256sum n[.-]* >SHA256SUMS')
  const unforced = await stepsOfStart(false)
  assert.equal(unforced.at(-1), 'these machines are being installed: 3fa9')
  assert.ok(!unforced.includes('start'))
  assert.equal((await stepsOfStart(true)).at(-1), 'start')
})

test('a seed names the address at which its machine has reached the node', () => {
  const addresses = ['10.0.0.1:4700', '10.1.0.1:4700']
  assert.deepEqual(hintsFor('10.9.0.1', addresses), ['10.9.0.1:4700', '10.0.0.1:4700'])
  assert.deepEqual(hintsFor('10.9.0.1', ['[fd00::1]:4665']), ['10.9.0.1:4665', '[fd00::1]:4665'])
  for (const served of ['10.0.0.1', undefined]) {
    assert.deepEqual(hintsFor(served, addresses), ['10.0.0.1:4700'])
  }
})

test("the packed files are chosen without the stick's limits or words", async () => {
  const parts = [
    { service: 'jupyterhub', title: 'the hub', files: ['large.env'] },
    { service: 'nvidia', title: 'the driver', files: [] },
  ]
  writeFileSync(join(folder, 'p.packed.json'), JSON.stringify({ format: 1, parts }))
  writeFileSync(join(folder, 'large.env'), '')
  truncateSync(join(folder, 'large.env'), 2 ** 32)
  const { packed, notes } = await packedFor(join(folder, 'p.img.zst'), ['jupyterhub', 'nvidia'])
  assert.deepEqual([...packed.keys()], ['large.env'])
  assert.deepEqual(notes, ["nvidia will need internet: the image's folder lacks the driver"])
})

test.run()
