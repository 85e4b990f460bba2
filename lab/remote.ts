// Lets this machine operate the lab's cluster as an operator would a real one: a contact, and a file
// for the shell that points the command at the lab's keys.
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { quoteWord, quoteWords } from '../agent/src/engine/connection/quote.ts'
import { $ } from '../tooling/command.ts'
import type { NodeDescription } from './node.ts'
import { type Lab, ROOT } from './site.ts'

/** Returns the line that sets a shell up for it. */
export async function setUpRemote(lab: Lab, contact: NodeDescription): Promise<string> {
  const [bin, file] = [join(lab.folder, 'bin'), join(lab.folder, 'env')]
  const command = join(bin, 'cluster-os')
  mkdirSync(bin, { recursive: true })
  rmSync(command, { force: true })
  symlinkSync(join(ROOT, 'agent/cluster-os.mjs'), command)
  const settings = {
    CLUSTER_OS_HOME: join(lab.folder, 'operator/.cluster-os'),
    CLUSTER_OS_PASSWORD_FILE: join(lab.folder, 'operator/password'),
  }
  const lines = Object.entries(settings).map(([name, path]) => `export ${name}=${quoteWord(path)}`)
  writeFileSync(file, [...lines, `export PATH=${quoteWord(bin)}:"$PATH"`, ''].join('\n'))
  const options = quoteWords(['-i', lab.privateKey, '-o', `UserKnownHostsFile=${lab.knownHosts}`])
  const env = { ...process.env, ...settings }
  await $({ env })`${command} members --via ${`root@${contact.ipv4}`} --via-options ${options}`
  return `. ${quoteWord(relative(ROOT, file))}`
}
