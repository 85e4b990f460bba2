// The format of Ansible's vault: a header line, then hexadecimal lines of salt, HMAC and
// ciphertext. AES-256-CTR, keys by PBKDF2-HMAC-SHA256, checked by HMAC-SHA256 before anything is
// decrypted.
import {
  createCipheriv,
  createDecipheriv,
  createHmac,
  pbkdf2Sync,
  timingSafeEqual,
} from 'node:crypto'
import { textLines } from '../../shared/text/encoding.ts'

const VAULT_MARK = '$ANSIBLE_VAULT;'

/** The numbers of the format; they are the same in versions 1.1 and 1.2. */
const ROUNDS = 10_000
const KEY_BYTES = 32
const COUNTER_BYTES = 16
const BLOCK_BYTES = 16
const LINE_LENGTH = 80

/** The salt's length. The caller supplies a fresh random salt for each encryption. */
export const SALT_BYTES = 32

export interface Envelope {
  /** The vault id of version 1.2; undefined in 1.1. */
  readonly label: string | undefined
  readonly salt: Buffer
  readonly check: Buffer
  readonly cipher: Buffer
}

/** What is wrong with a text that begins as a vault does. */
export class BadEnvelope extends Error {}

/** A byte order mark: decoded, or the bytes of UTF-8 or UTF-16 read as Latin-1. */
const BOM = /^(?:\ufeff|\xef\xbb\xbf|\xff\xfe|\xfe\xff)/

/** The header must begin within this many bytes, so that large files are not scanned. */
const SNIFFED_BYTES = 1024

/**
 * The text from its header on, without what an editor put before it. A vault is ASCII, so UTF-16
 * that was read as Latin-1 only has to lose its NULs.
 */
function fromHeader(text: string): string {
  const bare = text.replace(BOM, '')
  const isUtf16 = (bare[0] === '\0') !== (bare[1] === '\0')
  return (isUtf16 ? bare.replaceAll('\0', '') : bare).trimStart()
}

/** Also true after a BOM or blank lines, and in UTF-16: such a vault must not pass for plain text. */
export function isVault(text: string | Buffer): boolean {
  const start =
    typeof text === 'string'
      ? text.slice(0, SNIFFED_BYTES)
      : text.toString('latin1', 0, SNIFFED_BYTES)
  return fromHeader(start).startsWith(VAULT_MARK)
}

/** Reads the envelope. Throws BadEnvelope, whose message says what is wrong. */
export function readEnvelope(text: string): Envelope {
  const [header = '', ...lines] = textLines(fromHeader(text))
  const [, version, cipher, label] = header.split(';').map((field) => field.trim())
  if (version !== '1.1' && version !== '1.2') {
    throw new BadEnvelope(`its format ${JSON.stringify(version)} is neither 1.1 nor 1.2`)
  }
  if (/^AES256\s/.test(cipher ?? '') || /\s[\da-f]{80}/i.test(label ?? '')) {
    throw new BadEnvelope('its lines are joined; in YAML, write "!vault |"')
  }
  if (cipher !== 'AES256')
    throw new BadEnvelope(`its cipher ${JSON.stringify(cipher)} is not AES256`)
  const body = unhex(lines.map((line) => line.trim()).join('')).toString('latin1')
  const [salt, check, sealed] = body.split('\n').map((part) => unhex(part))
  if (salt === undefined || check === undefined || sealed === undefined) {
    throw new BadEnvelope('it is cut off')
  }
  return { label: version === '1.2' ? label : undefined, salt, check, cipher: sealed }
}

function unhex(text: string): Buffer {
  if (!/^(?:[0-9a-fA-F]{2})*$/.test(text)) throw new BadEnvelope('its text is not hexadecimal')
  return Buffer.from(text, 'hex')
}

/** The content, or undefined when the password is another one. */
export function openEnvelope(envelope: Envelope, password: Buffer): Buffer | undefined {
  const keys = keysOf(password, envelope.salt)
  const check = createHmac('sha256', keys.check).update(envelope.cipher).digest()
  if (check.length !== envelope.check.length || !timingSafeEqual(check, envelope.check)) {
    return undefined
  }
  const decipher = createDecipheriv('aes-256-ctr', keys.cipher, keys.counter)
  const padded = Buffer.concat([decipher.update(envelope.cipher), decipher.final()])
  return padded.subarray(0, padded.length - (padded.at(-1) ?? 0))
}

/** The text of a vault: version 1.2 with a label, 1.1 without. Lines of 80, a newline at the end. */
export function seal(
  content: Buffer,
  password: Buffer,
  salt: Buffer,
  label: string | undefined,
): string {
  const keys = keysOf(password, salt)
  // PKCS7 fills up the last block although a counter mode does not need it: the format has it.
  const fill = BLOCK_BYTES - (content.length % BLOCK_BYTES)
  const cipher = createCipheriv('aes-256-ctr', keys.cipher, keys.counter)
  const sealed = Buffer.concat([
    cipher.update(Buffer.concat([content, Buffer.alloc(fill, fill)])),
    cipher.final(),
  ])
  const check = createHmac('sha256', keys.check).update(sealed).digest()
  const parts = [salt, check, sealed].map((part) => part.toString('hex'))
  const body = Buffer.from(parts.join('\n'), 'latin1').toString('hex')
  const named = label !== undefined && label !== 'default'
  const header = named ? `${VAULT_MARK}1.2;AES256;${label}` : `${VAULT_MARK}1.1;AES256`
  const lines = body.match(new RegExp(`.{1,${LINE_LENGTH}}`, 'g')) ?? []
  return `${[header, ...lines].join('\n')}\n`
}

function keysOf(
  password: Buffer,
  salt: Buffer,
): { cipher: Buffer; check: Buffer; counter: Buffer } {
  const bytes = pbkdf2Sync(password, salt, ROUNDS, 2 * KEY_BYTES + COUNTER_BYTES, 'sha256')
  return {
    cipher: bytes.subarray(0, KEY_BYTES),
    check: bytes.subarray(KEY_BYTES, 2 * KEY_BYTES),
    counter: bytes.subarray(2 * KEY_BYTES),
  }
}
