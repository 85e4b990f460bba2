// Operation from outside the cluster: the requests of the control socket and the gate travel over
// SSH to one member, and to another when that one fails. Keys never leave this machine.
import type { Status } from '../../cluster/agent/control/server.ts'
import type { Contact } from '../../cluster/client/contact.ts'
import type { Request } from '../../cluster/client/requests.ts'
import type { GateMachine } from '../../cluster/gate/client.ts'
import type { MemberView } from '../../cluster/node/member-view.ts'
import type { NodeId } from '../../cluster/protocol/encoding/node-id.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { quoteWord } from '../../engine/connection/quote.ts'
import { ClusterError } from '../../shared/errors.ts'
import { SILENCE_MS } from '../../shared/net/unix.ts'
import { systemClock } from '../../shared/sys/clock.ts'
import { linesOf } from '../../shared/sys/lines.ts'
import { warn } from '../../shared/warnings.ts'
import { keepLogins, type Login, nextLogins, readLogins, sshOptionsOf } from './logins.ts'
import { RootShell } from './root-shell.ts'

export interface ContactOptions {
  /** In the order in which they are tried. */
  readonly logins: readonly Login[]
  /** Of the agent, on the member. */
  readonly socket: string
  /** The folder for a cluster's logins. Throws if it is not the expected cluster. */
  readonly folderOf: (cluster: string) => string
}

export interface Passwords {
  ssh?: string | undefined
  sudo?: string | undefined
}

const typed = new WeakMap<CommandContext['secrets'], Passwords>()

/** Those that were typed during this command, so that none is asked for twice. */
export function passwordsOf({ secrets }: CommandContext): Passwords {
  const passwords = typed.get(secrets) ?? {}
  typed.set(secrets, passwords)
  return passwords
}

interface Link {
  readonly login: Login
  readonly shell: RootShell
  readonly folder: string
  readonly id: NodeId
  readonly members: readonly MemberView[]
}

/** A machine that is off answers nothing, so the next is tried beside it after this. */
const HEAD_START_MS = 3000
const MAX_EVENT_BYTES = 1024 * 1024
/** These are about the member itself: another must not get them. */
const OF_ONE_MEMBER: readonly string[] = ['leave', 'reload', 'move']

export class SshContact implements Contact {
  readonly #options: ContactOptions
  readonly #context: CommandContext
  readonly #passwords: Passwords
  #logins: readonly Login[]
  #fits: (id: NodeId) => boolean = () => true
  #link: Promise<Link> | undefined

  constructor(options: ContactOptions, context: CommandContext) {
    this.#options = options
    this.#context = context
    this.#logins = options.logins
    this.#passwords = passwordsOf(context)
  }

