// A second disk and new kernels, on one virtual machine that has the only copy of /shared.
import assert from 'node:assert/strict'
import { mkdirSync } from 'node:fs'
import { $ } from '../../../tooling/command.ts'
import { ensureKeyring } from '../../../tooling/keyring.ts'
import { mirrorFor } from '../../../tooling/mirror.ts'
import { labSuite } from '../../harness.ts'
import { device, VM_LIMIT_MS } from './machine.ts'
import { Solo } from './solo.ts'
import { Workshop } from './workshop.ts'

const test = labSuite('lab/vm/upkeep', { timeoutMs: VM_LIMIT_MS })

const BRICKS = '/srv/cluster-os-shared'
const FILES = 'cd /shared/public && sha256sum * && stat -c "%n %a %U %h %Y %N" *'

let shop: Workshop
let solo: Solo
let name: string
let files: string
let kernel: string

const second = () => device.sata(shop.at('second'), 'SECOND-1')
const addDisk = (...more: string[]) => solo.operate('disk', 'add', name, ...more)

test.before(async () => {
  shop = await Workshop.open('shared,system')
  solo = await Solo.install(shop, 'bios')
  await shop.dataDisk('second')
  await solo.boot(second())
  await solo.untilReady()
  name = await solo.read('hostname')
  await solo.read(`cd /shared/public; head -c 9M /dev/urandom >large; echo text >'a b'
    ln large link; ln -s large symlink; chown nobody large; chmod 640 large`)
  files = await solo.read(FILES)
})
test.after(() => shop.close())

test('disk: the system disk is never formatted, and one with data only by its serial number', async () => {
  const listed = await solo.operated('disk', 'list')
  assert.match(listed, /\/dev\/nvme0n1 +32\.0 GiB +system +\/ +NVME-1/)
  assert.match(listed, /\/dev\/sda +6\.0 GiB +has data +SECOND-1/)
  const refusals: [string[], RegExp][] = [
    [['/dev/nvme0n1', '--for', 'shared', '--erase', 'NVME-1'], /it is the system disk/],
    [['/dev/sda', '--for', 'shared'], /has data; to erase it, add --erase/],
    [['/dev/sda', '--for', 'shared', '--erase', 'SECOND-1'], /accept the outage with --force/],
  ]
  for (const [words, message] of refusals) assert.match((await addDisk(...words)).stderr, message)
  assert.match(await solo.read('debugfs -R ls /dev/sda'), /thesis/)
})

test('disk: the brick moves to it, with all files', async () => {
  const added = await addDisk('sda', '--for', 'shared', '--erase', 'SECOND-1', '--force')
  assert.equal(added.exitCode, 0, added.stdout + added.stderr)
  await solo.read(/rm -r \/srv\/\S+/.exec(added.stdout)?.[0] ?? 'false')
  await solo.until('echo later >/shared/later && sync /shared/later')
  assert.equal(await solo.read(FILES), files)
  assert.equal(await solo.read(`findmnt -no SOURCE -T ${BRICKS}/brick-1/later`), '/dev/sda')
  assert.match(await solo.operated('disk', 'list', name), /sda .* shared +\/srv\/cluster-os-shared/)
})

test('disk: without it the node boots and says so, and with it all files are back', async () => {
  await solo.powerOff()
  await solo.boot()
  await solo.until("cluster-os status | grep -q 'is stopped until this node has its disk'")
  await solo.until("cluster-os status | grep -q 'the shared disk of .* is missing'")
  assert.match((await solo.sh(`mkdir ${BRICKS}/brick-1`)).stderr, /not permitted/)
  assert.equal(
    await solo.read(`ls -A ${BRICKS}; ! timeout 20 sh -c 'echo lost >/shared/public/x'`),
    '',
  )
  await solo.powerOff()
  await solo.boot(second())
  await solo.untilReady()
  assert.equal(await solo.read(FILES), files)
  assert.equal(await solo.read('cat /shared/later'), 'later')
})

/** As the manual makes a bundle, but with the newer kernel of Debian's backports. */
async function kernelBundle(): Promise<string> {
  const [mirror, folder] = [mirrorFor('debian'), shop.at('apt')]
  const source = `deb [signed-by=${await ensureKeyring('debian', mirror)}] ${mirror}`
  for (const each of ['lists', 'debs']) mkdirSync(`${folder}/${each}/partial`, { recursive: true })
  const options = Object.entries({
    'Etc::sourcelist': shop.put(
      'sources.list',
      `${source} trixie main\n${source} trixie-backports main\n`,
    ),
    'Etc::sourceparts': '/dev/null',
    'State::lists': `${folder}/lists`,
    'State::status': shop.put('status', `${await solo.read('cat /var/lib/dpkg/status')}\n`),
    Cache: folder,
    'Cache::archives': `${folder}/debs`,
  }).map(([key, value]) => `-oDir::${key}=${value}`)
  await $`apt-get ${options} update`
  await $`apt-get ${options} -y --download-only --no-install-recommends -t trixie-backports install linux-image-amd64`
  await $`cd ${folder} && tar -cf kernel.tar debs/*.deb`
  return `${folder}/kernel.tar`
}

test('kernel: upgrade --system installs a real package, and the node boots it', async () => {
  const before = await solo.read('uname -r')
  const shown = await solo.operated('upgrade', '--system', await kernelBundle(), '--force')
  assert.match(shown, /every node is up to date/)
  kernel = await solo.read('uname -r')
  assert.notEqual(kernel, before)
  assert.match(await solo.read(`dpkg -s linux-image-${kernel}`), /^Status: install ok installed/m)
  assert.equal(await solo.read(FILES), files)
})

test('kernel: after one that panics the node is back on the old one, and status says so', async () => {
  // Without an initramfs it finds no root file system.
  const postinst = '#!/bin/sh\ncp /boot/vmlinuz-$(uname -r) /boot/vmlinuz-99.0-amd64\nupdate-grub\n'
  const control = 'Package: linux-image-amd64\nVersion: 99\nArchitecture: amd64\n'
  mkdirSync(shop.at('bad/DEBIAN'), { recursive: true })
  shop.put('bad/DEBIAN/control', `${control}Maintainer: lab\nDescription: it panics\n`)
  await $`chmod 755 ${shop.put('bad/DEBIAN/postinst', postinst)}`
  await $`cd ${shop.folder} && dpkg-deb -b bad bad.deb && tar -cf bad.tar bad.deb`
  const { exitCode, stdout } = await solo.operate(
    'upgrade',
    '--system',
    shop.at('bad.tar'),
    '--force',
  )
  assert.equal(exitCode, 2, stdout)
  await solo.machine.expect(/Kernel panic/)
  assert.equal(await solo.read('uname -r'), kernel)
  assert.match(
    await solo.read('cluster-os status; :'),
    /kernel 99\.0-amd64 did not work, so it runs/,
  )
})

test.run()
