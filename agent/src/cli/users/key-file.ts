// Reads a file of public SSH keys: OpenSSH's lines, and the blocks that PuTTYgen saves (RFC 4716).
import { ClusterError } from '../../shared/errors.ts'
import { readText } from '../../shared/sys/files.ts'
import { textLines } from '../../shared/text/encoding.ts'

const BLOCK = /^-+ ?BEGIN SSH2 PUBLIC KEY ?-+\n([^]*?)^-+ ?END SSH2 PUBLIC KEY ?-+$/gm
const HEADER = /^([^\s:]+): ?(.*)$/gm

/** As lines of authorized_keys. A line that is not a key is returned too, for the caller to refuse. */
export function keysIn(file: string): string[] {
  const text = readText(file)
  if (text.includes('PRIVATE KEY') || text.includes('PuTTY-User-Key-File')) {
    throw new ClusterError('USAGE', `${file} is a private key`, {
      hint: text.includes('PuTTY')
        ? 'load it in PuTTYgen, choose "Save public key", and name that file'
        : `name the public one: ${file}.pub`,
    })
  }
  return textLines(text)
    .map((line) => line.trim())
    .join('\n')
    .replaceAll(BLOCK, (_, block: string) => lineOfBlock(block, file))
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) =>
      line
        .replace(/^(\S+)\s+(\S+)\s*/, '$1 $2 ')
        .replaceAll('\t', ' ')
        .trim(),
    )
}

function lineOfBlock(block: string, file: string): string {
  const joined = block.replaceAll('\\\n', '')
  const base64 = joined.replaceAll(HEADER, '').replaceAll(/\s/g, '')
  const type = /^[A-Za-z0-9+/]+=*$/.test(base64) ? typeOf(Buffer.from(base64, 'base64')) : undefined
  if (type === undefined) {
    throw new ClusterError('USAGE', `the public key in ${file} is damaged`, {
      hint: 'save it again, or copy the whole file',
    })
  }
  const comment = [...joined.matchAll(HEADER)].find(([, name]) => name?.toLowerCase() === 'comment')
  // PuTTYgen writes the comment in the code page of Windows.
  const text = (comment?.[2] ?? '').replace(/^"(.*)"$/, '$1').replaceAll(/[\p{Cc}\p{Cs}]/gu, '?')
  return `${type} ${base64} ${text}`
}

/** A key is a row of strings, each after its length; the first is its type (RFC 4253, 6.6). */
function typeOf(blob: Buffer): string | undefined {
  let [end, count] = [0, 0]
  for (; end + 4 <= blob.length; count += 1) end += 4 + blob.readUInt32BE(end)
  if (end !== blob.length || count < 2) return undefined
  const type = blob.toString('latin1', 4, 4 + blob.readUInt32BE(0))
  return /^[\w@.-]+$/.test(type) ? type : undefined
}
