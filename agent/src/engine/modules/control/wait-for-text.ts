// wait_for with search_regex. A host has no tool with Python's regular expressions, so the text of
// the file or socket is fetched and searched here.
import { createHash } from 'node:crypto'
import { quoteWord, quoteWords } from '../../connection/quote.ts'
import { compileRegex, matchAll } from '../../template/runtime/regex.ts'
import type { Completion, ModuleContext } from '../common/module.ts'

/** Half of the longest string that Node can hold. */
const MAX_BYTES = 256 * 2 ** 20

/** Fetches the text as it is now; undefined if the file or the port cannot be opened. */
export type TextSource = (leftSeconds: number) => Promise<Buffer | undefined>

/** As in Ansible, the pattern searches bytes. Throws TEMPLATE_TYPE for a wrong one. */
export function searchPattern(pattern: string): RegExp {
  return compileRegex(Buffer.from(pattern).toString('latin1'), { multiline: true, ascii: true })
}

/** A log grows at its end, so only the new part is sent while the rest is unchanged. */
export function fileSource({ host }: ModuleContext, path: string): TextSource {
  let known: Buffer = Buffer.alloc(0)
  return async () => {
    const digest = createHash('sha1').update(known).digest('hex')
    const { stdout } = await host.ask(
      [
        `(f=${quoteWord(path)}; [ -r "$f" ] && [ ! -d "$f" ] || exit 0`,
        `if [ "$(head -c ${known.length} -- "$f" | sha1sum)" = '${digest}  -' ]`,
        `then printf +; tail -c +${known.length + 1} -- "$f"`,
        `else printf =; cat -- "$f"; fi) | head -c ${MAX_BYTES + 2}`,
      ].join('\n'),
    )
    if (stdout.length === 0) return undefined
    const isAppended = stdout.toString('latin1', 0, 1) === '+'
    known = Buffer.concat([...(isAppended ? [known] : []), stdout.subarray(1)])
    return known
  }
}

const LISTEN_BY_BASH = 'exec 3<>"/dev/tcp/$0/$1" && printf + && exec timeout "$2" cat <&3'
const LISTEN_BY_NC = 'nc -z "$0" "$1" && printf + && exec timeout "$2" nc "$0" "$1"'
const LISTEN_BY_PYTHON = `import os, signal, socket, sys
peer = socket.create_connection((sys.argv[1], int(sys.argv[2])))
signal.alarm(int(sys.argv[3]))
chunk = b'+'
while chunk:
    os.write(1, chunk)
    chunk = peer.recv(4096)`

/** Listens for a second, and twice as long after each connection that outlasted that time. */
export function portSource(
  { host, connection }: ModuleContext,
  peer: { readonly host: string; readonly port: number; readonly connectSeconds: number },
): TextSource {
  let patienceSeconds = 1
  return async (leftSeconds) => {
    const seconds = Math.max(1, Math.min(patienceSeconds, Math.ceil(leftSeconds)))
    const limit = peer.connectSeconds + seconds
    const run = (program: string, code: string): string =>
      quoteWords(['timeout', limit, program, '-c', code, peer.host, peer.port, seconds].map(String))
    const script = [
      `if command -v bash >/dev/null; then ${run('bash', LISTEN_BY_BASH)}`,
      `elif command -v nc >/dev/null; then ${run('sh', LISTEN_BY_NC)}`,
      `else ${run('python3', LISTEN_BY_PYTHON)}; fi </dev/null | head -c ${MAX_BYTES + 2}`,
    ].join('\n')
    const beganMs = connection.now()
    const { stdout } = await host.ask(script, (limit + 30) * 1000)
    if (stdout.length === 0) return undefined
    if (connection.now() - beganMs >= seconds * 1000) patienceSeconds *= 2
    return stdout.subarray(1)
  }
}

/** Polls until the pattern matches, and returns its groups; undefined when the time is over. */
export async function awaitMatch(
  { connection }: ModuleContext,
  source: TextSource,
  regex: RegExp,
  { deadlineMs, sleepMs }: { readonly deadlineMs: number; readonly sleepMs: number },
): Promise<Completion | undefined> {
  for (;;) {
    const bytes = await source((deadlineMs - connection.now()) / 1000)
    if (bytes !== undefined && bytes.length > MAX_BYTES) {
      return { failure: `search_regex reads at most ${MAX_BYTES / 2 ** 20} MiB` }
    }
    const [match] = bytes === undefined ? [] : matchAll(regex, bytes.toString('latin1'), 1)
    if (match !== undefined) {
      const named = Object.entries(match.named).map(([name, group]) => [name, decoded(group)])
      const groups = match.groups.map(decoded)
      return { result: { match_groups: groups, match_groupdict: Object.fromEntries(named) } }
    }
    if (connection.now() >= deadlineMs) return undefined
    await connection.pause(Math.min(sleepMs, deadlineMs - connection.now()))
  }
}

function decoded(group: string | undefined): string | null {
  return group === undefined ? null : Buffer.from(group, 'latin1').toString('utf8')
}
