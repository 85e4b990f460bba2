// cluster-os netboot start: copies the image to the node, and has it served.

import { basename, resolve } from 'node:path'
import {
  ClusterError,
  checkSource,
  escapeLine,
  fileBytes,
  isLive,
  LargeFile,
  liveFilesOf,
  memberName,
  packedFor,
  parseDuration,
  sizeText,
  verify,
} from '../../../agent/src/cli/service-api.ts'
import { refuseInterrupting } from './machines.ts'
import { call, type Server } from './server.ts'

const FILES = '/var/lib/cluster-os-netboot'
const LIVE_ROOT = '/run/cluster-os-image/root.squashfs'
const HASH_MS = 600_000
const MAX_SECONDS = 86_400

const refusal = (message: string, hint: string): ClusterError =>
  new ClusterError('USAGE', message, { hint })

const say = ({ write }: Server['context'], line: string): void => write(`${escapeLine(line)}\n`)

/** What the node has to get, by its name there, and which of these files SHA256SUMS lists. */
interface Served {
  readonly files: ReadonlyMap<string, string>
  readonly listed: readonly string[]
}

async function installerFiles(image: string, { folder, flags, context }: Server): Promise<Served> {
  const loaders = image.replace(/\.img\.zst$/, '-netboot.tar')
  for (const file of [image, loaders]) checkSource(file)
  const { services = [] } = folder.cluster()
  const { own, packed, notes } = await packedFor(image, services, [flags.env ?? []].flat())
  for (const note of notes) say(context, note)
  const files = new Map([
    ['netboot.tar', loaders],
    ['node.img.zst', image],
    ...[...packed].map(([name, file]) => [`packed/${name}`, file] as const),
  ])
  return { files, listed: [loaders, image, ...own] }
}

/** A live node serves the system that it runs, and the members share their environments. */
async function liveFiles(image: string, { shell, flags }: Server): Promise<Served> {
  if (flags.env !== undefined) {
    throw refusal('--env is not for a live cluster', 'add it with: cluster-os env add')
  }
  const { root, loaders } = liveFilesOf(image)
  for (const file of [root, loaders]) checkSource(file)
  if (!(await shell.read(`sha256sum ${LIVE_ROOT}`, HASH_MS)).startsWith(verify(root))) {
    throw refusal('that node runs another image', 'name the image that the stick was made from')
  }
  return { files: new Map([['netboot.tar', loaders]]), listed: [loaders] }
}

async function copyImage(given: string, address: string, server: Server): Promise<void> {
  const { shell, folder, context } = server
  const image = resolve(given)
  if (!image.endsWith('.img.zst'))
    throw refusal(`${image} is not a node image`, 'its name ends in .img.zst')
  const isForLive = isLive(folder.cluster().services)
  const { files, listed } = await (isForLive ? liveFiles : installerFiles)(image, server)
  await call(server, 'check', address)
  await refuseInterrupting(server)
  say(context, 'verifying the image')
  const wanted = [...files].map(([name, file]) => {
    const sha256 = listed.includes(file) ? verify(file) : new LargeFile(file).digest('sha256')
    return [name, { sha256, bytes: fileBytes(file) }] as const
  })
  const missing = async (): Promise<string[]> =>
    JSON.parse(
      await call(server, 'missing', JSON.stringify(Object.fromEntries(wanted))),
    ) as string[]
  const lacking = await missing()
  for (const [name, file] of [...files].filter(([each]) => lacking.includes(each))) {
    context.signal.throwIfAborted()
    say(context, `copying ${basename(file)} (${sizeText(fileBytes(file))})`)
    await shell.upload(file, `${FILES}/${name}`)
  }
  if (lacking.length > 0 && (await missing()).length > 0) {
    throw new ClusterError('HOST_STATE', 'a file has arrived damaged', { hint: 'run this again' })
  }
}

/** Without an image, only PCs that have started from the ready stick can ask. */
export async function start(given: string | undefined, server: Server): Promise<void> {
  const { node, folder, flags, context } = server
  const time = flags.for ?? '2h'
  const seconds = parseDuration(time) ?? 0
  if (seconds < 1 || seconds > MAX_SECONDS) {
    throw refusal(`--for ${time} is not a time of up to 24h`, 'for example: --for 90m')
  }
  const address = flags.address ?? /^([\d.]+):/.exec(node.addresses[0] ?? '')?.[1]
  if (address === undefined)
    throw refusal('that node has no IPv4 address', 'name another: --node NAME')
  if (given !== undefined) await copyImage(given, address, server)
  else if (flags.env !== undefined)
    throw refusal('--env needs an image', 'name it, or leave --env out')
  // A machine may have been accepted during the copy.
  await refuseInterrupting(server)
  await call(server, 'start', address, String(seconds), ...(given === undefined ? ['sticks'] : []))
  const there = flags.node === undefined ? '' : ` --node ${memberName(node)}`
  const system = isLive(folder.cluster().services) ? 'the live system' : 'the installer'
  const [what, how] =
    given === undefined
      ? ['takes new PCs', 'start them from the stick, choose "Join"']
      : [`serves ${system}`, 'boot the machines from the network']
  say(context, `${memberName(node)} ${what} at ${address} for ${time}`)
  say(context, `${how}, and then: cluster-os netboot list${there}`)
}
