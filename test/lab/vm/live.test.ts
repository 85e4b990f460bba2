// A PC with Windows and a blank disk runs from a live stick, and is left as it was.
import assert from 'node:assert/strict'
import { $ } from '../../../tooling/command.ts'
import { ensurePrograms } from '../../../tooling/programs.ts'
import { sha256Of } from '../../../tooling/step.ts'
import { labSuite } from '../../harness.ts'
import { device, FIXED_ADDRESSES, Machine, VM_LIMIT_MS } from './machine.ts'
import { asDemo } from './room.ts'
import { Solo } from './solo.ts'
import { Workshop } from './workshop.ts'

const test = labSuite('lab/vm/live', { timeoutMs: VM_LIMIT_MS })

/** It has no summer time. */
const [ZONE, ZONE_OFFSET_S] = ['Asia/Tokyo', 9 * 3600]
const DISKS = ['disk', 'blank']

let shop: Workshop
let stick: string
let solo: Solo
let hashes: string[]

const hashDisks = () => Promise.all(DISKS.map((name) => sha256Of(shop.at(name))))
const inZone = (ms: number): string => new Date(ms + 1000 * ZONE_OFFSET_S).toISOString()

/** How far a clock of the guest is ahead of this machine's, to the nearest five minutes. */
async function offsetS(read: string): Promise<number> {
  const seconds = Number(await solo.read(read)) - Date.now() / 1000
  return Math.round(seconds / 300) * 300 + 0
}

test.before(async () => {
  await ensurePrograms({ mkntfs: 'ntfs-3g' })
  shop = await Workshop.open('users,shared,slurm,environments,system,live')
  const until = inZone(Date.now() + 6 * 3_600_000).slice(11, 16)
  stick = await shop.liveStick('a long password', '--timezone', ZONE, '--until', until)
  await $({ cwd: shop.folder })`truncate --size 200M ${DISKS}; mkntfs -q -F -f disk`
  hashes = await hashDisks()
})
test.after(() => shop.close())

test('a PC with too little memory says so', async () => {
  const machine = new Machine('live-small', shop.folder, 'bios', [device.stick(stick)])
  const said = await machine.expect(/type reboot, to restart\./)
  assert.match(said, /too little memory.*it has 19\d\d MiB, and needs \d+ MiB/)
  await machine.pullStick()
})

test('with Secure Boot and 4 GiB it starts, and without its stick the first user runs a job', async () => {
  const clock = ['-rtc', `base=${inZone(Date.now()).slice(0, 19)}`]
  const devices = [device.stick(stick), device.sata(shop.at('blank'), 'BLANK'), clock]
  solo = await Solo.live(shop, 'secure', ['-m', '4096'], ...devices)
  await solo.machine.expect(/You can pull the stick now/)
  await solo.machine.control('device_del usb-stick')
  await solo.machine.expect(/login:/)
  await solo.until(FIXED_ADDRESSES)
  await solo.machine.expect(/runs from memory, and ends on .* JST\.\s+There is no backup/)
  await solo.until('id demo')
  await solo.untilReady()
  const job = "module load science; srun python -c 'import numpy; print(numpy.arange(4).sum())'"
  assert.equal(await solo.read(asDemo(job)), '6')
  assert.match(await solo.read('dmesg | grep -i "secure boot"'), /enabled/)
  console.log(await solo.read('free -m; zramctl; sinfo -o %m; cat /var/lib/cluster-os-live/res*'))
})

test('its disks are read-only, and nothing can install or reach the firmware', async () => {
  assert.equal(await solo.read('lsblk -dnro RO /dev/nvme0n1 /dev/sd? | xargs'), '1 1')
  assert.notEqual((await solo.sh('echo 1 | dd of=/dev/nvme0n1 conv=fsync')).exitCode, 0)
  assert.equal(await solo.read('ls /sys/firmware/efi/efivars 2>/dev/null; swapon --show'), '')
  assert.doesNotMatch(await solo.read('chronyd -p'), /rtcsync/)
  const start = Number((await $`partx -g -o START --nr 15 ${stick}`).stdout) * 512
  const listed = await $`mtype -i ${stick}@@${start} ::live.cpio | cpio --quiet -t`
  assert.doesNotMatch(listed.stdout, /installer\/install|write-disk|sfdisk|wipefs/)
})

test('full homes and a full /tmp leave the node working', async () => {
  for (const file of ['~/large', '/tmp/large']) {
    const { stderr } = await solo.sh(asDemo(`dd if=/dev/urandom of=${file} bs=1M count=4096`))
    assert.match(stderr, /No space left/)
  }
  assert.equal(
    await solo.read('cluster-os version >/dev/null; grep oom_kill /proc/vmstat'),
    'oom_kill 0',
  )
  await solo.read(asDemo('rm ~/large /tmp/large'))
  await solo.until(asDemo('srun touch ~/again'))
})

test('a job that would overrun is refused', async () => {
  const { stderr } = await solo.sh(asDemo('sbatch --time 12:00:00 --wrap true'))
  assert.match(stderr, /the cluster ends before this job would/)
  assert.match(await solo.read('scontrol show reservations'), /timetable-closed/)
})

test('without its cable and its agent it restarts on time, and is as it was', async () => {
  assert.equal(await offsetS('date +%s'), 0)
  await solo.operated('config', 'set', 'roles.live.vars.live_closing_minutes', '1')
  const endMs = Math.ceil(Date.now() / 60_000 + 2) * 60_000
  const until = inZone(endMs).slice(11, 16)
  await solo.operated('config', 'set', 'roles.live.vars.live_until', until, '--no-wait')
  await solo.until(`grep 'all PCs restart at ${until}' /etc/cluster-os-alert`)
  assert.equal(await offsetS('cat /sys/class/rtc/rtc0/since_epoch'), ZONE_OFFSET_S)
  const lateMs = Date.now() - 1000 * Number(await solo.read('date +%s'))
  await solo.read('systemctl kill --signal STOP cluster-os cluster-os-controller-live')
  await solo.machine.control('set_link lan off')
  await solo.machine.expect(/reboot: Restarting system/)
  assert.ok(Date.now() - lateMs > endMs - 10_000, 'it has restarted early')
  console.log(
    `it has restarted ${Math.round((Date.now() - lateMs - endMs) / 1000)} s after its time`,
  )
  await solo.machine.stop()
  assert.deepEqual(await hashDisks(), hashes)
})

test.run()
