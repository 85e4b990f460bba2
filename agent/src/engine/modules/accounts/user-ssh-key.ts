// The SSH key pair of an account: where it is, and how it is made.

import { posix } from 'node:path'
import { Unknown } from '../../../shared/value/value.ts'
import { quoteWord, quoteWords } from '../../connection/quote.ts'
import type { Change } from '../../host/change.ts'
import type { Host } from '../../host/host.ts'
import { known } from '../common/module.ts'
import { parsePublicKey, publicFields } from './ssh-public-key.ts'

interface KeyParams {
  readonly name: string
  readonly force: boolean
  readonly ssh_key_file?: string | undefined
  readonly ssh_key_type: string
  readonly ssh_key_bits?: number | undefined
  readonly ssh_key_comment?: string | undefined
  readonly ssh_key_passphrase?: string | undefined
}

function keyFile(params: KeyParams, home: string): string {
  const file = params.ssh_key_file ?? `.ssh/id_${params.ssh_key_type}`
  return file.startsWith('/') ? file : posix.join(home, file)
}

/** The result's fields about the key. */
export async function keyFields(params: KeyParams, home: string, host: Host) {
  const file = keyFile(params, home)
  const content = await host.read(`${file}.pub`)
  if (content instanceof Unknown) {
    return { ssh_key_file: file, ssh_public_key: content, ssh_fingerprint: content }
  }
  const line = content?.toString('utf8').trim() ?? null
  return { ssh_key_file: file, ssh_public_key: line, ssh_fingerprint: fingerprint(line ?? '') }
}

/** As `ssh-keygen -l` prints it. */
function fingerprint(line: string): string | null {
  const key = parsePublicKey(line)
  if (key === undefined) return null
  const digest = String(publicFields(key)['fingerprint'])
  return `${key.size} ${digest} ${key.comment || 'no comment'} (${key.type.toUpperCase()})`
}

/**
 * Plans a pair, unless one half is there and `force` is off. Returns a string if it cannot be made.
 * `source` is where the files of `home` are now; it is undefined if there will be no home.
 */
export async function planKey(
  params: KeyParams,
  { home, source }: { home: string; source: string | undefined },
  host: Host,
): Promise<{ changes: Change[]; warnings: string[] } | string> {
  if (source === undefined && params.ssh_key_file?.startsWith('/') !== true) {
    return `User ${params.name} home directory does not exist`
  }
  const old = keyFile(params, source ?? home)
  const halves = params.force ? [] : [old, `${old}.pub`]
  const states = await Promise.all(halves.map((half) => host.stat(half, { follow: true })))
  const [key = null, pub = null] = states.map(known)
  if (key !== null) return { changes: [], warnings: [] }
  if (pub !== null) {
    return { changes: [], warnings: [`no key was made, as ${old}.pub exists; force replaces it`] }
  }
  const file = keyFile(params, home)
  const reason = new Unknown('the key is not made yet', host.name)
  const changes: Change[] = [
    {
      summary: `make an SSH key for ${params.name}`,
      script: keyLines(params, file).join(' || exit 1\n'),
      effects: [{ kind: 'taint', words: [file, `${file}.pub`], reason }],
    },
  ]
  return { changes, warnings: [] }
}

/** The pair is made apart and then moved, so a link in the account's folder is never followed. */
function keyLines(params: KeyParams, file: string): string[] {
  const { ssh_key_bits: bits = 0, ssh_key_comment: comment, ssh_key_passphrase: words } = params
  const make = [
    quoteWords(['ssh-keygen', '-q', '-t', params.ssh_key_type]),
    ...(bits > 0 ? [`-b ${bits}`] : []),
    ...(words === undefined ? ["-N ''"] : []),
    `-C ${comment === undefined ? '"ansible-generated on $(uname -n)"' : quoteWord(comment)}`,
    '-f "$d/key" </dev/null',
  ].join(' ')
  const name = quoteWord(params.name)
  const folder = quoteWord(posix.dirname(file))
  return [
    `u=$(id -u -- ${name}) && g=$(id -g -- ${name})`,
    'd=$(mktemp -d "${TMPDIR:-/tmp}/.cluster-os.XXXXXXXX")',
    `trap 'rm -rf -- "$d"' EXIT; trap 'exit 143' HUP INT TERM`,
    ...(words === undefined ? [make] : withPassphrase(make, words)),
    'chown "$u:$g" "$d/key" "$d/key.pub"',
    `[ -d ${folder} ] || install -d -m 0700 -o "$u" -g "$g" -- ${folder}`,
    `mv -f -T -- "$d/key" ${quoteWord(file)}`,
    `mv -f -T -- "$d/key.pub" ${quoteWord(`${file}.pub`)}`,
  ]
}

/** ssh-keygen asks a program for the words: as an argument every process could read them. */
function withPassphrase(make: string, passphrase: string): string[] {
  return [
    `printf '%s\\n' '#!/bin/sh' 'printf "%s\\n" "$COS_WORDS"' > "$d/ask" && chmod 0700 "$d/ask"`,
    `COS_WORDS=${quoteWord(passphrase)} SSH_ASKPASS="$d/ask" SSH_ASKPASS_REQUIRE=force ${make}`,
  ]
}
