// The handshake message (hello), which carries the sender's record and credentials.

import { PLAIN_MAX_BYTES } from './datagram.ts'
import { type Address, address } from './encoding/address.ts'
import type { Codec } from './encoding/codec.ts'
import { flags, list, raw } from './encoding/codec.ts'
import { isRefused } from './encoding/decode-error.ts'
import { type Statement, statement } from './statement.ts'

export interface HandshakeMessage {
  readonly type: 'hello'
  /** Marks a request. It is padded to a full datagram, so that the answer is never larger. */
  readonly wantsAnswer: boolean
  readonly isAnswer: boolean
  /** The destination address that the sender used. */
  readonly sentTo: Address
  /** 16 bytes: the requester's salt in an answer, otherwise zeros. */
  readonly echo: Uint8Array
  /** The sender's record first; at most MAX_HANDSHAKE_STATEMENTS. */
  readonly statements: readonly Statement[]
}

interface Flags {
  readonly wantsAnswer: boolean
  readonly isAnswer: boolean
}

export const MAX_HANDSHAKE_STATEMENTS = 8
/** Space for statements after type u8, flags u8, family u8, 16 bytes, port u16, echo, count u8. */
export const HANDSHAKE_ROOM_BYTES = PLAIN_MAX_BYTES.discovery - (1 + 1 + 1 + 16 + 2 + 16 + 1)

const FLAGS = flags<Flags>(['wantsAnswer', 'isAnswer'])
const ECHO = raw(16)
const STATEMENTS = list(MAX_HANDSHAKE_STATEMENTS, statement)

/** Only an answer has an echo. It must not request an answer, or the exchange would never end. */
function isEchoed({
  wantsAnswer,
  isAnswer,
  echo,
}: Flags & Pick<HandshakeMessage, 'echo'>): boolean {
  const hasEcho = echo.some((byte) => byte !== 0)
  return isAnswer ? hasEcho && !wantsAnswer : !hasEcho
}

/** Consumes the rest of the payload, because everything after the statements is padding. */
export const hello: Codec<HandshakeMessage> = {
  read: (reader) => {
    const { wantsAnswer, isAnswer } = FLAGS.read(reader)
    const sentTo = address.read(reader)
    const echo = ECHO.read(reader)
    if (!isEchoed({ wantsAnswer, isAnswer, echo })) reader.refuse('flag')
    const statements: Statement[] = []
    for (const each of STATEMENTS.read(reader)) {
      if (isRefused(each)) reader.refuse(each.refused)
      else statements.push(each)
    }
    reader.zeros()
    if (wantsAnswer && reader.at !== PLAIN_MAX_BYTES.discovery) reader.refuse('padding')
    return { type: 'hello', wantsAnswer, isAnswer, sentTo, echo, statements }
  },
  write: (writer, message) => {
    if (!isEchoed(message)) throw new RangeError('only an answer can have an echo')
    FLAGS.write(writer, message)
    address.write(writer, message.sentTo)
    ECHO.write(writer, message.echo)
    STATEMENTS.write(writer, message.statements)
    if (message.wantsAnswer) writer.pad(PLAIN_MAX_BYTES.discovery)
  },
}
