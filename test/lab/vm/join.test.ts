// Goal: one stick turns blank machines into members, by cable and by wifi. Method: QEMU guests with
// no archive, on the bridge of a lab whose one node has the image's package.
import assert from 'node:assert/strict'
import { createHash, randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { fileMark } from '../../../agent/src/shared/sys/files.ts'
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { overlayOf } from '../agents.ts'
import { untilThere } from '../wait.ts'
import { type Guest, joinedGuest, MESH_ADDRESS, NO_TIME_POOL } from './guest.ts'
import { device, Machine, stopMachines, VM_LIMIT_MS } from './machine.ts'
import { Room } from './room.ts'
import { accessPoint, START_ACCESS_POINT } from './wifi.ts'
import { DISK_BYTES, Workshop } from './workshop.ts'

// It costs `make test-cluster` nothing, which leaves this folder out.
const test = labSuite('lab/vm/join', { timeoutMs: VM_LIMIT_MS })

const QUESTION = /type reboot, to restart\./
const ARTIFACT = randomBytes(2 ** 20)
const BOOT_COMMANDS = [NO_TIME_POOL, START_ACCESS_POINT]
/** As Ubuntu's since 25.04, it lets wg open keys in /etc/wireguard only. */
const WG_PROFILE = `include <tunables/global>
profile wg /usr/bin/wg {
  include <abstractions/base>
  capability net_admin,
  network,
  /usr/bin/wg mr,
  /etc/wireguard/** rw,
}`

let shop: Workshop
let stick: string
let room: Room | undefined
let first: Guest

// The lab's node leads: an emulated machine is too slow for that.
const seedOptions = (): string[] => ['--no-coordinate', '--ssh-key', shop.at('key.pub')]

test.before(async () => {
  shop = await Workshop.open('users,slurm')
  await $`ssh-keygen -q -t ed25519 -N ${''} -f ${shop.at('key')}`
  stick = await shop.stick(shop.operator.seed('room', seedOptions()), [
    '--user-data',
    shop.put('user-data', `#cloud-config\n${JSON.stringify({ bootcmd: BOOT_COMMANDS })}\n`),
    '--artifact',
    shop.put('large.bin', ARTIFACT),
    '--erase-disk',
    'OLD-2',
  ])
})

test.after(async () => {
  await stopMachines()
  await room?.close()
  await shop.close()
})

async function theRoom(): Promise<Room> {
  room ??= await Room.open(shop)
  return room
}

/** Also checks that the machine's name has one address, that of the mesh, there and on a member. */
async function joined(machine: Machine): Promise<Guest> {
  const { member } = await theRoom()
  const guest = await joinedGuest(machine, member, shop)
  const mesh = await guest.read(MESH_ADDRESS)
  await guest.until(`grep -qwF ${mesh} /etc/hosts`)
  assert.equal(await guest.read('hostname --ip-address'), mesh)
  await untilThere(member, `getent hosts ${guest.name} | grep -qwF ${mesh}`)
  return guest
}

async function assertSeedGone(guest: Guest, seed: string): Promise<void> {
  await guest.until('test -e /etc/cloud/cloud-init.disabled')
  const secret = /^admission: ['"]?([\w+/]+)/m.exec(seed)?.[1]
  assert.ok(secret)
  const search = `grep -rlsF -D skip '${secret}' /etc /root /run /tmp /var/lib/cl* /var/log /var/tmp`
  assert.equal(await guest.read(`${search}; ls -A /var/lib/cloud`), '')
}

test('under Secure Boot the stick installs to the blank disk, not the one with data', async () => {
  const data = await shop.dataDisk('data')
  const before = fileMark(data)
  const machine = new Machine('install-first', shop.folder, 'secure', [
    device.stick(stick),
    device.nvme(await shop.blankDisk('first')),
    device.sata(data, 'DATA-1'),
  ])
  assert.match(await machine.expect(QUESTION), /Cluster-OS is installed on \/dev\/nvme0n1/)
  await machine.pullStick()
  assert.equal(fileMark(data), before)
  assert.match((await $`sfdisk --verify ${shop.at('first')}`).stdout, /No errors detected/)
})

test('by BIOS the same stick installs to the disk that it lists, and not a second time', async () => {
  const [disk, blank] = [await shop.dataDisk('second'), await shop.blankDisk('spare')]
  const devices = [device.stick(stick), device.sata(disk, 'OLD-2'), device.nvme(blank)]
  const untouched = fileMark(blank)
  const machine = new Machine('install-second', shop.folder, 'bios', devices)
  assert.match(await machine.expect(QUESTION), /Cluster-OS is installed on \/dev\/sd/)
  await machine.pullStick()
  const installed = fileMark(disk)
  const again = new Machine('install-again', shop.folder, 'bios', devices)
  assert.match(await again.expect(QUESTION), /Nothing was written: Cluster-OS is already installed/)
  await again.pullStick()
  assert.deepEqual([fileMark(disk), fileMark(blank)], [installed, untouched])
})

test("the first machine joins with the kernel's WireGuard, Secure Boot and AppArmor", async () => {
  const { member } = await theRoom()
  const devices = [
    device.nvme(shop.at('first')),
    device.deadPort(),
    await (await theRoom()).cable(),
  ]
  first = await joined(new Machine('first', shop.folder, 'secure', devices))
  assert.match(first.name, /^node-[0-9a-f]{6}$/)
  assert.equal(await first.read('ip route show default; ip -6 route show default'), '')
  assert.match(
    await first.read('ip -d link show cos0; command -v wireguard-go; :'),
    /^ +wireguard /m,
  )
  assert.equal(await first.read('cat /sys/module/apparmor/parameters/enabled'), 'Y')
  assert.match(await first.read('od -An -j4 -tu1 /sys/firmware/efi/efivars/SecureBoot-*'), /^1$/)
  const digest = 'cluster-os version --digest'
  assert.equal(await first.read(digest), await member.read(digest))
  assert.ok(Number(await first.read('findmnt -nbo SIZE /')) > 0.9 * DISK_BYTES)
  await assertSeedGone(first, readFileSync(shop.at('seed.yml'), 'utf8'))
})

test('it runs a SLURM job in a cgroup that limits its memory', async () => {
  const { member } = await theRoom()
  await untilThere(member, `sinfo -h -n ${first.name} -o %t | grep -qx idle`)
  const limit = "$(sed 's/^0:://; s,/step_.*,,' /proc/self/cgroup)/memory.max"
  const job = shop.put('job', `hostname; cat /proc/self/cgroup "/sys/fs/cgroup${limit}"`)
  await $`docker cp ${job} ${member.container}:/root/job`
  const output = await member.read(`cd /; srun -w ${first.name} --mem 64 sh -c "$(cat /root/job)"`)
  assert.match(output, new RegExp(`^${first.name}\n0::/.*/job_\\d+/step_0/.*\n${64 * 2 ** 20}$`))
  assert.equal(await first.read('systemctl --failed --no-legend'), '')
})

test("its agent gets the stick's artifact", async () => {
  await first.until('! test -e /var/lib/cluster-os-image/artifacts/large.bin')
  const sum = createHash('sha256').update(ARTIFACT).digest('hex')
  assert.notEqual(await first.read(`find /var/lib/cluster-os -name '*${sum}*'`), '')
})

test('its mesh comes up under an AppArmor profile that keeps wg from our key file', async () => {
  await first.read(`echo '${WG_PROFILE}' | apparmor_parser --replace`)
  const byPath = 'wg set cos0 private-key /etc/cluster-os/wireguard/cos0.key 2>&1; :'
  assert.match(await first.read(byPath), /Permission denied/)
  await first.read('systemctl stop cos0; rm /etc/cluster-os/wireguard/cos0.key')
  await first.read('systemctl start cluster-os-mesh')
  await first.until(`ping -c 1 ${await overlayOf((await theRoom()).member)}`)
})

test('the second machine joins by the default wifi alone, under another identity', async () => {
  const unique = 'cat /etc/machine-id /etc/ssh/ssh_host_ed25519_key.pub'
  const others = [first.name, first.id, ...(await first.read(unique)).split('\n')]
  await stopMachines()
  const second = await joined(
    new Machine('second', shop.folder, 'bios', [
      device.sata(shop.at('second'), 'OLD-2'),
      await (await theRoom()).cable(),
      await accessPoint(shop, 'default-ap', 'TALKTALK665317', 'NXJP7U39'),
    ]),
  )
  assert.match(second.banner, /addresses +[\d.]+ \(wlan0\)\s/)
  assert.match(await second.read('iw wlan0 link'), /SSID: TALKTALK665317/)
  assert.equal(await second.read('iw wlan0 get power_save'), 'Power save: off')
  const own = [second.name, second.id, ...(await second.read(unique)).split('\n')]
  assert.equal(new Set([...others, ...own]).size, 8)
})

test("the bare image joins by the seed's own wifi, with the seed on a CIDATA volume", async () => {
  await stopMachines()
  const [ssid, password] = ['Room "7" #b', 'it\'s "a" #secret\\']
  const wifi = ['--wifi-ssid', ssid, '--wifi-password-file', shop.put('wifi', password)]
  const seed = shop.operator.seed('wifi', [...seedOptions(), ...wifi])
  const third = await joined(
    new Machine('third', shop.folder, 'uefi', [
      ...(await shop.bareImage('third', seed, { bootcmd: BOOT_COMMANDS })),
      await (await theRoom()).cable(),
      await accessPoint(shop, 'own-ap', ssid, password),
    ]),
  )
  assert.match(third.banner, /addresses +[\d.]+ \(wlan0\)\s/)
  assert.ok((await third.read('iw wlan0 link')).includes(`SSID: ${ssid}`))
  assert.ok(Number(await third.read('findmnt -nbo SIZE /')) > 0.9 * DISK_BYTES)
  await assertSeedGone(third, seed)
})

test.run()
