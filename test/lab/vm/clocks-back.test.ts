// WireGuard ignores a handshake that is dated before the last one. Two virtual machines show that,
// as containers share one clock.
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { type Guest, MESH_ADDRESS, startWorker } from './guest.ts'
import { stopMachines, VM_LIMIT_MS } from './machine.ts'
import { Room } from './room.ts'
import { Workshop } from './workshop.ts'

const test = labSuite('lab/vm/clocks-back', { timeoutMs: VM_LIMIT_MS })

/** It ends the sessions, as three minutes would. The dates of the handshakes are kept. */
const REKEY = 'ip link set cos0 down && ip link set cos0 up && cos0-mesh reload'

let shop: Workshop
let room: Room
let guests: [Guest, Guest]

const onBoth = (script: string): Promise<string[]> =>
  Promise.all(guests.map((guest) => guest.read(script)))

test.before(async () => {
  shop = await Workshop.open('none')
  await $`ssh-keygen -q -t ed25519 -N ${''} -f ${shop.at('key')}`
  room = await Room.open(shop)
  const cables = [await room.cable(), await room.cable()] as const
  guests = await Promise.all([
    startWorker('one', [cables[0]], room.member, shop),
    startWorker('other', [cables[1]], room.member, shop),
  ])
})

test.after(async () => {
  await stopMachines()
  await room.close()
  await shop.close()
})

test('two nodes whose clocks were both set back connect again', async () => {
  const [one, other] = guests
  const [toOne, toOther] = (await onBoth(MESH_ADDRESS)).map((address) => `ping -c 1 ${address}`)
  await one.until(`${toOther}`)
  await room.until('cluster-os status --wait')
  // On a slow machine, the agents would repair the tunnel before the test has seen it broken.
  await onBoth('systemctl stop cluster-os cluster-os-mesh && date -s +1hour')
  await one.read(REKEY)
  await one.until(`${toOther}`)
  await other.read(REKEY)
  await other.until(`${toOne}`)
  await onBoth('date -s -1hour')
  await one.read(`${REKEY} && ! ${toOther} -w 20`)
  await onBoth('systemctl start cluster-os')
  await one.until(`${toOther}`)
})

test.run()
