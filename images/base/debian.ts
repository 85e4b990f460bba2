// A Debian 13 cloud image, made by mmdebstrap. It already holds the packages that provisioning
// asks for: installing them here is many times faster than in an emulated machine, and the build's
// guest then needs no network.
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ensureKeyring } from '../../tooling/keyring.ts'
import { mirrorFor } from '../../tooling/mirror.ts'
import { SERVICE_UNITS } from '../../tooling/node-contents.ts'
import { ensurePrograms } from '../../tooling/programs.ts'
import { CACHE, run, say, sha256Of } from '../../tooling/step.ts'
import { DEBIAN_PACKAGES } from '../packages.ts'
import type { BaseImage } from './base-image.ts'

const SUITE = 'trixie'
const COMPONENTS = 'main non-free-firmware'
const DEBIAN = 'http://deb.debian.org/debian'
const RECIPE = ['debian.ts', 'debian-disk', 'grub.cfg', '../boot-loader']

/** `pins`: the text of an apt preferences file. The result is cached by its recipe. */
export async function debianBase(pins: string): Promise<BaseImage> {
  const scripts = RECIPE.map((name) => readFileSync(join(import.meta.dirname, name), 'utf8'))
  const recipe = createHash('sha256').update(
    JSON.stringify([DEBIAN_PACKAGES, SERVICE_UNITS, pins, scripts]),
  )
  const file = join(CACHE, `debian13-${recipe.digest('hex').slice(0, 12)}.raw`)
  if (existsSync(file)) say(`using the cached base ${file}`)
  else await build(file, DEBIAN_PACKAGES, pins)
  return { file, sha256: await sha256Of(file), source: `mmdebstrap ${SUITE}`, hasPackages: true }
}

async function build(file: string, packages: readonly string[], pins: string): Promise<void> {
  await ensurePrograms({ mmdebstrap: 'mmdebstrap' })
  const mirror = mirrorFor('debian')
  const sources = [`deb ${mirror} ${SUITE} ${COMPONENTS}`]
  if (mirror === DEBIAN) sources.push(`deb ${mirror}-security ${SUITE}-security ${COMPONENTS}`)
  const work = `${file}.part`
  const root = join(work, 'root')
  await run(['rm', '-rf', '--one-file-system', work])
  mkdirSync(work, { recursive: true })
  writeFileSync(join(work, 'pins'), pins)
  say('building the Debian 13 base with mmdebstrap')
  const options = [
    '--variant=apt',
    `--keyring=${await ensureKeyring('debian', mirror)}`,
    `--include=${packages.join(',')}`,
    '--aptopt=Acquire::Languages "none"',
    '--setup-hook=mkdir -p "$1/etc/apt/preferences.d"; cp "$PINS" "$1/etc/apt/preferences.d/image"',
    `--customize-hook=chroot "$1" systemctl -q disable ${SERVICE_UNITS.join(' ')}`,
  ]
  await run(['mmdebstrap', ...options, SUITE, root, ...sources], {
    progress: /^I: (?:running apt|downloading|extracting|installing)/,
    env: { PINS: join(work, 'pins') },
    hint: 'check that the archive answers; LAB_MIRROR=URL names another',
  })
  say('writing the base disk')
  await run([join(import.meta.dirname, 'debian-disk'), root, join(work, 'disk.raw')])
  renameSync(join(work, 'disk.raw'), file)
  rmSync(work, { recursive: true })
}
