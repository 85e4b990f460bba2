// authorized_key: public keys that may log in as a user.
import { posix } from 'node:path'
import * as z from 'zod'
import type { Change } from '../../host/change.ts'
import { makeFolder, setAttributes } from '../../host/file-changes.ts'
import type { FileState, UserState } from '../../host/host.ts'
import { attributeFields, planAttributes } from '../common/file-attributes.ts'
import { planContent, planParents, stage } from '../common/file-content.ts'
import { defineModule, known, type ModuleContext, type Outcome } from '../common/module.ts'
import { bool, choice, path, text } from '../common/params.ts'
import { linesOf } from '../common/text-edit.ts'

const schema = z.object({
  user: text().describe('the account that the keys are for'),
  key: text().describe('a public key, or several, each in a line'),
  state: choice(['present', 'absent']).default('present').describe('desired state of the keys'),
  exclusive: bool().default(false).describe('remove all other lines'),
  key_options: text().optional().describe('options before the key, such as from="10.0.0.0/8"'),
  comment: text().optional().describe('the comment after the key, instead of its own'),
  path: path().optional().describe('the file, instead of ~/.ssh/authorized_keys of the user'),
  manage_dir: bool()
    .default(true)
    .describe('give the folder of the file to the user, with mode 0700'),
  follow: bool().default(false).describe('write the target of a link, not the link'),
  validate_certs: bool().default(true).describe('ignored; a URL as key is not supported'),
})

type Params = z.output<typeof schema>

export const authorizedKey = defineModule({
  name: 'authorized_key',
  summary: 'Manage the public keys that may log in as a user.',
  params: schema,
  effect: 'changes',
  returns: { keyfile: 'the file', user: 'as given', key: 'as given', state: 'as given' },
  examples: `- authorized_key:
    user: deploy
    key: "{{ lookup('file', 'deploy.pub') }}"
    exclusive: true`,
  probe: async (params, context): Promise<Outcome> => {
    if (/^\s*(https?|ftp|file):\/\//.test(params.key)) {
      return { failure: 'key cannot be an address: fetch the keys first, and give their text' }
    }
    const wanted = keysIn(params)
    const wrong = wanted.find((key) => typeof key === 'string')
    if (typeof wrong === 'string') return { failure: `invalid key specified: ${wrong}` }
    const user = known(await context.host.user(params.user))
    if (user === null) return { failure: `Failed to lookup user ${params.user}` }
    const file = params.path ?? posix.join(user.home, '.ssh/authorized_keys')
    const content = known(await context.host.read(file))?.toString('utf8') ?? ''
    const after = edit(params, content, lastOfEach(wanted as PublicKey[]))
    const result = { ...params, keyfile: file }
    if (after === content) {
      const there = known(await context.host.stat(file))
      return { result: { ...result, ...(there === null ? {} : fileFields(params, there)) } }
    }
    return write(params, context, { file, after, user, result })
  },
})

/** `state` is the file's only if the task names the file, as in Ansible. */
function fileFields(params: Params, state: FileState): Record<string, unknown> {
  return {
    ...attributeFields(state),
    ...(params.path === undefined ? { state: params.state } : {}),
  }
}

interface PublicKey {
  readonly options: string
  readonly type: string
  readonly blob: string
  readonly comment: string
}

const TYPES = /^(ssh-(ed25519|rsa|dss)|ecdsa-sha2-nistp\d+|(sk-)?(ssh|ecdsa)-[\w-]+@openssh\.com)$/

/** Options may contain quoted spaces, so search for the first word that is a key type. */
function parseKey(line: string): PublicKey | undefined {
  if (line.trimStart().startsWith('#')) return undefined
  const words = line.trim().match(/(?:"(?:\\.|[^"\\])*"|[^\s"])+/g) ?? []
  const at = words.findIndex((word) => TYPES.test(word))
  const type = words[at]
  const blob = words[at + 1]
  if (at < 0 || at > 1 || type === undefined || blob === undefined) return undefined
  if (!/^[A-Za-z0-9+/]+=*$/.test(blob)) return undefined
  const options = at === 0 ? '' : (words[0] ?? '')
  return { options, type, blob, comment: words.slice(at + 2).join(' ') }
}

