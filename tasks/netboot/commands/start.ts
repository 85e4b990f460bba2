// cluster-os netboot start: copies the image to the node, and has it served.
import { basename, resolve } from 'node:path'
import { checkSource, packedFor, verify } from '../../../agent/src/cli/image/sources.ts'
import { memberName } from '../../../agent/src/cli/node/health.ts'
import { sizeText } from '../../../agent/src/cluster/artifacts/store.ts'
import { parseDuration } from '../../../agent/src/cluster/identity/dates.ts'
import { escapeLine } from '../../../agent/src/engine/output/escape.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
import { fileBytes, LargeFile } from '../../../agent/src/shared/sys/large-files.ts'
import { refuseInterrupting } from './machines.ts'
import { call, type Server } from './server.ts'

const FILES = '/var/lib/cluster-os-netboot'
const MAX_SECONDS = 86_400

const refusal = (message: string, hint: string): ClusterError =>
  new ClusterError('USAGE', message, { hint })

export async function start(given: string, server: Server): Promise<void> {
  const { node, shell, folder, flags, context } = server
  const say = (line: string): void => context.write(`${escapeLine(line)}\n`)
  const time = flags.for ?? '2h'
  const seconds = parseDuration(time) ?? 0
  if (seconds < 1 || seconds > MAX_SECONDS) {
    throw refusal(`--for ${time} is not a time of up to 24h`, 'for example: --for 90m')
  }
  const address = flags.address ?? /^([\d.]+):/.exec(node.addresses[0] ?? '')?.[1]
  if (address === undefined)
    throw refusal('that node has no IPv4 address', 'name another: --node NAME')
  const image = resolve(given)
  if (!image.endsWith('.img.zst'))
    throw refusal(`${image} is not a node image`, 'its name ends in .img.zst')
  const loaders = image.replace(/\.img\.zst$/, '-netboot.tar')
  for (const file of [image, loaders]) checkSource(file)
  const environments = [flags.env ?? []].flat()
  const { own, packed, notes } = await packedFor(
    image,
    folder.cluster().services ?? [],
    environments,
  )
  notes.forEach(say)
  await call(server, 'check', address)
  await refuseInterrupting(server)
  say('verifying the image')
  const files = new Map([
    ['netboot.tar', loaders],
    ['node.img.zst', image],
    ...[...packed].map(([name, file]) => [`packed/${name}`, file] as const),
  ])
  const listed = [loaders, image, ...own]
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
    say(`copying ${basename(file)} (${sizeText(fileBytes(file))})`)
    await shell.upload(file, `${FILES}/${name}`)
  }
  if (lacking.length > 0 && (await missing()).length > 0) {
    throw new ClusterError('HOST_STATE', 'a file has arrived damaged', { hint: 'run this again' })
  }
  // A machine may have been accepted during the copy.
  await refuseInterrupting(server)
  await call(server, 'start', address, String(seconds))
  const there = flags.node === undefined ? '' : ` --node ${memberName(node)}`
  say(`${memberName(node)} serves the installer at ${address} for ${time}`)
  say(`boot the machines from the network, and then: cluster-os netboot list${there}`)
}
