// cluster-os kubeconfig: prints this node's access to Kubernetes.
import type { CommandContext } from '../../../agent/src/engine/api/context.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
import { readTextIfThere } from '../../../agent/src/shared/sys/files.ts'

const STATE = '/var/lib/cluster-os-kubernetes'

export async function command(
  _words: readonly string[],
  { server }: { readonly server?: string },
  context: CommandContext,
): Promise<number> {
  const text = readTextIfThere(`${STATE}/kubectl.conf`)
  if (text === undefined) {
    throw new ClusterError('USAGE', 'this machine has not joined Kubernetes', {
      hint: 'run it as root on one of the servers that cluster-os status names',
    })
  }
  const member = JSON.parse(readTextIfThere(`${STATE}/member.json`) ?? '{}') as object
  if (!('is_server' in member && member.is_server === true)) {
    context.writeError("this is a worker's access; a server gives an administrator's\n")
  }
  const config: unknown = JSON.parse(text, (key, value: unknown) =>
    key === 'server' ? (server ?? value) : value,
  )
  context.write(`${JSON.stringify(config, null, 2)}\n`)
  return 0
}
