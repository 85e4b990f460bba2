// For cluster-os doctor: finds a missing time source, and another machine with this node's address.
import type { Diagnosis } from '../../cluster/agent/control/doctor.ts'
import { isOurs } from '../../cluster/node/interfaces.ts'
import { fileKind } from '../../shared/sys/files.ts'
import { runProgram } from '../../shared/sys/process.ts'

const LIMIT = { timeoutMs: 10_000 }
/** A node that serves its own clock announces this stratum or a higher one. */
const LOCAL_STRATUM = 10

interface Link {
  readonly ifname: string
  readonly address?: string
  readonly addr_info: readonly { readonly family: string; readonly local: string }[]
}

/** `tracking` is the output of `chronyc -c tracking`, which is empty if chrony is not running. */
export function missingTimeSource(tracking: string): Diagnosis[] {
  const stratum = Number(tracking.split(',')[2] ?? 1)
  if (stratum > 0 && stratum < LOCAL_STRATUM) return []
  return [
    {
      what: "no time server answers, so the time is only as good as one machine's clock",
      mend: "name the site's: cluster-os config set roles.system.vars.system_time_servers '[NAME]'",
      isNote: true,
    },
  ]
}

/** Notes only, because some switches and access points answer ARP for their clients. */
async function addressConflicts(): Promise<Diagnosis[]> {
  const links = JSON.parse((await runProgram(['ip', '-j', 'address'], LIMIT)).stdout) as Link[]
  const probe = async (ifname: string, address: string): Promise<Diagnosis[]> => {
    const argv = ['busybox', 'arping', '-D', '-c', '1', '-w', '1', '-I', ifname, address] as const
    const other = /\[([\da-f:]+)\]/.exec((await runProgram(argv, LIMIT)).stdout)?.[1]
    // This machine's wifi and cable may be on one network.
    if (other === undefined || links.some((link) => link.address === other)) return []
    const what = `address conflict: the machine ${other} also answers for ${address} on ${ifname}`
    const mend = 'give one of the two another address, or take it out of the DHCP range'
    return [{ what, mend, isNote: true }]
  }
  const probes = links
    .filter(({ ifname }) => isOurs(ifname))
    .flatMap(({ ifname, addr_info: addresses }) =>
      addresses.filter(({ family }) => family === 'inet').map(({ local }) => probe(ifname, local)),
    )
  return (await Promise.all(probes)).flat()
}

/** Only on a node. A check whose program is missing finds nothing. */
export async function networkNotes(): Promise<Diagnosis[]> {
  if (fileKind('/sys/class/net/cos0/flags') === undefined) return []
  const time = runProgram(['chronyc', '-c', 'tracking'], LIMIT)
  const checks = [time.then(({ stdout }) => missingTimeSource(stdout)), addressConflicts()]
  return (await Promise.all(checks.map((check) => check.catch(() => [])))).flat()
}
