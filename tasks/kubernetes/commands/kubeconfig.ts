// cluster-os kubeconfig: prints a node's access to Kubernetes, there or for the operator's machine.
import {
  ClusterError,
  type CommandContext,
  currentContact,
  escapeJson,
  escapeText,
  readTextIfThere,
  SshContact,
} from '../../../agent/src/cli/service-api.ts'
import { type Kubeconfig, openTunnel, serveTunnel, type TunnelFlags, withTunnel } from './tunnel.ts'

const STATE = '/var/lib/cluster-os-kubernetes'

export async function command(
  _words: readonly string[],
  flags: TunnelFlags & { readonly server?: string },
  context: CommandContext,
): Promise<number> {
  const { server, tunnel, stay } = flags
  if (tunnel !== undefined) return (stay === true ? serveTunnel : openTunnel)(flags, context)
  const contact = await currentContact()
  if (!(contact instanceof SshContact)) return printOwn(server, context)
  let text = ''
  const words = ['cluster-os', 'kubeconfig', ...(server === undefined ? [] : ['--server', server])]
  const code = await (await contact.shell()).show(words, {
    signal: context.signal,
    write: (part) => (text += part),
    writeError: (part) => context.writeError(escapeText(part)),
  })
  if (code !== 0) return code ?? 4
  const config = JSON.parse(text) as Kubeconfig
  const shown = server === undefined ? withTunnel(config, flags) : config
  context.write(`${escapeJson(JSON.stringify(shown, null, 2))}\n`)
  return 0
}

function printOwn(server: string | undefined, context: CommandContext): number {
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
