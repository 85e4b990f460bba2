// A wireless network for one guest: mac80211_hwsim and hostapd run inside it (see access-point).
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { $ } from '../../../tooling/command.ts'
import { ensureKeyring } from '../../../tooling/keyring.ts'
import { mirrorFor } from '../../../tooling/mirror.ts'
import { CACHE } from '../../../tooling/step.ts'
import { device } from './machine.ts'
import type { Workshop } from './workshop.ts'

/** For cloud-init's bootcmd. It does nothing in a guest without the volume. */
export const START_ACCESS_POINT =
  'if blkid -L AP; then mount -r -m -L AP /run/ap && /run/ap/access-point; fi'

/** The image has no hostapd, so the program comes on the volume. */
async function hostapd(): Promise<Buffer> {
  const [file, root] = [join(CACHE, 'hostapd'), join(CACHE, 'hostapd.part')]
  if (!existsSync(file)) {
    const mirror = mirrorFor('debian')
    const keyring = `--keyring=${await ensureKeyring('debian', mirror)}`
    rmSync(root, { recursive: true, force: true })
    await $`mmdebstrap --variant=extract --include=hostapd ${keyring} trixie ${root} ${mirror}`
    renameSync(join(root, 'usr/sbin/hostapd'), file)
    rmSync(root, { recursive: true })
  }
  return readFileSync(file)
}

export async function accessPoint(
  shop: Workshop,
  name: string,
  ssid: string,
  password: string,
): Promise<string[]> {
  const settings = [
    'interface=wlan1',
    'bridge=br0',
    'hw_mode=g',
    'channel=1',
    'wpa=2',
    'wpa_key_mgmt=WPA-PSK',
    'rsn_pairwise=CCMP',
    `ssid=${ssid}`,
    `wpa_passphrase=${password}`,
  ]
  const volume = await shop.volume(name, 'AP', {
    'access-point': readFileSync(join(import.meta.dirname, 'access-point')),
    hostapd: await hostapd(),
    'hostapd.conf': `${settings.join('\n')}\n`,
  })
  return device.volume('ap', volume)
}