function keysIn(params: Params): (PublicKey | string)[] {
  const lines = params.key.split('\n').map((line) => line.trim())
  return lines
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => {
      const key = parseKey(line)
      if (key === undefined) return line
      const { key_options: options = key.options, comment = key.comment } = params
      return { ...key, options, comment }
    })
}

/** sshd reads only the first line of a key, so a key that is given twice is written once. */
function lastOfEach(keys: readonly PublicKey[]): PublicKey[] {
  return [...new Map(keys.map((key) => [key.blob, key])).values()]
}

function lineOf({ options, type, blob, comment }: PublicKey): string {
  return `${[options, type, blob, comment].filter((word) => word !== '').join(' ')}\n`
}

/** The order of the options does not count, nor do the blanks of the comment. */
function normalLine(key: PublicKey): string {
  const options = key.options.match(/(?:"(?:\\.|[^"\\])*"|[^,"])+/g)?.toSorted() ?? []
  const comment = key.comment.trim().replaceAll(/\s+/g, ' ')
  return lineOf({ ...key, options: options.join(','), comment })
}

function edit(params: Params, before: string, wanted: readonly PublicKey[]): string {
  const has = (key: PublicKey | undefined, among: readonly PublicKey[]): boolean =>
    key !== undefined && among.some(({ type, blob }) => type === key.type && blob === key.blob)
  const lines = linesOf(before)
  if (params.state === 'absent') {
    return lines.filter((line) => !has(parseKey(line), wanted)).join('')
  }
  const left = [...wanted]
  const kept: string[] = []
  for (const line of lines) {
    const key = parseKey(line)
    const at = left.findIndex((desired) => key !== undefined && has(key, [desired]))
    const desired = left[at]
    if (key !== undefined && desired !== undefined) {
      kept.push(normalLine(key) === normalLine(desired) ? line : lineOf(desired))
      left.splice(at, 1)
    } else if (!params.exclusive && !has(key, wanted)) kept.push(line)
  }
  const last = kept.at(-1)
  if (left.length > 0 && last !== undefined && !last.endsWith('\n')) kept.push('\n')
  return [...kept, ...left.map(lineOf)].join('')
}

interface Writing {
  readonly file: string
  readonly after: string
  readonly user: UserState
  readonly result: Record<string, unknown>
}

/** The file belongs to the user and is nobody else's to read; so is its folder when managed. */
async function write(
  params: Params,
  context: ModuleContext,
  { file, after, user, result }: Writing,
): Promise<Outcome> {
  const { host } = context
  const above: Change[] = []
  const folder = posix.dirname(file)
  const state = known(await host.stat(folder, { follow: true }))
  const team = known(await host.group(String(known(user.gid))))?.name ?? String(known(user.gid))
  const owner = { owner: user.name, group: team }
  if (params.manage_dir) {
    const ids = { uid: user.uid, gid: user.gid, ...owner }
    const identity = await host.identity()
    if (state === null) above.push(makeFolder({ ...ids, path: folder, mode: 0o700, identity }))
    else {
      const desired = { ...owner, mode: '0700' }
      const plan = await planAttributes(host, folder, state, desired, true)
      if (plan.desired !== undefined) above.push(setAttributes(plan.desired))
    }
  } else if (state === null) {
    const parents = await planParents(context, folder, {})
    if (parents.failure !== undefined) return { failure: parents.failure }
    above.push(...parents.changes)
  }
  const desired = {
    ...owner,
    mode: '0600',
    path: file,
    content: Buffer.from(after, 'utf8'),
    source: file,
    hasBackup: false,
    validate: undefined,
    isFollowed: params.follow,
    isForced: true,
  }
  const plan = await planContent(await stage(context, above), desired)
  if (plan.failure !== undefined) return { failure: plan.failure }
  const fields = fileFields(params, plan.after)
  return {
    changes: [...above, ...plan.changes],
    diffs: plan.diffs,
    result: { ...result, ...fields },
  }
}
