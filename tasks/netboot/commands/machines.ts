// cluster-os netboot list and accept.
import { table } from '../../../agent/src/cli/common/table.ts'
import { checkedSerials } from '../../../agent/src/cli/image/sources.ts'
import { issueSeed, seedTerms } from '../../../agent/src/cli/operator/seed.ts'
import { escapeJson } from '../../../agent/src/engine/output/escape.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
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
  if (machines.length === 0) return context.write('no machine has booted the installer yet\n')
  const rows = machines.flatMap(({ fingerprint, state, address, mac, model, disks }) => [
    [fingerprint, state, address, mac, model],
    ...disks.map((disk) => ['', '', '', '', `  ${disk}`]),
  ])
  context.write(
    `${table([['FINGERPRINT', 'STATE', 'ADDRESS', 'MAC', 'MODEL AND DISKS'], ...rows])}\n`,
  )
}

/** `words`: fingerprints; none stands for --all. */
export function chosen(
  machines: readonly Machine[],
  words: readonly string[],
  serials: readonly string[],
  isForced: boolean,
): Machine[] {
  const waiting = machines.filter(({ state }) => state === 'waiting')
  const isUsable = (disk: string): boolean =>
    /^\S+: blank /.test(disk) ||
    serials.some((serial) => disk.toUpperCase().endsWith(`SERIAL ${serial.toUpperCase()})`))
  const canInstall = ({ disks }: Machine): boolean => isForced || disks.some(isUsable)
  if (words.length === 0) return waiting.filter(canInstall)
  const named = words.map((word) => {
    const digits = word.toLowerCase().replaceAll('-', '')
    const found = waiting.find(({ fingerprint }) => fingerprint.replaceAll('-', '') === digits)
    if (found === undefined) {
      throw new ClusterError('USAGE', `no machine waits with the fingerprint ${word}`, {
        hint: 'give all 16 digits, as on its screen; see: cluster-os netboot list',
      })
    }
    if (canInstall(found)) return found
    throw new ClusterError('USAGE', `${found.fingerprint} has no blank disk`, {
      hint: 'name the disk to erase with --erase-disk SERIAL, or choose at its console with --force',
    })
  })
  return [...new Set(named)]
}

export async function accept(words: readonly string[], server: Server): Promise<void> {
  const { node, folder, hand, flags, context } = server
  const serials = checkedSerials([flags.eraseDisk ?? []].flat())
  // A machine that boots by cable needs no wifi password.
  const asked = {
    ...flags,
    mostJoins: '1',
    expires: '1d',
    wifi: false,
    hint: node.addresses.slice(0, 1),
  }
  const terms = seedTerms(asked, folder.cluster())
  const machines = chosen(await machinesOf(server), words, serials, flags.force === true)
  if (machines.length === 0) context.write('no machine with a blank disk is waiting\n')
  const taken = new Set(folder.seeds().map(({ body }) => body.name))
  for (const { fingerprint, key } of machines) {
    let name = `net-${fingerprint}`
    // After an attempt whose connection was lost.
    for (let count = 2; taken.has(name); count++) name = `net-${fingerprint}-${count}`
    const sealed = seal(issueSeed(name, terms, folder, hand), serials, key)
    await call(server, 'accept', fingerprint, sealed)
    context.write(`${fingerprint}: accepted; it installs, restarts and joins\n`)
  }
}
