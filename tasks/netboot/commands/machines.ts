// cluster-os netboot list and accept.
import {
  ClusterError,
  checkedSerials,
  escapeJson,
  isLive,
  issueSeed,
  seedTerms,
  table,
} from '../../../agent/src/cli/service-api.ts'
import { fingerprintOf, seal } from './seal.ts'
import { call, type Server } from './server.ts'

/** As server/machines.py has it. */
export interface Machine {
  readonly fingerprint: string
  readonly key: string
  readonly state: string
  readonly address: string
  readonly mac: string
  readonly model: string
  readonly disks: readonly string[]
  /** The address at which the node serves. */
  readonly server: string
}

/** The fingerprint is computed here, so the serving node cannot swap a key. */
async function machinesOf(server: Server): Promise<Machine[]> {
  const machines = JSON.parse(await call(server, 'list')) as Machine[]
  return machines.map((each) => ({ ...each, fingerprint: fingerprintOf(each.key) }))
}

export async function list(server: Server): Promise<void> {
  const { flags, context } = server
  const machines = await machinesOf(server)
  if (flags.json === true)
    return context.write(`${escapeJson(JSON.stringify(machines, null, 2))}\n`)
  if (machines.length === 0) return context.write('no machine has asked to join yet\n')
  const rows = machines.flatMap(({ fingerprint, state, address, mac, model, disks }) => [
    [fingerprint, state, address, mac, model],
    ...disks.map((disk) => ['', '', '', '', `  ${disk}`]),
  ])
  context.write(
    `${table([['FINGERPRINT', 'STATE', 'ADDRESS', 'MAC', 'MODEL AND DISKS'], ...rows])}\n`,
  )
}

/** Stopping the server would leave their disks half written. */
export async function refuseInterrupting(server: Server): Promise<void> {
  if (server.flags.force === true) return
  const busy = JSON.parse(await call(server, 'busy')) as string[]
  if (busy.length === 0) return
  throw new ClusterError('HOST_STATE', `these machines are being installed: ${busy.join(', ')}`, {
    hint: 'wait until `netboot list` shows them as installed, or interrupt them with --force',
  })
}

const hasSerial = (disk: string, serial: string): boolean =>
  !disk.endsWith('serial unknown)') &&
  disk.toUpperCase().endsWith(`SERIAL ${serial.toUpperCase()})`)

/** A PC from the ready stick runs its system already, and names that in place of its disks. */
const systemOf = ({ disks }: Machine): string | undefined =>
  /^system: (live|installed)$/.exec(disks[0] ?? '')?.[1]

/** A borrowed PC must not get a permanent cluster's secrets, and a live cluster has no disks. */
export function ofThisKind(
  machines: readonly Machine[],
  words: readonly string[],
  isForLive: boolean,
  write: (text: string) => void,
): Machine[] {
  const [kind, other] = isForLive ? ['live', 'installed'] : ['installed', 'live']
  const strays = machines.filter((machine) => systemOf(machine) === other)
  for (const { fingerprint } of strays) {
    const message = `${fingerprint} is ${other}, and this cluster takes only ${kind} PCs`
    const hint = 'start it from the stick again, with the other entry of its menu'
    if (words.length > 0) throw new ClusterError('USAGE', message, { hint })
    write(`not accepted: ${message}\n`)
  }
  return machines.filter((machine) => !strays.includes(machine))
}

/** Why images/installer/choose-disk would ask at the console; undefined if it would not. */
function question(machine: Machine, serials: readonly string[]): string | undefined {
  if (systemOf(machine) !== undefined) return undefined
  const { disks } = machine
  const usable = disks.filter((disk) => /^\S+: (?:blank|has data|installed|removable) /.test(disk))
  const named = usable.filter((disk) => serials.some((serial) => hasSerial(disk, serial)))
  if (disks.some((disk) => /^\S+: installed /.test(disk) && !named.includes(disk))) {
    return 'already has Cluster-OS'
  }
  if (named.length > 0) return named.length > 1 ? 'has several disks to erase' : undefined
  if (disks.some((disk) => /^\S+: hidden /.test(disk))) return 'has a disk that RAID mode hides'
  const blank = disks.filter((disk) => /^\S+: blank /.test(disk))
  if (blank.length === 0) return 'has no blank disk'
  return blank.length > 1 ? 'has several blank disks' : undefined
}

