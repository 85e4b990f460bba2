// An emulated arm64 machine with Debian 13 joins an x86-64 lab node by `join`. It reaches no archive,
// so its disk has the packages already.
import assert from 'node:assert/strict'
import { ensurePackage } from '../../../lab/agents.ts'
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { arm64Devices } from './arm64-disk.ts'
import { Machine, stopMachines, VM_LIMIT_MS } from './machine.ts'
import { asDemo, Room } from './room.ts'
import { Workshop } from './workshop.ts'

const test = labSuite('lab/vm/arm64', { timeoutMs: VM_LIMIT_MS })

let shop: Workshop
let room: Room
let ssh: string[]
let address: string

test.before(async () => {
  shop = await Workshop.open('users,slurm')
  await $`ssh-keygen -q -t ed25519 -N ${''} -f ${shop.at('key')}`
  const hosts = ['-oStrictHostKeyChecking=accept-new', `-oUserKnownHostsFile=${shop.at('hosts')}`]
  ssh = ['-i', shop.at('key'), ...hosts]
  const devices = await arm64Devices(shop)
  room = await Room.open(shop, 1, await ensurePackage())
  const machine = new Machine('arm64', shop.folder, 'arm64', [...devices, await room.cable()])
  await room.until('cluster-os status --wait')
  await shop.operate(['user', 'add', 'demo', '--wait', ...room.via])
  await machine.expect(/login:/)
  const leases = shop.at('leases')
  address = (
    await $`until test -s ${leases}; do sleep 1; done; cut -d ' ' -f 3 ${leases}`
  ).stdout.trim()
  await room.until(`ssh-keyscan -t ed25519 ${address}`)
})

test.after(async () => {
  await stopMachines()
  await room.close()
  await shop.close()
})

test('it joins, and becomes a node of SLURM with its architecture as a feature', async () => {
  await shop.operate(['join', `root@${address}`, `--ssh-common-args=${ssh.join(' ')}`])
  await room.until("sinfo -h -n arm -o '%t %f' | grep -qx 'idle aarch64'")
})

test('a job runs on the architecture that it was submitted from', async () => {
  await room.until('grep -qx x86_64 /etc/slurm/cpu-defaults-v1')
  assert.equal(await room.member.read(asDemo('srun uname -m')), 'x86_64')
  const job = "srun sh -c 'uname -m; squeue -h -j $SLURM_JOB_ID -o %f'"
  const there = await $`ssh -n -F /dev/null ${ssh} root@${address} ${asDemo(job)}`
  assert.equal(there.stdout, 'aarch64\naarch64\n')
})

test('a constraint sends a job to the other architecture', async () => {
  assert.equal(await room.member.read(asDemo('srun -C aarch64 uname -m')), 'aarch64')
})

test('the self-test passes', async () => {
  assert.match(await room.member.read('cluster-os selftest'), /^ok +MPI job/m)
})

test.run()
