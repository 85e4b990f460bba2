// Goal: the in-process local host gives the same answers as a shell. Method: query both about the
// same paths, of every file type and from this system.
import assert from 'node:assert/strict'
import {
  chmodSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { localTransport } from '../../../agent/src/engine/connection/local.ts'
import { localGroup, NearHost } from '../../../agent/src/engine/host/local-host.ts'
import { RealHost } from '../../../agent/src/engine/host/remote-host.ts'
import { Session } from '../../../agent/src/engine/host/session.ts'
import { suite } from '../../harness.ts'

const test = suite('engine/host/local-host')

const folder = mkdtempSync(join(tmpdir(), 'cluster-os-near-'))
const session = new Session(localTransport('h'), undefined)
const near = new NearHost(session, 'h')
const real = new RealHost(session, 'h')

const at = (name: string): string => join(folder, name)

test.before(() => {
  writeFileSync(at('file'), 'content\n')
  chmodSync(at('file'), 0o4751)
  utimesSync(at('file'), 12.9, 1_700_000_000.999)
  linkSync(at('file'), at('same'))
  mkdirSync(at('folder'))
  symlinkSync('file', at('link'))
  symlinkSync('nowhere', at('broken'))
  symlinkSync('folder', at('way'))
})

test.after(() => {
  session.close()
  rmSync(folder, { recursive: true })
})

test('it knows who it is as a shell does', async () => {
  assert.deepEqual(await near.identity(), await real.identity())
})

test('it knows groups as a shell does, by name and by number', async () => {
  for (const name of ['root', 'adm', '0', 'roo', 'root:x', 'no-such-group']) {
    assert.deepEqual(await near.group(name), await real.group(name), name)
  }
})

test('a group is read from its file only where no other source has a say', () => {
  const groups = 'staff:x:50:ann,bob\n7:x:8:\n'
  const staff = { name: 'staff', gid: 50, members: ['ann', 'bob'] }
  assert.deepEqual(localGroup('staff', 'group:  files systemd\n', groups), staff)
  for (const order of ['group: sss files', 'group: files [SUCCESS=merge] sss', '#group: files']) {
    assert.equal(localGroup('staff', order, groups), undefined, order)
  }
  for (const name of ['7', 'other'])
    assert.equal(localGroup(name, 'group: files', groups), undefined)
})

const OWN = ['file', 'same', 'folder', 'link', 'broken', 'way', 'way/', 'nothing', 'file/below', '']
const SYSTEM = ['/', '/etc/passwd', '/dev/null', '/tmp', '/etc/shadow']

/** Reading a link or a folder updates its access time. */
const seen = async (host: RealHost, path: string, follow: boolean) => {
  const state = await host.stat(path, { follow })
  return state?.type === 'file' ? state : state && { ...state, accessTime: 0 }
}

const told = (host: RealHost, path: string) =>
  Promise.all([host.read(path), host.checksum(path, 'sha1')]).catch(({ message }) => message)

for (const path of [...OWN.map((name) => join(folder, name)), ...SYSTEM]) {
  const shown = path.replace(folder, 'FOLDER')
  test(`${shown} is the same to both`, async () => {
    for (const follow of [false, true]) {
      assert.deepEqual(await seen(near, path, follow), await seen(real, path, follow))
    }
    assert.deepEqual(await told(near, path), await told(real, path))
  })
}

test.run()
