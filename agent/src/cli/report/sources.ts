// The fixed list of what a report reads on each machine. It needs only a shell there, so it works
// with any release, and without the package.
import { SERVICE_FACTS } from '../../cluster/services/builtin-roles.ts'
import { quoteWord } from '../../engine/connection/quote.ts'

/** Runs a script as root on one machine, and returns its output. */
export type Read = (script: string) => Promise<string>

const COMMAND_LIMIT_S = 30
const MAX_BYTES = 2 ** 20
const MAX_UNITS = 200
const JOURNAL = 'journalctl --no-pager --quiet --utc --no-hostname -o short-iso -n 2000'

const SOURCES: Readonly<Record<string, readonly string[]>> = {
  'status.txt': ['cluster-os status --verbose', 'cluster-os members', 'cluster-os roles'],
  'doctor.txt': ['cluster-os doctor'],
  'metrics.txt': ['cluster-os metrics'],
  'versions.txt': [
    'cluster-os version',
    'cut -c 1-12 /usr/lib/cluster-os/digest',
    'uname -a',
    'cat /etc/os-release',
    'dpkg --audit',
    'dpkg-query --show',
  ],
  'hardware.txt': [
    'cd /sys/class/dmi/id && grep . sys_vendor product_name bios_version bios_date',
    'systemd-detect-virt',
    'lscpu',
    'head -n 20 /proc/meminfo',
    'lsblk -o NAME,TYPE,SIZE,ROTA,TRAN,MODEL,FSTYPE',
    'lspci -nnk 2>/dev/null || grep -E "^(PCI_ID|DRIVER)=" /sys/bus/pci/devices/*/uevent',
  ],
  'system.txt': [
    'cat /proc/uptime /proc/loadavg',
    'timedatectl',
    'df -h / /var /tmp',
    'systemctl --failed --no-pager',
  ],
  'network.txt': ['ip -s address', 'ip route', 'ip -6 route', 'ss -lntu', 'wg show cos0'],
  'logs/kernel.txt': [`${JOURNAL} --dmesg --priority warning`],
}

const PREFIXES = SERVICE_FACTS.flatMap(({ log_units = [] }) => log_units)
/** Instances of other templates serve single users. */
const UNIT = new RegExp(
  `^(?:(?:cluster-os|cos0|systemd-networkd|${PREFIXES.join('|')})[\\w:-]*|cluster-os-wifi@\\w+)\\.service$`,
)
/** A user's job can log under the unit that started it, so only system accounts' lines are read. */
const SYSTEM_UIDS = `$(awk -F : '$3 < 1000 || $3 >= 60000 && $3 < 65534 { print "_UID=" $3 }' /etc/passwd)`

/** Adds each file as it is read, so that a lost connection keeps the earlier ones. */
export async function readSources(read: Read, files: Map<string, string>): Promise<void> {
  for (const [name, commands] of Object.entries(SOURCES)) {
    for (const command of commands) {
      files.set(name, `${files.get(name) ?? ''}$ ${command}\n${await outputOf(command, read)}\n`)
    }
  }
  const listed = await outputOf('journalctl -F _SYSTEMD_UNIT; journalctl -F UNIT', read)
  // Each run of a role has a unit with a random suffix.
  const units = listed
    .split('\n')
    .filter((unit) => UNIT.test(unit))
    .map((unit) => unit.replace(/([:-])[0-9a-f]{8}[0-9a-f-]*\.service$/, '$1*'))
  for (const unit of [...new Set(units)].toSorted().slice(0, MAX_UNITS)) {
    const log = await outputOf(`${JOURNAL} -u ${quoteWord(unit)} ${SYSTEM_UIDS}`, read)
    files.set(`logs/${unit.replace('.service', '').replace(/.\*/, '.runs')}.txt`, log)
  }
}

async function outputOf(command: string, read: Read): Promise<string> {
  const limited = `LC_ALL=C.UTF-8 timeout -v -k 5 ${COMMAND_LIMIT_S} sh -c ${quoteWord(command)}`
  const output = await read(`${limited} 2>&1 </dev/null | tail -c ${MAX_BYTES}`)
  // Half of a secret would not be recognised.
  return Buffer.byteLength(output) < MAX_BYTES ? output : output.replace(/.*/, '(truncated)')
}
