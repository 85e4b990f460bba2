// Goal: `usb` makes a stick that other systems can read, and refuses bad input with nothing changed.
// Method: a small stand-in for a release, and mtools. test/lab/vm boots a real stick.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { checkDevice, confirmErase, type Device } from '../../../agent/src/cli/image/device.ts'
import { choosePacked } from '../../../agent/src/cli/image/packed.ts'
import { parseSeed, readSeed } from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { ensurePrograms } from '../../../tooling/programs.ts'
import { suite } from '../../harness.ts'
import { surround } from '../call.ts'
import { at, done, failed, withHome } from '../operator.ts'
import { SMALL_RELEASE, STICK_TOOLS } from './small-release.ts'

const test = suite('cli/image/usb')
withHome(test)

const USB = 'usb HOME/release/n.img.zst --seed HOME/first.yml -o HOME/stick'
const sh = (script: string): string =>
  execFileSync('sh', ['-c', script], { cwd: at(), encoding: 'utf8' })

test.before(() => ensurePrograms(STICK_TOOLS))
test.before.each(() => void sh(SMALL_RELEASE))

test('the stick has the image, the seed and the other files on a FAT partition', async () => {
  writeFileSync(at('env.squashfs'), 'large')
  writeFileSync(at('cloud'), '#cloud-config\n')
  await done(
    `${USB} --artifact HOME/env.squashfs --erase-disk 007 --erase-disk B --user-data HOME/cloud`,
  )
  assert.equal(statSync(at('stick')).mode & 0o777, 0o600)
  assert.match(sh('sfdisk --verify stick'), /No errors detected/)
  assert.match(sh('sfdisk --dump stick'), /stick1 : start= +6144, .*type=EBD0A0A2-.*\n.*stick15 /)
  const mbr = sh('fdisk --type dos --list --output Boot,Start,Id stick')
  assert.match(mbr, /^ +1 +ee\n\* +0 +0$/m)
  const read = (name: string): string => sh(`mtype -i stick@@3M ::${name}`)
  assert.equal(read('node.img.zst'), 'image\n')
  assert.equal(read('artifacts/env.squashfs'), 'large')
  assert.equal(read('user-data'), '#cloud-config\n')
  assert.match(read('erase-disks.txt'), /\r\n007\r\nB\r\n$/)
  assert.deepEqual(parseSeed(read('seed.yml'), 'seed.yml'), readSeed(at('first.yml')))
  assert.match(sh('dd if=stick of=fat bs=1M skip=3 conv=sparse 2>&-; fsck.vfat -n fat'), /files/)
})

const packedFile = (name: string, platform = 'linux-64'): string => {
  const about = `{"name": "${name}", "version": "0123456789", "platform": "${platform}"}`
  return `hsqs${`cluster-os environment 1\n${about}`.padEnd(4096)}`
}

function withPackedFiles(): void {
  const parts = [
    { service: 'jupyterhub', title: 'the hub', files: ['role.jupyter.env'] },
    { service: 'kubernetes', title: 'k3s', distribution: 'k3s', files: [] },
    { service: 'kubernetes', title: 'upstream', distribution: 'upstream', files: ['up.env'] },
    { service: 'tools', title: 'conda', files: [] },
    { service: 'nvidia', title: 'the driver', files: [] },
  ]
  writeFileSync(at('release/n.packed.json'), JSON.stringify({ format: 1, parts }))
  sh('cd release; echo hub >role.jupyter.env; echo up >up.env; sha256sum n* *.env >SHA256SUMS')
}

test('only a cluster that was created with science gets it from a stick', () => {
  const marker = 'environment-science'
  const parts = [{ service: 'environments', title: 'science', marker, files: ['science.env'] }]
  const chosen = (services: readonly string[] = []) =>
    choosePacked('/n.img.zst', { format: 1, parts }, services).files
  assert.deepEqual(chosen(readSeed(at('first.yml')).services), ['/science.env'])
  assert.deepEqual(chosen(['environments', 'defaults-3']), [])
})

test("the stick has the services' and the site's packed files, and usb says what is missing", async () => {
  withPackedFiles()
  writeFileSync(at('mine'), packedFile('science'))
  writeFileSync(at('digits'), packedFile('DATA-digits', 'any'))
  const said = await done(`${USB} --env HOME/mine --data HOME/digits`)
  assert.deepEqual(said.match(/.*internet.*/g), [
    "tools will need internet: the image's folder lacks conda",
  ])
  assert.equal(
    sh('mdir -b -i stick@@3M ::packed'),
    '::/packed/role.jupyter.env\n::/packed/up.env\n::/packed/science.env\n::/packed/DATA-digits.env\n',
  )
  writeFileSync(at('release/role.jupyter.env'), 'other')
  assert.match((await failed(`${USB} --force`)).message, /role\.jupyter\.env is damaged/)
})

