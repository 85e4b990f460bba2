// Ubuntu Server's cloud image: the current build of 24.04, verified by Canonical's signed checksums.
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ClusterError } from '../../agent/src/shared/errors.ts'
import { $ } from '../../tooling/command.ts'
import { ensureKeyring } from '../../tooling/keyring.ts'
import { mirrorFor } from '../../tooling/mirror.ts'
import { ensurePrograms } from '../../tooling/programs.ts'
import { CACHE, say, sha256Of } from '../../tooling/step.ts'
import type { BaseImage } from './base-image.ts'

export interface CloudRelease {
  /** The folder with the image, SHA256SUMS and SHA256SUMS.gpg. */
  readonly url: string
  readonly fingerprint: string
  readonly keyring: () => Promise<string>
  readonly cache: string
}

export const CLOUD_IMAGE = 'ubuntu-24.04-server-cloudimg-amd64.img'
const KEYRING = '/usr/share/keyrings/ubuntu-cloudimage-keyring.gpg'
const NOBLE = 'https://cloud-images.ubuntu.com/releases/noble/release'

export const UBUNTU: CloudRelease = {
  url: process.env['UBUNTU_URL'] || NOBLE,
  fingerprint: 'D2EB44626FDDC30B513D5BB71A5D6C4C7DB87C81',
  keyring: async () => {
    if (existsSync(KEYRING)) return KEYRING
    // Ubuntu's keyring package has both files.
    const archive = await ensureKeyring('ubuntu', mirrorFor('ubuntu'))
    return join(dirname(archive), 'ubuntu-cloudimage-keyring.gpg')
  },
  cache: join(CACHE, 'ubuntu2404'),
}

export async function ubuntuBase(release: CloudRelease = UBUNTU): Promise<BaseImage> {
  await ensurePrograms({ curl: 'curl', gpgv: 'gpgv' })
  mkdirSync(release.cache, { recursive: true })
  const sha256 = await signedSum(release)
  const file = join(release.cache, CLOUD_IMAGE)
  if (!existsSync(file) || (await sha256Of(file)) !== sha256) {
    say(`downloading ${release.url}/${CLOUD_IMAGE}`)
    await download(release, CLOUD_IMAGE, true)
    if ((await sha256Of(file)) !== sha256) {
      rmSync(file)
      throw refusal(`${CLOUD_IMAGE} does not match its signed checksum`)
    }
  }
  return { file, sha256, source: `${release.url}/${CLOUD_IMAGE}`, hasPackages: false }
}

async function signedSum(release: CloudRelease): Promise<string> {
  const sums = await download(release, 'SHA256SUMS')
  const signature = await download(release, 'SHA256SUMS.gpg')
  const options = ['--status-fd', '1', '--keyring', await release.keyring()]
  const checked = await $({ nothrow: true })`gpgv ${options} ${signature} ${sums}`
  const valid = new RegExp(`^\\[GNUPG:\\] VALIDSIG .*${release.fingerprint}$`, 'm')
  if (checked.exitCode !== 0 || !valid.test(checked.stdout)) {
    throw refusal(`SHA256SUMS is not signed by the key ${release.fingerprint}`)
  }
  const lines = readFileSync(sums, 'utf8').split('\n')
  const listed = lines.find((line) => line.slice(66) === CLOUD_IMAGE)
  if (listed === undefined) throw refusal(`SHA256SUMS does not list ${CLOUD_IMAGE}`)
  return listed.slice(0, 64)
}

function refusal(message: string): ClusterError {
  return new ClusterError('LAB', message, {
    hint: 'UBUNTU_URL=URL names a mirror of 24.04, the only release for the image',
  })
}

async function download(release: CloudRelease, name: string, isLong = false): Promise<string> {
  const [url, file] = [`${release.url}/${name}`, join(release.cache, name)]
  const options = ['-fL', '--connect-timeout', '20', isLong ? '--progress-bar' : '-sS']
  const curl = $({ nothrow: true, quiet: !isLong })
  const fetched = await curl`curl ${options} -o ${`${file}.part`} ${url}`
  if (fetched.exitCode !== 0) {
    const said = fetched.stderr.trim().split('\n').at(-1)
    throw new ClusterError('LAB', `Ubuntu's cloud image cannot be fetched from ${url}: ${said}`, {
      hint: "make image BASE=debian13 builds from Debian's archive instead; UBUNTU_URL=URL names a mirror",
    })
  }
  renameSync(`${file}.part`, file)
  return file
}
