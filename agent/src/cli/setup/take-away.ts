// The end of `setup --here`: the operator copies the folder with the root key off this machine,
// which then erases its own.
import { join } from 'node:path'
import { readCluster } from '../../cluster/identity/files/cluster-file.ts'
import { putPrivate } from '../../cluster/identity/files/operator-store.ts'
import { ClusterError } from '../../shared/errors.ts'
import { disk } from '../../shared/sys/durable-write.ts'
import { fileKind, readTextIfThere, removeFolder } from '../../shared/sys/files.ts'
import { runProgram } from '../../shared/sys/process.ts'
import { randomBuffer } from '../../shared/sys/random.ts'
import { noteRootKey } from '../common/operator-keys.ts'
import { ownAddresses } from '../image/banner.ts'
import { type Dialog, refuse } from './dialog.ts'

/** Stands for ~/.cluster-os while the setup runs. */
export const SETUP_HOME = '/var/lib/cluster-os-setup'
const COPIES = '/var/lib/cluster-os-keys'
const CODE_FILE = 'code.txt'
const LATER = 'later'
const LIMIT_MS = 600_000

const copyOf = ({ state }: Dialog): string => join(COPIES, state.answers.name ?? '')

export const hasCopy = (dialog: Dialog): boolean =>
  fileKind(join(copyOf(dialog), 'cluster.yml')) !== undefined

export const hasLogin = async ({ state }: Dialog): Promise<boolean> =>
  (await runProgram(['id', '--', state.answers.user ?? ''], { timeoutMs: LIMIT_MS })).code === 0

async function run(...argv: [string, ...string[]]): Promise<void> {
  const { code, stderr } = await runProgram(argv, { timeoutMs: LIMIT_MS })
  if (code === 0) return
  throw new ClusterError('HOST_STATE', `${argv[0]} has failed: ${stderr.trim()}`, {
    hint: 'see cluster-os status, and then continue: cluster-os setup --here',
  })
}

/** Returns the first user's login, USER@ADDRESS. */
export async function handOver(dialog: Dialog): Promise<string> {
  const { state, context } = dialog
  const { name = '', user = '' } = state.answers
  const copy = copyOf(dialog)
  if (!hasCopy(dialog)) {
    const code = randomBuffer(3).toString('hex')
    putPrivate(join(SETUP_HOME, name, CODE_FILE), Buffer.from(`${code}\r\n`))
    await run('install', '-d', '-m', '755', COPIES)
    disk.rename(join(SETUP_HOME, name), copy)
  }
  const rootKey = join(copy, 'root.key')
  noteRootKey(rootKey, readCluster(join(copy, 'cluster.yml')), {}, context)
  await run('chown', '-R', '--no-dereference', user, copy)
  const addresses = ownAddresses().map(({ host }) => host)
  const login = `${user}@${addresses.find((host) => !host.includes(':')) ?? 'ADDRESS'}`
  dialog.say(
    '',
    'Now take the root key away. Without it, the cluster cannot be changed after a year.',
    `On your own computer, run this, with the password of ${user}:`,
    '',
    `    scp -r ${login}:${copy} .`,
    '',
  )
  if (await isCopied(readTextIfThere(join(copy, CODE_FILE))?.trim(), dialog)) {
    // The user owns the folder, so root overwrites nothing that the user could not.
    if (fileKind(rootKey)) await run('runuser', '-u', user, '--', 'shred', rootKey)
    for (const folder of [COPIES, SETUP_HOME]) removeFolder(folder)
    dialog.say(`The root key is erased here. Keep the folder ${name} in two places.`)
  } else {
    dialog.say('The root key stays on this machine until you run: sudo cluster-os setup --here')
  }
  return login
}

function isCopied(code: string | undefined, dialog: Dialog): Promise<boolean> {
  const { ask } = dialog.context
  if (ask === undefined) return Promise.resolve(false)
  return dialog.retry(async () => {
    const typed = await ask(`The code in the file ${CODE_FILE} of your copy, or ${LATER}: `, false)
    const answer = typed.trim().toLowerCase()
    if (answer === LATER || answer === code) return answer === code
    return refuse('that is not the code', `open ${CODE_FILE} in the folder that scp has made`)
  }, true)
}
