// cluster-os first-boot: applies the parts of a seed that configure the node image, its wireless
// network and root's SSH keys. It runs before the agent, which removes the seed.
import { pbkdf2Sync } from 'node:crypto'
import { dirname, join } from 'node:path'
import { readSeed, type Wifi } from '../../cluster/identity/files/seed-file.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { writeDurable } from '../../shared/sys/durable-write.ts'
import { makeFolders, readTextIfThere } from '../../shared/sys/files.ts'

export interface FirstBootFlags {
  readonly root?: string
}

const SEED = 'etc/cluster-os/seed.yml'
/** Read by cluster-os-wifi@.service; the image has its default network there. */
const WIFI = 'etc/wpa_supplicant/cluster-os.conf'
const ROOT_KEYS = 'root/.ssh/authorized_keys'

export function firstBootCommand({ root = '/' }: FirstBootFlags, context: CommandContext): number {
  const { wifi, sshKeys = [] } = readSeed(join(root, SEED))
  if (wifi !== undefined) {
    putPrivate(join(root, WIFI), supplicantConfig(wifi))
    context.write(`wifi: ${wifi === 'off' ? wifi : escapeLine(wifi.ssid)}\n`)
  }
  const before = (readTextIfThere(join(root, ROOT_KEYS)) ?? '').split('\n').filter(Boolean)
  const added = sshKeys.filter((key) => !before.includes(key))
  if (added.length > 0) {
    putPrivate(join(root, ROOT_KEYS), `${[...before, ...added].join('\n')}\n`)
    context.write(`SSH keys added for root: ${added.length}\n`)
  }
  return 0
}

function putPrivate(file: string, text: string): void {
  makeFolders(dirname(file))
  writeDurable(file, Buffer.from(text), 0o600)
}

const hex = (text: string): string => Buffer.from(text).toString('hex')

/** Every value is hexadecimal, so no name or password can change the file's structure. */
function supplicantConfig(wifi: Wifi | 'off'): string {
  const head =
    '# Written by cluster-os first-boot, from the seed.\nctrl_interface=/run/wpa_supplicant\n'
  if (wifi === 'off') return head
  const { ssid, password } = wifi
  // 64 digits are the key itself, which WPA3 cannot use. The formula is IEEE 802.11, annex J.4.1.
  const security =
    password.length === 64
      ? ['key_mgmt=WPA-PSK WPA-PSK-SHA256', `psk=${password}`]
      : [
          'key_mgmt=WPA-PSK WPA-PSK-SHA256 SAE',
          `psk=${pbkdf2Sync(password, ssid, 4096, 32, 'sha1').toString('hex')}`,
          `sae_password=${hex(password)}`,
        ]
  const lines = [`ssid=${hex(ssid)}`, 'scan_ssid=1', 'ieee80211w=1', ...security]
  return `${head}network={\n${lines.map((line) => `  ${line}\n`).join('')}}\n`
}
