// One role's controller on this node: keeps it running, and turns its status into readiness.
import { brief } from '../node/published.ts'
import { Cached } from '../placement/stored.ts'
import type { Readiness } from '../rollout/readiness.ts'
import { Channel, type ChannelPort, type Lists } from './channel.ts'
import type { ControllerUnit, Units } from './unit.ts'

export interface ControllerPort extends ChannelPort {
  /** Records what the unit was started with, as it may outlive the agent. */
  readonly file: string
  readonly units: Units
}

/** `files`: the digest of the role's files. */
type Launch = ControllerUnit & { readonly files: string }

const RETRY_MS = 10_000

export class Controller {
  readonly #port: ControllerPort
  readonly #channel: Channel
  readonly #started: Cached<{ readonly version: 1; readonly launch?: Launch }>
  #launch: Launch | undefined
  #jobs: Promise<void> = Promise.resolve()
  #startError: string | undefined
  #cancelRetry: () => void = () => undefined
  #revision: number
  /** The role's version on this node, and the first view after it was applied. */
  #applied = { version: '', revision: 0 }
  /** The last version that it has finished with, or failed at. */
  #answered: string | undefined

  constructor(port: ControllerPort) {
    this.#port = port
    this.#channel = new Channel(port)
    this.#started = new Cached(port.file, { version: 1 })
    this.#revision = Math.floor(port.clock.wall())
  }

  /** `mayReplace`: false while the playbook of new files has not succeeded yet. */
  run(launch: Launch, mayReplace: boolean): void {
    if (this.#launch !== undefined && (!mayReplace || this.#launch.files === launch.files)) return
    this.#launch = launch
    this.#start()
  }

  /** `version` is the role's version, given only if its last run here succeeded. */
  send(view: object, version = this.#applied.version, lists?: Lists): void {
    if (version !== this.#applied.version) this.#applied = { version, revision: ++this.#revision }
    this.#channel.send({ ...view, revision: this.#revision }, lists)
  }

  /** The playbook has run, and may have written new settings. */
  refresh(): void {
    this.#revision++
    if (this.#channel.status === undefined) this.#start()
  }

  get readiness(): Readiness {
    const { status, isDead } = this.#channel
    if (isDead) {
      const why = this.#startError ?? `see: journalctl -u ${this.#launch?.name}`
      const message = brief(`the controller is not running; ${why}`)
      return { isReady: false, isOverdue: true, message }
    }
    const isCurrent = this.#started.value.launch?.files === this.#launch?.files
    if (!isCurrent || status === undefined) return { isReady: false, message: 'starting' }
    if (status.revision < this.#applied.revision) {
      return { isReady: false, message: 'applying the change' }
    }
    const { state, message, isOutage } = status
    if (state === 'ready') return { isReady: true }
    const isOverdue = state === 'failed'
    const outage = isOutage && !isOverdue && { isOutage }
    return { isReady: false, isOverdue, message: message || state, ...outage }
  }

  /** Once true, it stays so for that version. */
  hasAnswered(version: string | undefined): boolean {
    const { isReady, isOverdue } = this.readiness
    if (isReady || isOverdue) this.#answered = this.#applied.version
    return this.#answered === version
  }

  /** Leaves the unit running. */
  close(): Promise<void> {
    this.#launch = undefined
    this.#cancelRetry()
    return this.#channel.close()
  }

  async stop(): Promise<void> {
    const name = this.#launch?.name
    await Promise.all([this.close(), this.#jobs])
    if (name !== undefined) await this.#port.units.stop(name)
  }

  #start(): void {
    const { units, clock, onChange } = this.#port
    this.#jobs = this.#jobs.then(async () => {
      const [launch, before] = [this.#launch, this.#started.value.launch]
      this.#cancelRetry()
      if (launch === undefined) return
      try {
        if (before !== undefined && before.name !== launch.name) await units.stop(before.name)
        await units.start(launch, before?.files !== launch.files)
        this.#started.set({ version: 1, launch })
        this.#startError = undefined
      } catch (error) {
        this.#startError = error instanceof Error ? error.message : String(error)
        this.#cancelRetry = clock.after(RETRY_MS, () => this.#start())
      }
      onChange()
    })
  }
}
