// The vault passwords of a run, each with its vault id. Readers pass decrypted values to
// `keepSecret`, so that they are redacted from the output.

import { ClusterError, type Position } from '../../shared/errors.ts'
import { decodeWithBom } from '../../shared/text/encoding.ts'
import { BadEnvelope, type Envelope, isVault, openEnvelope, readEnvelope } from './envelope.ts'

export interface VaultPassword {
  /** The vault id; `default` when none was given. */
  readonly id: string
  readonly password: Buffer
  /** Other readings of the same file, under which existing vaults may have been encrypted. */
  readonly fallbacks?: readonly Buffer[]
}

export interface Opened {
  readonly content: Buffer
  /** The password that opened it. */
  readonly by: VaultPassword
  readonly label: string | undefined
}

const HINT = 'give --vault-password-file FILE, --vault-id LABEL@FILE or --ask-vault-pass'

export class Keyring {
  readonly passwords: readonly VaultPassword[]
  readonly keepSecret: (text: string) => void
  /** Keys take milliseconds to make, and one file may be asked for by many hosts. */
  readonly #opened = new Map<string, Opened>()
  readonly #secrets = new Set<string>()

  constructor(
    passwords: readonly VaultPassword[] = [],
    keepSecret: (text: string) => void = () => {},
  ) {
    this.passwords = passwords
    this.keepSecret = (text) => {
      this.#secrets.add(text)
      keepSecret(text)
    }
  }

  /** Whether a value is one that came out of a vault, as it stood there. */
  isSecret(text: string): boolean {
    return this.#secrets.has(text)
  }

  /** The text of a vault, or the text itself when it is none. Throws VAULT. */
  readonly openText = (text: string, where: Position): string =>
    isVault(text) ? decodeWithBom(this.open(text, where).content, where.file) : text

  /** The content of a file, decrypted when it is a vault. Throws VAULT. */
  openBytes(content: Buffer, where: Position): Buffer {
    return isVault(content) ? this.open(content.toString('latin1'), where).content : content
  }

  open(text: string, where: Position): Opened {
    const known = this.#opened.get(text)
    if (known !== undefined) return known
    const envelope = read(text, where)
    if (this.passwords.length === 0) {
      throw new ClusterError('VAULT', `${named(envelope)} needs a password, and none was given`, {
        where,
        hint: HINT,
      })
    }
    const opened = this.#try(envelope, where)
    this.#opened.set(text, opened)
    return opened
  }

  #try(envelope: Envelope, where: Position): Opened {
    const { label } = envelope
    // The password of the same id first; the others too, as a label is only a hint.
    const own = this.passwords.filter(({ id }) => id === (label ?? 'default'))
    for (const by of [...own, ...this.passwords.filter((other) => !own.includes(other))]) {
      for (const password of [by.password, ...(by.fallbacks ?? [])]) {
        const content = openEnvelope(envelope, password)
        if (content !== undefined) return { content, by: { id: by.id, password }, label }
      }
    }
    const ids = this.passwords.map(({ id }) => id).join(', ')
    throw new ClusterError(
      'VAULT',
      `${named(envelope)} cannot be decrypted with the given passwords`,
      {
        where,
        hint: `tried those of the vault ids ${ids}; check the password, and that the text is complete`,
      },
    )
  }
}

function named({ label }: Envelope): string {
  return label === undefined ? 'this vault' : `the vault with the id ${label}`
}

function read(text: string, where: Position): Envelope {
  try {
    return readEnvelope(text)
  } catch (error) {
    if (!(error instanceof BadEnvelope)) throw error
    throw new ClusterError('VAULT', `this vault cannot be read: ${error.message}`, {
      where,
      hint: 'copy it again from where it was made, or encrypt the content again',
    })
  }
}
