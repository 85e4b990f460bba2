// Where a live cluster keeps its work. It is asked before the stick is written, and set up as soon
// as a PC runs.
import { fileKind } from '../../shared/sys/files.ts'
import { parseLogin } from '../remote/logins.ts'
import { openShell } from '../remote/open-shell.ts'
import { type Dialog, refuse } from './dialog.ts'
import { checkHosts } from './hosts.ts'
import type { Target } from './keys.ts'
import type { Step } from './steps.ts'

export const NOTHING = 'nothing'
const USB = 'usb'
/** A live PC mounts a disk with this label there. */
const [LABEL, MOUNT] = ['COS-BACKUP', '/mnt/backup']
const ANSWER_MS = 30_000
/** `backup setup` checks the rest. No password may be in it, as answers are saved. */
const SERVERS = [
  { pattern: /^sftp:\/\/[\w.-]+@[\w.:-]+\/\S/, flag: '--ssh-key', file: 'Private SSH key' },
  { pattern: /^s3:https?:\/\/[\w.:-]+\/\S/, flag: '--credentials', file: 'File with credentials' },
]

const serverOf = (keep: string) => SERVERS.find(({ pattern }) => pattern.test(keep))

function checkKeep(answer: string): string {
  if (serverOf(answer)) return answer
  const word = answer.toLowerCase().replace(/^keep +/, '')
  const hint = `write ${USB}, sftp://USER@HOST/FOLDER, s3:https://HOST/BUCKET, or ${NOTHING}`
  return word === USB || word === NOTHING ? word : refuse('that is no place to keep work', hint)
}

/** It has no proposal, so nobody loses the work by pressing Enter. */
export async function askKeep(dialog: Dialog): Promise<string> {
  dialog.say(
    'Live PCs lose all users and files when they restart. The work can be kept on:',
    `  ${USB}                      a USB disk with the label ${LABEL}, plugged into one PC`,
    '  sftp://USER@HOST/FOLDER  a server, or your own machine',
    '  s3:https://HOST/BUCKET   an S3 server',
  )
  const keep = await dialog.answer('keep', {
    text: `Where to keep the work, or ${NOTHING} to lose it`,
    check: (answer) => {
      const place = checkKeep(answer)
      if (place !== USB || dialog.flags.here !== true || fileKind(MOUNT)) return place
      return refuse(`this PC has no disk with the label ${LABEL}`, 'plug it in, and answer again')
    },
  })
  const server = serverOf(keep)
  if (server) {
    await dialog.answer('keepWith', {
      text: `${server.file} for that server`,
      check: (answer) => {
        const file = dialog.path(answer)
        return fileKind(file) ? file : refuse(`there is no file ${file}`, 'check its name')
      },
    })
  }
  return keep
}

export const keepAdvice = (keep: string): string =>
  keep === USB
    ? `Plug the disk ${LABEL} into one PC, and give setup that PC's address.`
    : "Give setup one PC's address."

async function hostnameOf(login: string, dialog: Dialog): Promise<string> {
  const shell = await openShell(parseLogin(login), dialog.context)
  return (await shell.read('hostname', ANSWER_MS).finally(() => shell.close())).trim()
}

export async function keepSteps(
  target: Target,
  dialog: Dialog,
): Promise<{ steps: Step[]; host?: string }> {
  const keep = await askKeep(dialog)
  if (keep === NOTHING) return { steps: [] }
  const host = await dialog.answer('node', {
    text: `Address of ${keep === USB ? 'the PC with the disk' : 'one PC'}, as its screen shows it`,
    isRetried: true,
    check: async (text) => {
      const login = text.includes('@') ? text : `root@${text}`
      await checkHosts([login], { ...target, isMember: true }, dialog)
      return login
    },
  })
  const name = keep === USB ? await hostnameOf(host, dialog) : ''
  return { host, steps: [keepStep(target, name, ['--via', host], dialog)] }
}

/** `node`: the name of the PC with the disk. */
export function keepStep(
  target: Target,
  node: string,
  via: readonly string[],
  dialog: Dialog,
): Step {
  const { keep = NOTHING, keepWith = '' } = dialog.state.answers
  const server = serverOf(keep)
  const place = server ? [keep, server.flag, keepWith] : [`${node}:${MOUNT}/${target.name}`]
  return {
    title: 'make the first backup',
    argv: ['cluster-os', 'backup', 'setup', ...place, ...via, ...target.words],
  }
}
