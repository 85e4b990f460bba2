// Ansible's other flags: aliases of ours, flags that have no effect here, and flags that are
// refused by name.
import { ClusterError } from '../../shared/errors.ts'

/** Other names of a flag. */
const ALIASES: Readonly<Record<string, string>> = {
  '--key-file': '--private-key',
  '--inventory-file': '--inventory',
  '--vault-pass-file': '--vault-password-file',
  '--ask-vault-password': '--ask-vault-pass',
  '--ssh-extra-args': '--ssh-common-args',
}

/** There is no cache between runs to flush. */
const WITHOUT_EFFECT: readonly string[] = ['--flush-cache']

const REFUSED: Readonly<Record<string, string>> = {
  '--module-path': 'modules in Python cannot be loaded; see: cluster-os doc',
  '-M': 'modules in Python cannot be loaded; see: cluster-os doc',
  '--scp-extra-args': 'files go through the shell or sftp: give --ssh-common-args',
  '--sftp-extra-args': 'files go through the shell or sftp: give --ssh-common-args',
  '--connection-password-file': 'use -k to be asked, or a key',
  '--become-password-file': 'use -K to be asked, or ansible_become_password in a vault',
  '--background': 'write a playbook with async, or limit the wait with --task-timeout',
  '-B': 'write a playbook with async, or limit the wait with --task-timeout',
  '--poll': 'write a playbook with async and poll',
  '-P': 'write a playbook with async and poll',
  '--one-line': 'use --output jsonl',
  '-o': 'use --output jsonl',
  '--tree': 'use --output json',
  '--export': 'use --list, or --graph --vars for the variables of each group',
  '--toml': 'use --list for JSON, or --yaml',
  '--playbook-dir': 'change to that folder first',
  '--check': 'it is for run and exec; plan never changes anything',
  '-C': 'it is for run and exec; plan never changes anything',
  '--limit': 'it is for commands that connect to hosts; inventory has --host and --graph GROUP',
  '-l': 'it is for commands that connect to hosts; inventory has --host and --graph GROUP',
  '--sudo': 'use --become',
  '--su': 'use --become --become-method su',
}

/** The word as we spell it; undefined for a flag without effect. USAGE for one that is refused. */
export function respelt(word: string, known: ReadonlySet<string>): string | undefined {
  const [, flag = word, rest = ''] = /^(--?[A-Za-z][\w-]*)(=[\s\S]*)?$/.exec(word) ?? []
  if (WITHOUT_EFFECT.includes(flag)) return undefined
  const alias = Object.hasOwn(ALIASES, flag) ? ALIASES[flag] : undefined
  if (alias !== undefined && known.has(alias)) return `${alias}${rest}`
  const why = Object.hasOwn(REFUSED, flag) && !known.has(flag) ? REFUSED[flag] : undefined
  if (why === undefined) return word
  throw new ClusterError('USAGE', `${flag} is not supported`, { hint: why })
}
