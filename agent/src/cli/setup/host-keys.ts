// Shows the SSH host keys that are not known yet, and adds them to known_hosts if accepted.
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { keysOf, remember } from '../../engine/connection/host-key.ts'
import type { SshOptions } from '../../engine/connection/ssh-options.ts'
import { ClusterError } from '../../shared/errors.ts'
import { withPrivateFolder } from '../../shared/sys/files.ts'
import { type Login, sshOptionsOf } from '../remote/logins.ts'
import { RootShell } from '../remote/root-shell.ts'
import type { Dialog } from './dialog.ts'

const ANSWER_MS = 30_000

/** A key that differs from the known one is never offered: the login fails later. */
export async function trustHostKeys(logins: readonly Login[], dialog: Dialog): Promise<void> {
  const unknown = logins
    .map((login) => sshOptionsOf(login))
    .filter((options) => options.hostKeyChecking === 'yes' && keysOf(options).length === 0)
  const scanned = await Promise.all(
    unknown.map(async (options) => ({ options, key: await scan(options) })),
  )
  const found = scanned.flatMap(({ options, key }) => (key ? [{ options, key }] : []))
  if (found.length === 0) return
  dialog.say(
    'New host keys. To compare, run there: ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub',
  )
  for (const { options, key } of found) {
    const digest = createHash('sha256').update(key).digest('base64').replace('=', '')
    dialog.say(`  ${options.name}  SHA256:${digest}`)
  }
  const { flags, context } = dialog
  const answer = flags.acceptHostKeys
    ? 'yes'
    : await context.ask?.('Trust them (yes or no): ', false)
  if (!/^y(?:es)?$/i.test(answer?.trim() ?? '')) {
    throw new ClusterError('HOST_KEY', 'the host keys were not accepted', {
      hint: 'answer yes on a terminal, or add --accept-host-keys',
    })
  }
  for (const { options, key } of found) remember(options, key)
}

/** Connects without credentials. Undefined if the host does not answer, which the login reports. */
function scan(options: SshOptions): Promise<Buffer | undefined> {
  return withPrivateFolder(async (folder) => {
    const anonymous: SshOptions = {
      ...options,
      keyFiles: [],
      agent: undefined,
      hostKeyChecking: 'accept-new',
      knownHostsFiles: [join(folder, 'known_hosts')],
    }
    const shell = new RootShell(anonymous)
    await shell.read(':', ANSWER_MS).catch(() => undefined)
    shell.close()
    const [seen] = keysOf(anonymous)
    return seen && Buffer.from(seen.key, 'base64')
  })
}