test('--env takes one packed version of each environment, and an image that installs it', async () => {
  writeFileSync(at('mine'), packedFile('science'))
  assert.match((await failed(`${USB} --env HOME/mine`)).message, /no n\.packed\.json beside/)
  withPackedFiles()
  assert.match((await failed(`${USB} --env HOME/mine --env HOME/mine`)).message, /second version/)
  const refusals: [string, RegExp][] = [
    ['dependencies: [python]', /is not a packed environment/],
    [packedFile('science').slice(0, 999), /is truncated/],
    [packedFile('science', 'linux-aarch64'), /is for linux-aarch64/],
    [packedFile('role.jupyter'), /is a service's own/],
  ]
  for (const [text, message] of refusals) {
    writeFileSync(at('mine'), text)
    assert.match((await failed(`${USB} --env HOME/mine`)).message, message)
  }
})

test('a damaged or incomplete release is refused', async () => {
  writeFileSync(at('release/n.img.zst'), 'imago\n')
  assert.match((await failed(USB)).message, /n\.img\.zst is damaged/)
  rmSync(at('release/SHA256SUMS'))
  assert.match((await failed(USB)).message, /is not listed in .*SHA256SUMS/)
  rmSync(at('release/n-installer.img'))
  assert.match((await failed(USB)).message, /there is no file .*n-installer\.img/)
})

test('bad arguments are refused, and an existing file is kept', async () => {
  writeFileSync(at('stick'), 'mine')
  const refusals: [string, RegExp][] = [
    [USB, /already exists/],
    ['usb', /needs an image, --seed and -o/],
    [USB.replace('n.img.zst', 'SHA256SUMS'), /is not a node image/],
    [USB.replace('first.yml', 'pw'), /a seed must be a mapping/],
    [USB.replace('HOME/stick', 'HOME/release'), /neither a device nor/],
    [`${USB} --artifact HOME/pw --artifact HOME/pw`, /cannot be named pw/],
    [`${USB} --erase-disk a\nb`, /is not a serial number/],
  ]
  for (const [words, message] of refusals) assert.match((await failed(words)).message, message)
  assert.equal(readFileSync(at('stick'), 'utf8'), 'mine')
})

test('an artifact or a packed file that FAT cannot hold is refused', async () => {
  writeFileSync(at('huge'), '')
  truncateSync(at('huge'), 2 ** 32)
  await assert.rejects(done(`${USB} --artifact HOME/huge`), /FAT cannot hold/)
  rmSync(at('huge'))
  withPackedFiles()
  truncateSync(at('release/role.jupyter.env'), 2 ** 32)
  await assert.rejects(done(USB), /role.jupyter.env has 4 GiB or more, which FAT cannot hold/)
  withPackedFiles()
})

const STICK: Device = {
  path: '/dev/sdb',
  type: 'disk',
  size: 2 ** 33,
  rm: true,
  ro: false,
  tran: 'usb',
  model: 'Flash',
  mountpoint: null,
  'log-sec': 512,
}

test('a device must be a whole, removable, unmounted disk with room', () => {
  checkDevice(STICK, 2 ** 30)
  const refusals: [Partial<Device>, RegExp][] = [
    [{ rm: false, tran: 'nvme' }, /not a removable device/],
    [{ type: 'part' }, /is a partition/],
    [{ children: [{ ...STICK, mountpoint: '/media/photos' }] }, /mounted at \/media\/photos/],
    [{ ro: true }, /read-only/],
    [{ size: 2 ** 29 }, /has only 512\.0 MiB/],
  ]
  for (const [other, message] of refusals) {
    assert.throws(() => checkDevice({ ...STICK, ...other }, 2 ** 30), message)
  }
})

const typing = (answer: string) => surround({ ask: () => Promise.resolve(answer) }).context

test("erasing is confirmed by the device's path and by nothing else", async () => {
  await confirmErase(STICK, typing('/dev/sdb'))
  for (const context of [typing('y'), typing(''), surround().context]) {
    await assert.rejects(confirmErase(STICK, context), /\(Flash, 8\.0 GiB\) was not confirmed/)
  }
})

test.run()
