// A live stick, whose PCs run from memory as a cluster of their own: images/installer/live.
import { basename } from 'node:path'
import { parseDesired } from '../../cluster/config/document.ts'
import { readSigned } from '../../cluster/config/signed-file.ts'
import { isDay } from '../../cluster/config/users.ts'
import type { Seed } from '../../cluster/identity/files/seed-file.ts'
import { isLive, LIVE } from '../../cluster/services/first-choices.ts'
import { providerOf } from '../../cluster/services/providers.ts'
import { ClusterError } from '../../shared/errors.ts'
import { readText } from '../../shared/sys/files.ts'
import { fileBytes } from '../../shared/sys/large-files.ts'
import { nowS } from '../common/operator-keys.ts'
import { readIndex } from './packed.ts'
import { checkSource } from './sources.ts'
import type { Stick } from './stick.ts'

const TIMEZONE = providerOf('timezone')
const UNTIL = /^(?:none|(2\d{3}-\d\d-\d\d )?(?:[01]?\d|2[0-3]):[0-5]\d)$/

/** The files that lie beside the image. */
export function liveFilesOf(image: string): { root: string; starter: string; loaders: string } {
  const name = image.replace(/\.img\.zst$/, '-live')
  return { root: `${name}.squashfs`, starter: `${name}.img`, loaders: name + LIVE.loaders }
}

export function refusePermanent(services: readonly string[] | undefined): void {
  if (isLive(services)) return
  const why = 'each of its members gets all homes and secrets, and a borrowed PC must not'
  throw new ClusterError('USAGE', `a permanent cluster can have no live stick: ${why}`, {
    hint: 'give the live PCs a cluster of their own: cluster-os cluster init --live --name NAME',
  })
}

export function refuseLive(services: readonly string[] | undefined): void {
  if (!isLive(services)) return
  throw new ClusterError('USAGE', 'this is a live cluster, which has no installed machines', {
    hint: 'start its PCs from a stick of usb --live, or create another cluster',
  })
}

/** A time of day, with or without its date, or `none`. */
export function checkedUntil(text: string): string {
  const until = text.trim().replace(/(?<=\d)T(?=\d)/, ' ')
  const found = UNTIL.exec(until)
  const day = found?.[1]?.trim()
  if (found === null || (day !== undefined && !isDay(day))) {
    throw new ClusterError('USAGE', `${JSON.stringify(text)} is not an end time`, {
      hint: "write 18:00, '2027-01-31 18:00', or none",
    })
  }
  // That day is then over in every time zone.
  if (day === undefined || Date.parse(day) / 1000 + 36 * 3600 >= nowS()) return until
  throw new ClusterError('USAGE', `the end time ${until} has passed`, { hint: 'name a later one' })
}

/** The lines of live.txt that a PC needs before its agent runs. */
function termsOf(file: string, { operator }: Seed): string[] {
  const { signed, document } = readSigned(readText(file), file)
  if (signed === undefined || Buffer.compare(signed.body.signer, operator.body.operatorKey) !== 0) {
    throw new ClusterError('USAGE', `${file} is not signed by the operator who made the seed`, {
      hint: `make it with: cluster-os ${LIVE.role} prepare --out FILE`,
    })
  }
  const { roles, vars } = parseDesired(document, file)
  const read = (role: string, name: string): unknown => roles.get(role)?.vars[name] ?? vars[name]
  const [zone, until] = [read(TIMEZONE.role, TIMEZONE.setting), read(LIVE.role, LIVE.setting)]
  return [
    ...(typeof zone === 'string' && /^[\w/+-]+$/.test(zone) ? [`zone ${zone}`] : []),
    ...(typeof until === 'string' ? [`until ${checkedUntil(until)}`] : []),
  ]
}

const line = (name: string, file: string): string =>
  `file ${name} ${Math.floor(fileBytes(file) / 2 ** 20) + 1}`

type Carried = Pick<Stick, 'image' | 'artifacts' | 'packed'>

/** Without the files of services that are off, as all of them stay in memory. */
function packedInMemory({ image, packed }: Carried, services: readonly string[]) {
  const parts = readIndex(image)?.parts ?? []
  return [...packed]
    .map(([name, file]) => ({
      name,
      file,
      service: parts.find(({ files }) => files.includes(name))?.service,
    }))
    .filter(({ service }) => service === undefined || services.includes(service))
}

/** The file live.txt. `terms`: its lines for the time zone and the end. */
export function liveText(
  stick: Carried,
  services: readonly string[],
  terms: readonly string[],
): string {
  const lines = [
    'format 1',
    `made ${nowS()}`,
    ...terms,
    ...stick.artifacts.map((file) => line(`artifacts/${basename(file)}`, file)),
    ...packedInMemory(stick, services).map(
      ({ name, file, service }) =>
        line(`packed/${name}`, file) + (service === providerOf('pods').role ? ' pods' : ''),
    ),
  ]
  return lines.map((each) => `${each}\r\n`).join('')
}

export function liveStick(stick: Stick, seed: Seed, config: string | undefined): Stick {
  const { root, starter } = liveFilesOf(stick.image)
  for (const file of [root, starter]) checkSource(file)
  const { services = [] } = seed
  const packed = new Map(packedInMemory(stick, services).map(({ name, file }) => [name, file]))
  const texts = {
    'seed.yml': stick.texts['seed.yml'] ?? '',
    'live.txt': liveText(stick, services, config === undefined ? [] : termsOf(config, seed)),
    ...(config !== undefined && { 'cluster.yml': readText(config) }),
  }
  return { ...stick, isLive: true, installer: starter, image: root, packed, texts }
}
