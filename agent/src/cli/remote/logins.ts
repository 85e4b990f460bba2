// How members are reached by SSH from this machine, and the file that remembers it: contacts.json,
// beside the operator's keys. It holds no password.
import { resolve } from 'node:path'
import * as z from 'zod'
import { putPrivate } from '../../cluster/identity/files/operator-store.ts'
import type { MemberView } from '../../cluster/node/member-view.ts'
import { keysOf } from '../../engine/connection/host-key.ts'
import { quoteWords } from '../../engine/connection/quote.ts'
import { splitWords } from '../../engine/connection/shell-split.ts'
import { resolveSshOptions, type SshOptions } from '../../engine/connection/ssh-options.ts'
import { ClusterError } from '../../shared/errors.ts'
import { readTextIfThere } from '../../shared/sys/files.ts'
import { warn } from '../../shared/warnings.ts'
import { contactsFile } from '../common/operator-keys.ts'

const text = z.optional(z.string())
const LOGIN = z.object({
  /** As ssh takes it: a name, an address or an alias of ssh_config. */
  host: z.string(),
  user: text,
  port: z.optional(z.number()),
  keyFile: text,
  /** In the spelling of ssh. */
  options: text,
  /** The member that was found there. */
  id: text,
  /** Set where the cluster named this member, and nobody typed it: `host` is then its node name. */
  address: text,
})

export type Login = Readonly<z.infer<typeof LOGIN>>

/** More would only lengthen the wait for a cluster that is off. */
const MAX_LEARNT = 16

/** `[USER@]HOST[:PORT]`; an IPv6 address with a port goes in brackets. */
export function parseLogin(word: string, options?: string): Login {
  const [, user, bracketed, plain, port] =
    /^(?:([^@\s]+)@)?(?:\[([^\]\s]+)\]|([^@:\s]+|[\da-f]*:[\da-f:]*:[\da-f]*))(?::(\d+))?$/i.exec(
      word,
    ) ?? []
  const host = bracketed ?? plain
  if (host === undefined) {
    throw new ClusterError('USAGE', `${JSON.stringify(word)} is not a host`, {
      hint: 'write HOST, USER@HOST or USER@HOST:PORT',
    })
  }
  return { host, user, port: port === undefined ? undefined : Number(port), options }
}

/**
 * The logins to try for a host that was named: as it was typed, then with the remembered settings
 * of that member, or else with those of the last contact.
 */
export function loginsFor(typed: Login, remembered: readonly Login[]): Login[] {
  const same = remembered.find(({ host, address }) => [host, address].includes(typed.host))
  const { user, keyFile, options } = same ?? remembered[0] ?? {}
  // HostName would lead to the machine that it was given for.
  if (same === undefined && /hostname/i.test(options ?? '')) return [typed]
  const port = typed.port ?? same?.port
  const address = same?.host === typed.host ? same.address : undefined
  const again = { host: typed.host, user: typed.user ?? user, port, keyFile, options, address }
  const isSame =
    again.user === typed.user && port === typed.port && !keyFile && !options && !address
  return isSame ? [typed] : [typed, again]
}

const absolute = (path: string): string => (path.startsWith('~') ? path : resolve(path))

/** The same with absolute paths of key and configuration files, as it is used from any folder. */
function anchored(login: Login): Login {
  const words = splitWords(login.options ?? '').map((word, at, all) =>
    ['-i', '-F'].includes(all[at - 1] ?? '') ? absolute(word) : word,
  )
  const keyFile = login.keyFile && absolute(login.keyFile)
  return { ...login, keyFile, options: quoteWords(words) || undefined }
}

export function readLogins(folder: string): readonly Login[] {
  const file = contactsFile(folder)
  try {
    return z.array(LOGIN).parse(JSON.parse(readTextIfThere(file) ?? '[]'))
  } catch {
    warn(`${file} is damaged and is ignored; name a member again: --via HOST`)
    return []
  }
}

/** A command does not fail because its contacts cannot be saved. */
export function keepLogins(folder: string, logins: readonly Login[]): void {
  const [file, text] = [contactsFile(folder), `${JSON.stringify(logins.map(anchored), null, 2)}\n`]
  try {
    if (readTextIfThere(file) !== text) putPrivate(file, Buffer.from(text))
  } catch (error) {
    warn(`the contact is not remembered: ${(error as Error).message}`)
  }
}

/**
 * The order for the next time: the login that has worked, other typed ones, and then the remaining
 * members with the settings of the first. Nodes that have left or were revoked are dropped.
 */
export function nextLogins(
  first: Login,
  before: readonly Login[],
  members: readonly MemberView[],
): Login[] {
  const staying = members.filter(({ state }) => state !== 'left')
  const logins = [first]
  const isNew = (id: string | undefined): boolean => !logins.some((login) => login.id === id)
  for (const login of before) {
    const isMember = staying.some(({ id }) => id === login.id)
    if (login.address === undefined && isMember && isNew(login.id)) logins.push(login)
  }
  const learnt = staying
    .filter(({ id }) => isNew(id))
    .toSorted((a, b) => Number(b.state === 'alive') - Number(a.state === 'alive'))
    .flatMap(({ id, name, hostname, addresses }) => {
      const address = addresses.map(hostOf).find((host) => !/^fe[89ab].:/.test(host))
      return address === undefined ? [] : [{ ...first, id, host: name ?? hostname, address }]
    })
  return [...logins, ...learnt.slice(0, MAX_LEARNT)]
}

export const hostOf = (address: string): string => address.replaceAll(/^\[|\]?:\d+$/g, '')

/**
 * A member that the cluster has named is reached as ssh_config says for its name, else at its
 * address. Its host key must be known under one of the two.
 */
export function sshOptionsOf(login: Login, password?: string): SshOptions {
  const { host, address, options: given, ...rest } = login
  const request = { ...rest, arguments: given, password }
  const byName = resolveSshOptions(host, request)
  if (address === undefined || byName.address !== host) return byName
  if (keysOf(byName).length === 0) return resolveSshOptions(host, { ...request, address })
  return { ...byName, address, hostKeyAlias: byName.hostKeyAlias ?? keyName(byName) }
}

const keyName = ({ address, port }: SshOptions): string =>
  port === 22 ? address : `[${address}]:${port}`
