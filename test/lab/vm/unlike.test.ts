// Two virtual machines of 2 GB with Nehalem CPUs join a newer lab node. The clock of one starts
// years behind, and that of the other an hour ahead.
import assert from 'node:assert/strict'
import { trustLikeThisMachine } from '../../../lab/environment.ts'
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { Environments } from '../environments.ts'
import { type Guest, NO_TIME_POOL, startWorker } from './guest.ts'
import { stopMachines, VM_LIMIT_MS } from './machine.ts'
import { asDemo, Room } from './room.ts'
import { Workshop } from './workshop.ts'

const test = labSuite('lab/vm/unlike', {
  // The first test waits for a boot, and then for the roles.
  timeoutMs: 2 * VM_LIMIT_MS,
})

const HOUR_MS = 3_600_000

let shop: Workshop
let room: Room
let operator: Environments

/** Returns once it has run a job. */
async function join(hostname: string, clockErrorMs: number, cable: string[]): Promise<Guest> {
  const clock = new Date(Date.now() + clockErrorMs).toISOString().slice(0, 19)
  const board = ['-cpu', 'Nehalem', '-rtc', `base=${clock}`]
  const guest = await startWorker(hostname, [cable, board], room.member, shop)
  const joined = Date.now()
  await room.until(asDemo(`srun --immediate=60 -w ${hostname} true`))
  console.log(`${hostname} ran a job ${Math.round((Date.now() - joined) / 1000)} s after joining`)
  return guest
}

test.before(async () => {
  shop = await Workshop.open('users,slurm,system,environments')
  await $`ssh-keygen -q -t ed25519 -N ${''} -f ${shop.at('key')}`
  room = await Room.open(shop)
  await trustLikeThisMachine(room.members)
  await room.until('cluster-os status --wait')
  // The roles start no chrony in a container. With -x it serves the time without setting it.
  await room.member.read(`${NO_TIME_POOL} && systemd-run chronyd -n -x`)
  operator = await Environments.on(room.member, { desired: shop })
  await operator.operated('user add demo')
  // It has builds for the levels 1 and 3.
  await operator.operated(`env add fast ${await operator.write('dependencies: [libblasfeo]')}`)
})

test.after(async () => {
  await stopMachines()
  await room.close()
  await shop.close()
})

test('both step their clocks, and run a job', async () => {
  const cables = [await room.cable(), await room.cable()] as const
  const guests = await Promise.all([
    join('behind', -10 * 365 * 24 * HOUR_MS, cables[0]),
    join('ahead', HOUR_MS, cables[1]),
  ])
  const steps = 'journalctl -u chrony -g stepped'
  assert.match(await guests[0].read(steps), /stepped by \d{7,}\./)
  assert.match(await guests[1].read(steps), /stepped by -3\d{3}\./)
})

test('numpy from a shared environment runs on the old CPU and on the new one', async () => {
  // Not before the first jobs: its download takes an emulated CPU for ten minutes.
  await operator.addPacked('demo')
  await room.until('sinfo -h -n behind -o %f | grep -qw env_demo')
  const python = "python -c 'import numpy as n; a = n.ones((99, 99)); print((a @ a).max())'"
  const job = `module load demo; srun -N2 -w node1,behind ${python}`
  assert.equal(await room.member.read(asDemo(job)), '99.0\n99.0')
})

test('a job that needs a higher level never starts on the old CPU', async () => {
  await room.until('sinfo -h -n behind -o %t | grep -qx idle')
  const where = 'printenv SLURMD_NODENAME'
  assert.match(await room.member.read(asDemo(`srun ${where}`)), /^(?:behind|ahead)$/)
  assert.equal(await room.member.read(asDemo(`module load fast; srun ${where}`)), 'node1')
  const forced = await room.member.sh(asDemo(`module load fast; srun -w behind ${where}`))
  assert.match(forced.stderr, /node configuration is not available/)
  const { stdout } = await room.member.sh('cluster-os status')
  assert.match(stdout, /behind.*level 2\) cannot run fast/)
})

test.run()
