// The changes that a room is measured with. Each waits for what a user would notice.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { $ } from '../../../tooling/command.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { until, untilThere } from '../../lab/wait.ts'
import { seconds } from '../ratios.ts'
import type { Sample } from './figures.ts'
import { type Room, STALL_MS } from './room.ts'

const STOP_S = 120
const IMPORT_POLL_MS = 2000
let names = 0

/** On the node, until a job of demo has found its home there. */
function untilJob(node: TestNode): Promise<void> {
  const job = quoteWord(`timeout 10 srun --immediate=2 -w ${node.name} test -O ~`)
  const ran = `systemctl -q is-active slurmd && runuser -l demo -c ${job}`
  return untilThere(node, `{ ${ran}; } || ! sleep 0.5`, STALL_MS)
}

async function untilLogin({ started: { lab } }: Room, node: TestNode): Promise<void> {
  const options = [`UserKnownHostsFile=${lab.knownHosts}`, 'BatchMode=yes', 'ConnectTimeout=5']
  const words = ['-i', lab.privateKey, ...options.flatMap((each) => ['-o', each])]
  const logIn = () => $({ nothrow: true })`ssh ${words} ${`demo@${node.ipv4}`} ${'test -O ~'}`
  await until(`a login on ${node.name}`, async () => (await logIn()).exitCode === 0)
}

/** Returns the seconds from the seed until the node's first job. */
export function addNode(room: Room): Promise<number> {
  return seconds(async () => Promise.all((await room.join(1)).map(untilJob)))
}

export async function addUser(room: Room): Promise<void> {
  const name = `user${++names}`
  await room.operate('user', 'add', name)
  await untilThere(room.first, `test -d /shared/home/${name} || ! sleep 1`, STALL_MS)
}

/** Shuts all members down. Returns the seconds from their start until each has a job and a login. */
export async function morning(room: Room): Promise<number> {
  const containers = room.up.map(({ container }) => container)
  await $`docker stop -t ${STOP_S} ${containers}`
  const time = await seconds(async () => {
    await Promise.all(containers.map((container) => $`docker start ${container}`))
    await Promise.all(room.up.map((node) => untilJob(node).then(() => untilLogin(room, node))))
  })
  await room.untilCalm()
  return time
}

/** The seconds until every member has all accounts and homes. It gives up after `limitS`. */
export async function importUsers(room: Room, count: number, limitS: number): Promise<Sample> {
  const prefix = `class${++names}x`
  const list = Array.from({ length: count }, (_, at) => `${prefix}${at}\n`).join('')
  writeFileSync(join(room.home.folder, 'class.csv'), `Username\n${list}`)
  const [startMs, open] = [performance.now(), [...room.up]]
  const elapsedS = (): number => (performance.now() - startMs) / 1000
  await room.operate('user', 'import', 'class.csv', '--no-invite')
  // Homes are listed only once the accounts exist, as that is costly.
  const counting = `count() { grep -c ^${prefix}; }; accounts=$(getent passwd | count)
    echo $accounts; test $accounts != ${count} || ls /shared/home | count`
  let counts = ''
  const isOver = async (): Promise<boolean> => {
    for (let node = open[0]; node !== undefined; node = open[0]) {
      counts = (await node.sh(counting)).stdout
      if (counts !== `${count}\n${count}\n`) break
      open.shift()
    }
    if (open.length === 0 || elapsedS() > limitS) return true
    return sleep(IMPORT_POLL_MS, false)
  }
  await until('all accounts and homes', isOver, () => Promise.resolve(counts), STALL_MS)
  return { value: elapsedS(), isLowerBound: open.length > 0, users: count }
}

/** How often a service has started on a leader so far. */
export async function leaderStarts({ voters }: Room): Promise<number> {
  const script = "journalctl -q -o cat -u cluster-os | grep -c 'this node is the leader'"
  const counts = await Promise.all(voters.map((node) => node.sh(script)))
  return counts.reduce((sum, { stdout }) => sum + Number(stdout), 0)
}
