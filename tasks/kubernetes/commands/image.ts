// cluster-os image import: pins an image archive in the configuration, for every node to import.

import {
  activeConfig,
  addFile,
  applyDocument,
  ClusterError,
  type CommandContext,
  type ConfigFlags,
  fileKind,
  parseDesired,
  runProgram,
  waitLimitMs,
  withServices,
  withValue,
} from '../../../agent/src/cli/service-api.ts'

const LIST_MS = 30 * 60_000

export async function command(
  [, file]: readonly string[],
  flags: ConfigFlags,
  context: CommandContext,
): Promise<number> {
  waitLimitMs(flags)
  const hint = 'make one with: docker save -o image.tar NAME:TAG'
  if (file === undefined || fileKind(file) !== 'file') {
    throw new ClusterError('USAGE', `${file ?? 'the archive'} is missing`, { hint })
  }
  const { stdout } = await runProgram(['tar', '-tf', file], { timeoutMs: LIST_MS })
  if (!/^(?:\.\/)?(?:index|manifest)\.json$/m.test(stdout)) {
    throw new ClusterError('USAGE', `${file} is not an OCI or Docker image archive`, { hint })
  }
  const view = await activeConfig(flags, context)
  const text = view.documents.at(-1)?.text ?? ''
  const { roles } = withServices(parseDesired(text, 'the configuration'), view.services ?? [])
  if (roles.get('kubernetes')?.isOff !== false) {
    throw new ClusterError('DESIRED', 'no node would import it: the role kubernetes is off', {
      hint: 'switch it on in the configuration first',
    })
  }
  const sha256 = await addFile(file, flags, context)
  const path = ['roles', 'kubernetes', 'artifacts', `image_${sha256.slice(0, 12)}`]
  const document = withValue(text, path, `"${sha256}"`)
  parseDesired(document, 'the configuration')
  return applyDocument({ document, name: `image ${file}` }, view, flags, context)
}
