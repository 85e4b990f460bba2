// A virtual machine that has joined the lab's cluster, reached by SSH with the workshop's `key`.
import assert from 'node:assert/strict'
import { $ } from '../../../tooling/command.ts'
import { membersOn, overlayOf } from '../agents.ts'
import type { TestNode } from '../nodes.ts'
import { FIXED_ADDRESSES, Machine } from './machine.ts'
import type { Workshop } from './workshop.ts'

/** Without a route the guests could not reach chrony's pool, and they do not try either. */
export const NO_TIME_POOL = 'sed -i /^pool/d /etc/chrony/chrony.conf'
export const MESH_ADDRESS = "ip -4 -brief address show cos0 | awk -F '[ /]+' '{ print $3 }'"

export interface Guest {
  readonly name: string
  readonly id: string
  readonly address: string
  readonly banner: string
  readonly read: (script: string) => Promise<string>
  readonly until: (command: string) => Promise<string>
}

/** Waits until the console says that the machine has joined, and its tunnel carries a ping. */
export async function joinedGuest(
  machine: Machine,
  member: TestNode,
  shop: Workshop,
): Promise<Guest> {
  const shown = await machine.expect(/name +\S+\s+addresses +\d.*\s+cluster +joined/)
  const banner = shown.slice(shown.lastIndexOf('name  '))
  const [, name = '', address = ''] = /name +(\S+)\s+addresses +(\S+)/.exec(banner) ?? []
  const options = [
    '-F',
    '/dev/null',
    '-i',
    shop.at('key'),
    '-o',
    'BatchMode=yes',
    '-o',
    'StrictHostKeyChecking=no',
    '-o',
    'UserKnownHostsFile=/dev/null',
  ]
  const read = async (script: string): Promise<string> =>
    (await $`ssh -n ${options} root@${address} ${script}`).stdout.trim()
  const until = (command: string): Promise<string> =>
    read(`until ${command}; do sleep 5; done >/dev/null 2>&1`)
  await until(`ping -c 1 ${await overlayOf(member)}`)
  const listed = (await membersOn(member)).find(({ hostname }) => hostname === name)
  assert.ok(listed, `${name} is no member`)
  return { name, id: listed.id, address, banner, read, until }
}

/** Boots the bare image with a seed that lets it neither vote nor lead. `devices` has its cable. */
export async function startWorker(
  hostname: string,
  devices: readonly string[][],
  member: TestNode,
  shop: Workshop,
  operator = shop.operator,
): Promise<Guest> {
  const seed = operator.seed(hostname, ['--no-coordinate', '--ssh-key', shop.at('key.pub')])
  const bootcmd = [NO_TIME_POOL, FIXED_ADDRESSES]
  const disks = await shop.bareImage(hostname, seed, { hostname, bootcmd })
  await $`truncate --size 16G ${shop.at(hostname)}`
  const machine = new Machine(hostname, shop.folder, 'bios', [...disks, ...devices])
  return joinedGuest(machine, member, shop)
}
