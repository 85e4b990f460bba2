// cluster-os kubeconfig, kubernetes and image: what an operator does to Kubernetes beyond kubectl.
import { join } from 'node:path'
import { parseDesired, withServices } from '../../cluster/config/document.ts'
import { withValue } from '../../cluster/config/edit.ts'
import { SHARED_FOLDER } from '../../cluster/services/builtin-roles.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { fileKind, readTextIfThere } from '../../shared/sys/files.ts'
import { runOnTerminal, runProgram } from '../../shared/sys/process.ts'
import { IMAGE_ACTIONS, KUBERNETES_ACTIONS } from '../common/options.ts'
import { actionOf, refuseStray } from '../common/subcommands.ts'
import { addFile } from '../config/artifact.ts'
import { activeConfig, applyDocument, type ConfigFlags } from '../config/config-apply.ts'
import { waitLimitMs } from '../node/services.ts'

export interface KubeconfigFlags {
  readonly server?: string
}

export interface KubernetesFlags {
  readonly snapshot?: string
}

export const STATE = '/var/lib/cluster-os-kubernetes'
const TOOL = join(SHARED_FOLDER, 'tasks/kubernetes/cluster-os-kubernetes')
const LIST_MS = 30 * 60_000

export function isServerHere(): boolean {
  const member = JSON.parse(readTextIfThere(`${STATE}/member.json`) ?? '{}') as object
  return 'is_server' in member && member.is_server === true
}

export function kubeconfigCommand({ server }: KubeconfigFlags, context: CommandContext): number {
  const text = readTextIfThere(`${STATE}/kubectl.conf`)
  if (text === undefined) {
    throw new ClusterError('USAGE', 'this machine has not joined Kubernetes', {
      hint: 'run it as root on one of the servers that cluster-os status names',
    })
  }
  if (!isServerHere()) {
    context.writeError("this is a worker's access; a server gives an administrator's\n")
  }
  const config: unknown = JSON.parse(text, (key, value: unknown) =>
    key === 'server' ? (server ?? value) : value,
  )
  context.write(`${JSON.stringify(config, null, 2)}\n`)
  return 0
}

export async function kubernetesCommand(
  action: string | undefined,
  flags: KubernetesFlags,
): Promise<number> {
  const act = actionOf('kubernetes', action, KUBERNETES_ACTIONS)
  refuseStray(`kubernetes ${act}`, { snapshot: ['recover'] }, flags)
  if (fileKind(TOOL) !== 'file') {
    throw new ClusterError('USAGE', `kubernetes ${act} works on a node`, {
      hint: 'run it there as root',
    })
  }
  return (await runOnTerminal([TOOL, act, ...(flags.snapshot ? [flags.snapshot] : [])])) ?? 1
}

export async function imageCommand(
  [action, file]: readonly string[],
  flags: ConfigFlags,
  context: CommandContext,
): Promise<number> {
  actionOf('image', action, IMAGE_ACTIONS)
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