/** `words`: fingerprints; none stands for --all. */
export function chosen(
  machines: readonly Machine[],
  words: readonly string[],
  serials: readonly string[],
  isForced: boolean,
): Machine[] {
  const waiting = machines.filter(({ state }) => state === 'waiting')
  const named = words.map((word) => {
    const digits = word.toLowerCase().replaceAll('-', '')
    const found = waiting.find(({ fingerprint }) => fingerprint.replaceAll('-', '') === digits)
    if (found === undefined) {
      throw new ClusterError('USAGE', `no machine waits with the fingerprint ${word}`, {
        hint: 'give all 16 digits, as on its screen; see: cluster-os netboot list',
      })
    }
    const problem = question(found, serials)
    if (problem === undefined || isForced) return found
    throw new ClusterError('USAGE', `${found.fingerprint} ${problem}`, {
      hint: 'name one disk with --erase-disk SERIAL, or choose at its console with --force',
    })
  })
  const candidates = words.length === 0 ? waiting : [...new Set(named)]
  const disks = candidates.flatMap((machine) => machine.disks)
  const stray = serials.find((serial) => !disks.some((disk) => hasSerial(disk, serial)))
  if (stray !== undefined) {
    throw new ClusterError('USAGE', `none of these machines has a disk with the serial ${stray}`, {
      hint: 'see: cluster-os netboot list',
    })
  }
  return candidates.filter((machine) => isForced || question(machine, serials) === undefined)
}

/** Where a new machine looks for the cluster. `addresses`: those of the node, with their port. */
export function hintsFor(served: string | undefined, addresses: readonly string[]): string[] {
  const [first] = addresses
  if (first === undefined) return []
  return [...new Set([served ? served + first.slice(first.lastIndexOf(':')) : first, first])]
}

export async function accept(words: readonly string[], server: Server): Promise<void> {
  const { node, folder, hand, flags, context } = server
  const serials = checkedSerials([flags.eraseDisk ?? []].flat())
  const all = await machinesOf(server)
  const isForLive = isLive(folder.cluster().services)
  // A live machine needs no disk.
  const candidates = chosen(all, words, serials, isForLive || flags.force === true)
  const machines = ofThisKind(candidates, words, isForLive, context.write)
  // A machine that boots by cable needs no wifi password.
  const asked = {
    ...flags,
    // Live PCs are accepted at every boot, and an operator's key can issue only 1,024 seeds.
    mostJoins: String(isForLive ? machines.length : 1),
    expires: '1d',
    wifi: false,
    hint: hintsFor(all[0]?.server, node.addresses),
  }
  const terms = seedTerms(asked, folder.cluster())
  for (const each of words.length === 0 ? all : []) {
    if (each.state !== 'waiting' || candidates.includes(each)) continue
    context.write(`${each.fingerprint}: not accepted, as it ${question(each, serials)}\n`)
  }
  if (machines.length === 0) {
    context.write(isForLive ? 'no machine waits\n' : 'no machine with a blank disk was accepted\n')
  }
  let seed: string | undefined
  const taken = new Set(folder.seeds().map(({ body }) => body.name))
  for (const machine of machines) {
    const { fingerprint, key } = machine
    let name = `net-${fingerprint}`
    // After an attempt whose connection was lost.
    for (let count = 2; taken.has(name); count++) name = `net-${fingerprint}-${count}`
    if (seed === undefined || !isForLive) seed = issueSeed(name, terms, folder, hand)
    await call(server, 'accept', fingerprint, seal(seed, serials, key))
    const next =
      question(machine, serials) === undefined
        ? 'it installs, restarts and joins'
        : 'choose the disk at its console'
    const booted = isForLive ? 'it starts from memory' : next
    context.write(`${fingerprint}: accepted; ${systemOf(machine) ? 'it joins' : booted}\n`)
  }
}
