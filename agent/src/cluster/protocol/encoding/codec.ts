// Composable codecs that mirror the notation of docs/reference/protocol.md, so that a struct reads
// like its table in the specification. Each codec accepts exactly one encoding of a value.
import type { Reader, Writer } from './bytes.ts'
import type { RefusalReason } from './decode-error.ts'
import { isHostname, isRole, MAX_HOSTNAME_BYTES, MAX_ROLE_BYTES } from './text.ts'

export interface Codec<T> {
  /** After a refusal the result has the right type but is meaningless. */
  read(reader: Reader): T
  /** Throws RangeError for a value that cannot be encoded, which is a bug in the caller. */
  write(writer: Writer, value: T): void
}

export const u8: Codec<number> = {
  read: (reader) => reader.u8(),
  write: (writer, value) => writer.u8(value),
}
export const u16: Codec<number> = {
  read: (reader) => reader.u16(),
  write: (writer, value) => writer.u16(value),
}
export const u32: Codec<number> = {
  read: (reader) => reader.u32(),
  write: (writer, value) => writer.u32(value),
}
export const u64: Codec<bigint> = {
  read: (reader) => reader.u64(),
  write: (writer, value) => writer.u64(value),
}
/** Seconds since 1970. */
export const date: Codec<number> = {
  read: (reader) => reader.u48(),
  write: (writer, value) => writer.u48(value),
}
export const varint: Codec<number> = {
  read: (reader) => reader.varint(),
  write: (writer, value) => writer.varint(value),
}

/** A fixed number of bytes. Reading copies them. */
export function raw(length: number): Codec<Uint8Array> {
  return {
    read: (reader) => reader.bytes(length),
    write: (writer, value) => {
      if (value.length !== length) throw new RangeError(`${value.length} bytes, not ${length}`)
      writer.bytes(value)
    },
  }
}

/** A length `u8` and that many bytes, a copy. */
export const sized: Codec<Uint8Array> = {
  read: (reader) => reader.bytes(reader.u8()),
  write: (writer, value) => {
    writer.u8(value.length)
    writer.bytes(value)
  },
}

/** A fixed-length identifier, represented as lowercase hexadecimal digits. */
export function hex(length: number): Codec<string> {
  return {
    read: (reader) => reader.hex(length),
    write: (writer, value) => writer.hex(value, length),
  }
}

/** SHA-256. */
export const digest = hex(32)

export function text(max: number): Codec<string> {
  return {
    read: (reader) => reader.text(max),
    write: (writer, value) => writer.text(value, max),
  }
}

/** Restricts a codec to the values that satisfy `isGood`. */
export function checked<T>(
  codec: Codec<T>,
  isGood: (value: T) => boolean,
  reason: RefusalReason,
): Codec<T> {
  return {
    read: (reader) => {
      const value = codec.read(reader)
      if (!isGood(value)) reader.refuse(reason)
      return value
    },
    write: (writer, value) => {
      if (!isGood(value)) throw new RangeError(`${String(value)} is refused: ${reason}`)
      codec.write(writer, value)
    },
  }
}

export const port = checked(u16, (value) => value > 0, 'address')

/** The index in `names` as `u8`, counted from `first`. */
export function choice<T extends string>(names: readonly T[], first = 0): Codec<T> {
  return {
    read: (reader) => {
      const name = names[reader.u8() - first]
      if (name === undefined) reader.refuse('flag')
      return name ?? (names[0] as T)
    },
    write: (writer, value) => {
      const index = names.indexOf(value)
      if (index < 0) throw new RangeError(`${value} is not one of the choices`)
      writer.u8(index + first)
    },
  }
}

/** A `u8` of 0 or 1. */
export const flag: Codec<boolean> = {
  read: (reader) => {
    const value = reader.u8()
    if (value > 1) reader.refuse('flag')
    return value === 1
  },
  write: (writer, value) => writer.u8(value ? 1 : 0),
}

/** Bits of a `u8`, the lowest first; those without a name are 0. */
export function flags<T extends { [K in keyof T]: boolean }>(
  names: readonly (keyof T)[],
): Codec<T> {
  return {
    read: (reader) => {
      const bits = reader.u8()
      if (bits >>> names.length !== 0) reader.refuse('flag')
      return Object.fromEntries(names.map((name, bit) => [name, ((bits >>> bit) & 1) === 1])) as T
    },
    write: (writer, value) => {
      writer.u8(names.reduce((bits, name, bit) => bits | (value[name] ? 1 << bit : 0), 0))
    },
  }
}

/** A count of at most `max` and that many items. */
export function list<T>(max: number, item: Codec<T>): Codec<readonly T[]> {
  return {
    read: (reader) => {
      const count = reader.u8()
      if (count > max) reader.refuse('bound')
      const items: T[] = []
      while (items.length < count && reader.refused === undefined) items.push(item.read(reader))
      return items
    },
    write: (writer, value) => {
      if (value.length > max) throw new RangeError(`${value.length} items, more than ${max}`)
      writer.u8(value.length)
      for (const each of value) item.write(writer, each)
    },
  }
}

/** A fixed number of items, with no count prefix. */
export function times<T>(count: number, item: Codec<T>): Codec<readonly T[]> {
  return {
    read: (reader) => Array.from({ length: count }, () => item.read(reader)),
    write: (writer, value) => {
      if (value.length !== count) throw new RangeError(`${value.length} items, not ${count}`)
      for (const each of value) item.write(writer, each)
    },
  }
}

/** A value implied by its context. It takes no bytes on the wire. */
export function constant<T>(value: T): Codec<T> {
  return { read: () => value, write: () => undefined }
}

/** Encodes the fields in the order in which they are declared. */
export function struct<T extends object>(fields: { [K in keyof T]-?: Codec<T[K]> }): Codec<T> {
  const names = Object.keys(fields) as (keyof T)[]
  return {
    read: (reader) => {
      const value: Partial<T> = {}
      for (const name of names) value[name] = fields[name].read(reader)
      return value as T
    },
    write: (writer, value) => {
      for (const name of names) fields[name].write(writer, value[name])
    },
  }
}

export const MAX_ROLES = 16
/** Sorted role names. They are ASCII, so string order equals byte order. */
export const roles: Codec<readonly string[]> = checked(
  checked(list(MAX_ROLES, text(MAX_ROLE_BYTES)), (names) => names.every(isRole), 'text'),
  (names) => names.every((name, index) => index === 0 || (names[index - 1] ?? '') < name),
  'order',
)

export const hostname = checked(text(MAX_HOSTNAME_BYTES), isHostname, 'text')
