// SLURM's leader dies, a virtual machine takes over, and its power is cut. Unlike a container, it
// loses what it has not synced. Two lab nodes are the first leader and the third voter.
import assert from 'node:assert/strict'
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { put } from '../agents.ts'
import type { TestNode } from '../nodes.ts'
import { type Guest, joinedGuest, NO_TIME_POOL } from './guest.ts'
import { device, Machine, stopMachines, VM_LIMIT_MS } from './machine.ts'
import { Room } from './room.ts'
import { Workshop } from './workshop.ts'

const test = labSuite('lab/vm/power-cut', { timeoutMs: VM_LIMIT_MS })

const SPOOL = '/var/lib/cluster-os/state/services/slurm'
const JOBS = 5
/** Linux writes after 30 s, which an emulated machine may need for the failover alone. */
const NO_WRITEBACK = 'sysctl -q vm.dirty_writeback_centisecs=0 vm.dirty_background_ratio=50'
/**
 * Resets the machine while a file is only in memory, as a control. Linux may still write it at any
 * time, since a new cgroup's share of the dirty pages is near zero, so the reset follows at once.
 */
const CUT_POWER = `until filefrag -v /root/canary | grep -q delalloc; do
  rm -f /root/canary; echo unsynced >/root/canary; sync /root
done; echo b >/proc/sysrq-trigger`

let shop: Workshop
let room: Room
let cable: string[]
let machine: Machine
let guest: Guest

const untilLedBy = (name: string) =>
  room.until(`cluster-os status | grep -q 'slurm: .*leader ${name}, state kept'`)

async function configure(replaces: number, ...paused: string[]): Promise<void> {
  const more = (role: string) => (paused.includes(role) ? 'paused: 2100-01-01T00:00:00Z' : '')
  const config = `groups: {leaders: {nodes: [node2, guest]}}
roles: {mesh: {${more('mesh')}}, slurm: {leader_group: leaders, failover_after: 30s, ${more('slurm')}}}\n`
  await put(room.member, shop.operator.config(config, replaces), '/root/desired.yml')
  await room.until('cluster-os config apply /root/desired.yml')
}

async function boot(name: string, disks: string[][]): Promise<void> {
  machine = new Machine(name, shop.folder, 'bios', [...disks, cable, ['-smp', '2']])
  guest = await joinedGuest(machine, room.member, shop)
}

test.before(async () => {
  shop = await Workshop.open('slurm')
  room = await Room.open(shop, 2)
  cable = await room.cable()
  await configure(0)
  await $`ssh-keygen -q -t ed25519 -N ${''} -f ${shop.at('key')}`
  const content = shop.operator.seed('guest', ['--ssh-key', shop.at('key.pub')])
  const disks = await shop.bareImage('disk', content, {
    bootcmd: [NO_TIME_POOL],
    hostname: 'guest',
  })
  await untilLedBy('node2')
  await boot('power-first', disks)
  assert.equal(guest.name, 'guest')
})

test.after(async () => {
  await stopMachines()
  await room.close()
  await shop.close()
})

test('the queue and its scripts survive a power cut just after a failover', async () => {
  const [voter, leader] = room.members as [TestNode, TestNode]
  await room.until('sinfo -h -n guest -o %t | grep -qx idle')
  await room.until("cluster-os status | grep -q 'slurm: .*3/3 up to date'")
  // An emulated machine is too slow to coordinate rounds. A paused role fails over without one.
  await configure(1, 'mesh', 'slurm')
  await untilLedBy('node2')
  const submit = 'sbatch --hold -J job-$n -w node1 -o /dev/null --wrap "echo $n >>/tmp/ran"'
  await voter.read(`for n in $(seq ${JOBS}); do ${submit}; done`)
  const queue = `tar --ignore-zeros -xzOf "$(ls -t ${SPOOL}/*-*.gz | head -n 1)" var/lib/slurm/slurmctld/job_state`
  await guest.until(`${queue} | grep -q job-${JOBS}`)
  await room.until(
    `cluster-os roles --json | python3 -c 'import json, sys; sys.exit(len(json.load(sys.stdin)["voters"]) < 3)'`,
  )
  await guest.read(`sync; ${NO_WRITEBACK}`)
  await leader.kill()
  await guest.until(`ls ${SPOOL}/*-${guest.id.slice('ed25519:'.length).slice(0, 12)}-*`)
  // After the logout, which a machine that is reset would never confirm.
  await guest.read(`(while kill -0 $PPID; do sleep 0.2; done; ${CUT_POWER}) >/dev/null 2>&1 &`)
  await machine.expect(/sysrq: Resetting/)
  await stopMachines()
  // Bit 2: the drive's reliability is degraded.
  await boot('power-second', [device.nvme(shop.at('disk'), ',smart_critical_warning=4')])
  assert.equal(await guest.read('cat /root/canary'), '')
  await untilLedBy('guest')
  // The mesh routes the controller's address.
  await configure(2, 'slurm')
  await room.until('jobs=$(squeue -h -o %i) && for job in $jobs; do scontrol release $job; done')
  await room.until('jobs=$(squeue -h) && test -z "$jobs"')
  assert.equal(await voter.read('sort /tmp/ran'), await voter.read(`seq ${JOBS}`))
})

test('a disk that SMART calls failing shows in status, doctor and the metrics', async () => {
  await room.until(
    "cluster-os status | grep -q 'guest: SMART reports that the disk nvme0n1 is failing'",
  )
  assert.match((await room.member.sh('cluster-os doctor')).stdout, /nvme0n1 is failing/)
  assert.match(await room.member.read('cluster-os metrics'), /risks\{source="disk"\} 1/)
})

test.run()
