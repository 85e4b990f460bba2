// A live node, here a container, boots another PC over the network.
import assert from 'node:assert/strict'
import { fileMark } from '../../../agent/src/shared/sys/files.ts'
import { ensureDaemon } from '../../../lab/daemon.ts'
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { startNodes } from '../nodes.ts'
import { joinedGuest } from './guest.ts'
import { device, FIXED_ADDRESSES, Machine, VM_LIMIT_MS } from './machine.ts'
import { asDemo, Room } from './room.ts'
import { importLiveRoot, SEED_ASIDE } from './root-image.ts'
import { IMAGE, Workshop } from './workshop.ts'

const test = labSuite('lab/vm/live-netboot', { timeoutMs: VM_LIMIT_MS })

const TAG = `cluster-os-lab:live-netboot-${process.pid}`
const FINGERPRINT = /Fingerprint: (\S{19})\s.*as usual/s

let shop: Workshop
let room: Room

async function operate(...words: string[]): Promise<string> {
  return (await shop.operate([...words, ...shop.via(room.member.ipv4)])).stdout
}

test.before(async () => {
  await ensureDaemon()
  shop = await Workshop.open('users,slurm,environments,live')
  await importLiveRoot(
    shop,
    await shop.liveStick('a long password', '--until', '2099-01-01 18:00'),
    TAG,
  )
  room = await Room.around(await startNodes(1, { image: TAG, isOffline: true }), shop)
  // /run is too small in a container.
  await $`docker cp ${IMAGE.live.root} ${room.member.container}:/var/tmp/root.squashfs`
  await room.member.read(`mkdir /run/cluster-os-image; ln -s /var/tmp/root.squashfs /run/cluster-os-image
    mv ${SEED_ASIDE} /etc/cluster-os`)
  await room.until('id demo && cluster-os status --wait')
})

test.after(async () => {
  await shop.close()
  await room.close()
  await $({ nothrow: true })`docker image rm ${TAG}`
})

test('a PC with data is accepted, runs a job of the first user, and keeps its disk', async () => {
  assert.match(await operate('netboot', 'start', IMAGE.image), /serves the live system/)
  const disk = await shop.dataDisk('used')
  const before = fileMark(disk)
  const cable = device.bootCable(...(await room.socket()), 'bios', '/dev/null')
  const devices = [cable, device.nvme(disk), ['-m', '4096']]
  const machine = new Machine('live-netboot', shop.folder, 'bios', devices)
  const [, fingerprint = ''] = FINGERPRINT.exec(await machine.expect(FINGERPRINT)) ?? []
  await room.until(`ls /run/cluster-os-netboot/machines/${fingerprint}`)
  const accepted = await operate('netboot', 'accept', '--all', '--ssh-key', shop.at('key.pub'))
  assert.match(accepted, /it starts from memory/)
  const guest = await joinedGuest(machine, room.member, shop)
  await guest.read(FIXED_ADDRESSES)
  assert.match(await operate('netboot', 'list'), new RegExp(`${fingerprint} +running`))
  assert.match(await guest.read('cat /etc/motd.d/cluster-os-live'), /ends on Thu 01 Jan at 18:00/)
  await room.until(`sinfo -h -n ${guest.name} -o %f | grep env_science`)
  const job = `cd /; module load science; srun -w ${guest.name} python -c 'import numpy; print(6)'`
  assert.equal(await room.member.read(asDemo(job)), '6')
  console.log(await guest.read('free -m; zramctl'))
  await machine.stop()
  assert.equal(fileMark(disk), before)
})

test.run()
