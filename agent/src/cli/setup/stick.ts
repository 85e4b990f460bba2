// The questions and steps that end with an installer stick.

import { dirname, join } from 'node:path'
import { isPassphrase, isSsid } from '../../cluster/identity/files/seed-file.ts'
import { DISTRIBUTION } from '../../cluster/services/first-choices.ts'
import { ownUid } from '../../shared/sys/durable-write.ts'
import { fileKind, listFolder, readText, workFolder, writeAtomic } from '../../shared/sys/files.ts'
import { sizeText } from '../../shared/text/size.ts'
import { installationFolder } from '../common/installed-program.ts'
import { placeOf } from '../common/operator-keys.ts'
import { secretLine } from '../common/password-prompt.ts'
import { checkDevice, readDevice, removableDevices } from '../image/device.ts'
import { packedFor } from '../image/sources.ts'
import { stickBytes } from '../image/stick.ts'
import { checkTools } from '../image/tools.ts'
import { checkFile, installerOf } from '../image/usb.ts'
import { type Dialog, oneOf, refuse } from './dialog.ts'
import type { Target } from './keys.ts'
import type { Step } from './steps.ts'
import { checkProgram, checkSpace, withOwnNode } from './workstation.ts'

/** The id of the last step. */
export const STICK_WRITTEN = 'stick'

const BASE = 'debian13'
/** Estimates: a base of 4 GB, the disk and its files of 5 GB each, and the packed results. */
const BUILD_BYTES = 20 * 2 ** 30
const USUAL_STICK_BYTES = 3 * 2 ** 30

const findCheckout = (): string | undefined =>
  [workFolder(), installationFolder()].find((at) => fileKind(join(at, 'images/images.mk')))

function builtImage(checkout: string): string {
  const { version } = JSON.parse(readText(join(checkout, 'package.json'))) as { version: string }
  return join(checkout, 'dist/image', BASE, `cluster-os-${version}-${BASE}-amd64.img.zst`)
}

export async function askStick(target: Target, dialog: Dialog): Promise<void> {
  const { flags, state } = dialog
  const bytes = await askImage(target, dialog)
  if ((flags.out ?? state.answers.out) === undefined) {
    for (const { path, size, model } of await removableDevices()) {
      dialog.say(`  ${path}  ${sizeText(size)}  ${model ?? ''}`)
    }
  }
  await dialog.answer('out', {
    text: 'Device of the stick, which will be erased, or a new file',
    check: async (answer) => {
      const path = placeOf(dialog.path(answer))
      if (fileKind(path) === 'other') {
        checkDevice(await readDevice(path), bytes)
        if (ownUid() !== 0) checkProgram('sudo', 'writing a device')
      } else {
        checkFile(path, flags)
        checkSpace(dirname(path), bytes, 'the stick')
      }
      return path
    },
  })
  const network = await dialog.answer('network', {
    text: 'Network of the machines (wired or wifi)',
    proposal: 'wired',
    check: oneOf('wired', 'wifi'),
  })
  if (network === 'wired') return
  const hint = '1 to 32 bytes without control characters'
  await dialog.answer('wifiSsid', {
    text: 'Name of the wifi network',
    check: (name) => (isSsid(name) ? name : refuse(`${name} is not a valid network name`, hint)),
  })
}

/** Returns the size of the stick. */
async function askImage({ services }: Target, dialog: Dialog): Promise<number> {
  const checkout = findCheckout()
  const here = listFolder(workFolder()).findLast((name) => name.endsWith(`${BASE}-amd64.img.zst`))
  const answer = await dialog.answer('image', {
    text: `Node image (.img.zst)${checkout ? ', or build to make it in about 50 minutes' : ''}`,
    proposal: here ?? (checkout && 'build'),
    check: (text) => {
      if (text === 'build') checkBuild(checkout)
      else installerOf(dialog.path(text))
      return text === 'build' ? text : dialog.path(text)
    },
  })
  // The build installs the programs that write a stick.
  if (answer === 'build') return USUAL_STICK_BYTES
  checkTools()
  const { packed } = await packedFor(answer, services)
  const files = { image: answer, installer: installerOf(answer), packed }
  return stickBytes({ ...files, artifacts: [], texts: {} })
}

function checkBuild(checkout: string | undefined): void {
  const purpose = 'building the image'
  if (checkout === undefined || process.platform !== 'linux' || process.arch !== 'x64') {
    const hint = 'run setup in one, or name the image of a release'
    refuse(`${purpose} needs a checkout of Cluster-OS on x86-64 Linux`, hint)
  }
  const programs = ['make', 'apt-get', ...(ownUid() === 0 ? [] : ['sudo'])]
  for (const program of programs) checkProgram(program, purpose)
  if (fileKind(builtImage(checkout)) === undefined) checkSpace(checkout, BUILD_BYTES, purpose)
}

/** `folder`: private and temporary, for the seed and the wifi password. `more`: flags of `usb`. */
export function stickSteps(
  target: Target,
  folder: string,
  dialog: Dialog,
  more: readonly string[] = [],
): Step[] {
  const { image = '', out = '', network, wifiSsid = '', sshKey = '' } = dialog.state.answers
  const [seed, passwordFile] = [join(folder, 'seed.yml'), join(folder, 'wifi')]
  const isWifi = network === 'wifi'
  const wifi = isWifi
    ? ['--wifi-ssid', wifiSsid, '--wifi-password-file', passwordFile]
    : ['--no-wifi']
  const terms = [...wifi, '--ssh-key', sshKey, ...target.words]
  const checkout = findCheckout() ?? ''
  const distribution = `${DISTRIBUTION.role.toUpperCase()}=${target.distribution}`
  const build: Step = {
    title: 'build the node image, unless it is up to date',
    argv: [...withOwnNode(), 'make', '-C', checkout, 'image', `BASE=${BASE}`, distribution],
    needsRoot: true,
  }
  const source = image === 'build' ? builtImage(checkout) : image
  const force = dialog.flags.force === true ? ['--force'] : []
  return [
    ...(image === 'build' ? [build] : []),
    {
      title: 'create a join token',
      argv: ['cluster-os', 'seed', 'create', '-o', seed, ...terms],
      advice: /Any machine with this file[^]*/,
      prepare: async () => {
        if (isWifi) writeAtomic(passwordFile, Buffer.from(await wifiPassword(dialog)), 0o600)
        return undefined
      },
    },
    {
      title: 'write the stick',
      id: STICK_WRITTEN,
      isAtomic: true,
      argv: ['cluster-os', 'usb', source, '--seed', seed, '-o', out, ...more, ...force],
      needsRoot: fileKind(out) === 'other',
    },
  ]
}

function wifiPassword(dialog: Dialog): Promise<string> {
  const { flags, context } = dialog
  const file = flags.wifiPasswordFile
  if (file === undefined && context.ask === undefined) {
    refuse('setup needs --wifi-password-file', 'give the flag, or run it on a terminal to be asked')
  }
  return dialog.retry(async () => {
    const password = file ? secretLine(file) : await context.askSecret('Wifi password: ')
    if (!isPassphrase(password)) {
      const hint = '8 to 63 printable ASCII characters, or 64 hexadecimal digits'
      refuse('that is not a valid wifi password', hint)
    }
    // A typing error would show only after the machines were installed.
    if (file || (await context.askSecret('Confirm password: ')) === password) return password
    return refuse('the passwords do not match', 'try again')
  }, file === undefined)
}