  async *ask(request: Request, silenceMs: number): AsyncGenerator<string> {
    const [{ socket }, line] = [this.#options, JSON.stringify(request)]
    if (silenceMs === 0) return yield* this.#follow(line)
    const linking = this.#linked()
    const { shell } = await linking
    yield* await shell.ask(socket, line, silenceMs).catch(async (error: unknown) => {
      if (OF_ONE_MEMBER.includes(request.ask) || this.#context.signal.aborted) throw error
      if (this.#link === linking) this.close()
      return (await this.shell()).ask(socket, line, silenceMs)
    })
  }

  async *#follow(line: string): AsyncGenerator<string> {
    const { input, output } = await (await this.shell()).connect(this.#options.socket)
    this.#context.signal.addEventListener('abort', () => output.end(), { once: true })
    output.write(`${line}\n`)
    yield* linesOf(input, MAX_EVENT_BYTES)
  }

  async gate(): Promise<GateMachine> {
    const { id, shell } = await this.#linked()
    return {
      self: id,
      connect: (path) => shell.connect(path),
      read: (path) => shell.read(`cat ${quoteWord(path)} || :`, SILENCE_MS),
      start: async (argv) => {
        const { errors, ended, ...wire } = await shell.start(argv)
        let said = ''
        errors.on('data', (chunk: Buffer) => (said = chunk.toString('utf8').trim() || said))
        return { ...wire, ending: ended.then((code) => `ended with ${code ?? '?'}: ${said}`) }
      },
    }
  }

  async choose(fits: (id: NodeId) => boolean): Promise<void> {
    const { id } = await this.#linked()
    this.#fits = fits
    if (fits(id)) return
    this.close()
    await this.#linked()
  }

  async shell(): Promise<RootShell> {
    return (await this.#linked()).shell
  }

  close(): void {
    this.#link?.then(({ shell }) => shell.close()).catch(() => undefined)
    this.#link = undefined
  }

  #linked(): Promise<Link> {
    this.#link ??= this.#connect().catch((error: unknown) => {
      this.#link = undefined
      throw error
    })
    return this.#link
  }

  async #connect(): Promise<Link> {
    const logins = this.#logins.filter(({ id }) => id === undefined || this.#fits(id))
    const link = await this.#firstOf(logins)
    const [first] = logins
    const isOther = first?.host !== link.login.host || first.id !== link.login.id
    if (isOther) warn(`${first?.host} does not answer; using ${link.login.host}`)
    const before = [...this.#logins, ...readLogins(link.folder)]
    this.#logins = nextLogins({ ...link.login, id: link.id }, before, link.members)
    keepLogins(link.folder, this.#logins)
    return link
  }

  /** Asks for a password of SSH or sudo, once each, where nothing works without. */
  async #firstOf(logins: readonly Login[]): Promise<Link> {
    const failures: unknown[] = []
    const link = await firstToSucceed(
      logins.map((login, at) => () => {
        const opening = this.#open(login)
        opening.catch((error: unknown) => (failures[at] = error))
        return opening
      }),
      ({ shell }) => shell.close(),
    )
    if (link !== undefined) return link
    const at = failures.findIndex((error) => lacking(error) !== undefined)
    const [login, kind] = [logins[at], lacking(failures[at])]
    if (login && kind && this.#passwords[kind] === undefined && this.#context.isInputTerminal) {
      const question = `${kind === 'ssh' ? 'SSH' : 'sudo'} password on ${login.host}: `
      this.#passwords[kind] = await this.#context.askSecret(question)
      return this.#firstOf([login])
    }
    const reasons = failures.map((error) => `\n  ${(error as Error).message}`).join('')
    const isOne = logins.every(({ host, id }) => host === logins[0]?.host && id === logins[0].id)
    const failure = failures.find(gotFar) ?? failures[0]
    if (isOne && failure instanceof ClusterError && lacking(failure) === undefined) throw failure
    throw new ClusterError('UNREACHABLE', `no member answers by SSH:${reasons}`, {
      hint: "switch the machines on, or name one, as root or with sudo: --via USER@HOST --via-options '-i KEY'",
    })
  }

  async #open(login: Login): Promise<Link> {
    const { socket, folderOf } = this.#options
    const shell = new RootShell(sshOptionsOf(login, this.#passwords.ssh), this.#passwords.sudo)
    const ask = async <T>(word: string): Promise<T[]> => {
      const lines = await shell.ask(socket, JSON.stringify({ ask: word }), SILENCE_MS)
      return lines.map((line) => JSON.parse(line) as T)
    }
    try {
      const [{ id, cluster } = { id: '', cluster: '' }] = await ask<Status>('status')
      const folder = folderOf(cluster)
      return { login, shell, folder, id, members: await ask<MemberView>('members') }
    } catch (error) {
      shell.close()
      throw error
    }
  }
}

/** Of several logins to one machine, the one that got furthest has the failure that matters. */
const gotFar = (error: unknown): boolean =>
  lacking(error) !== undefined ||
  (error instanceof ClusterError && ['AGENT', 'ADMISSION'].includes(error.code))

/** The password for want of which a login failed. */
export function lacking(error: unknown): keyof Passwords | undefined {
  if (!(error instanceof ClusterError)) return undefined
  if (error.code === 'BECOME') return 'sudo'
  const { level } = (error.cause ?? {}) as { level?: string }
  return level === 'client-authentication' ? 'ssh' : undefined
}

/** Starts each attempt when one before has failed or has had its head start. */
function firstToSucceed<T>(
  attempts: readonly (() => Promise<T>)[],
  discard: (late: T) => void,
): Promise<T | undefined> {
  const { promise, resolve } = Promise.withResolvers<T | undefined>()
  const waiting = [...attempts]
  let [running, isOver, cancel] = [0, false, (): void => undefined]
  const succeed = (value: T): void => {
    if (isOver) return discard(value)
    isOver = true
    cancel()
    resolve(value)
  }
  const next = (): void => {
    cancel()
    const attempt = isOver ? undefined : waiting.shift()
    if (attempt === undefined) return running === 0 ? resolve(undefined) : undefined
    running += 1
    cancel = systemClock.after(HEAD_START_MS, next)
    attempt().then(succeed, () => {
      running -= 1
      next()
    })
  }
  next()
  return promise
}
