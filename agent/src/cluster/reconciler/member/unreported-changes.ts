// Stores a play's changes until a coordinator acknowledges them, since the connection may break or
// the coordinator may stop waiting. They are sent again on the next visit, so that each appears in
// a report at least once.
import { appendPrivate, readTextIfThere } from '../../../shared/sys/files.ts'
import { type ApplyEvent, WOULD_CHANGE } from '../reports/member-report.ts'
import { MAX_CHARS_EACH } from '../reports/round-report.ts'

type TaskEvent = Extract<ApplyEvent, { event: 'task' }>

export class UnreportedChanges {
  readonly #path: string
  readonly #say: (event: ApplyEvent) => void
  /** Events left by earlier visits. */
  readonly #before: readonly TaskEvent[]
  /** Tasks during which an earlier run was interrupted. */
  readonly #stopped = new Set<string>()
  #chars: number
  /** The tasks that were resent. Undefined without a coordinator; nothing is stored then. */
  #retold: ReadonlySet<string> | undefined

  constructor(path: string, say: (event: ApplyEvent) => void) {
    const text = readTextIfThere(path) ?? ''
    this.#path = path
    this.#say = say
    this.#before = text.split('\n').flatMap(readChange)
    this.#chars = text.length
  }

  /** Begins a coordinator's visit: resends the stored changes, and starts storing new ones. */
  resend(): void {
    const changes = this.#before.filter(({ status }) => status === 'changed')
    for (const change of changes) this.#say({ ...change, restored: true })
    this.#retold = new Set(changes.map(keyOf))
  }

  /** Stores a dry run's diffs, because an interrupted task leaves no diff of its own. */
  foresee(events: readonly ApplyEvent[]): void {
    for (const event of events) {
      if (event.event === 'task' && event.status === WOULD_CHANGE)
        this.#keep(event, MAX_CHARS_EACH / 2)
    }
  }

  /** Forwards an event of the run, and stores it if it is a change. */
  tell(event: ApplyEvent): void {
    if (event.event === 'again') this.#stopped.add(keyOf(event))
    if (event.event !== 'task' || event.status !== 'changed') return this.#say(event)
    const key = keyOf(event)
    const wasStopped = this.#stopped.delete(key)
    const isOld = event.restored === true || (wasStopped && !hasDifference(event))
    if (isOld && this.#retold?.has(key) === true) return
    const foreseen = isOld ? this.#before.findLast((each) => keyOf(each) === key) : undefined
    const change = hasDifference(event) ? event : { ...foreseen, ...event }
    // The journal replays a change only while its run is unfinished, so store it here too.
    this.#keep(change, MAX_CHARS_EACH)
    this.#say(change)
  }

  #keep(event: TaskEvent, maxChars: number): void {
    // The newline comes first, so that a line truncated by a full disk cannot corrupt the next.
    const line = `\n${JSON.stringify(event)}`
    if (this.#retold === undefined || this.#chars + line.length > maxChars) return
    this.#chars += line.length
    try {
      appendPrivate(this.#path, line)
    } catch {
      // The change is still reported, and this role may be the one that frees disk space.
    }
  }
}

const keyOf = ({ id, task }: Pick<TaskEvent, 'id' | 'task'>): string => `${id} ${task}`

const hasDifference = ({ diff, message }: TaskEvent): boolean =>
  diff !== undefined || message !== undefined

function readChange(line: string): TaskEvent[] {
  try {
    return [JSON.parse(line) as TaskEvent]
  } catch {
    return []
  }
}
