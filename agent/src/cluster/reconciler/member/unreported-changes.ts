// Changes that a play has made on this machine and no coordinator is known to have heard of: the
// way to it may be cut, or it may not wait. They are told again at its next visit, so that each is
// in a report at least once. Not here: forgetting them once it has heard
// (cluster/reconciler/scheduler/apply-handler.ts).
import { appendPrivate, readTextIfThere } from '../../../shared/sys/files.ts'
import { type ApplyEvent, WOULD_CHANGE } from '../reports/member-report.ts'
import { CHARS_MOST_EACH } from '../reports/round-report.ts'

type TaskEvent = Extract<ApplyEvent, { event: 'task' }>

export class UnreportedChanges {
  readonly #path: string
  readonly #say: (event: ApplyEvent) => void
  /** What visits before this one have left. */
  readonly #before: readonly TaskEvent[]
  /** Tasks that an earlier run was stopped in the midst of. */
  readonly #stopped = new Set<string>()
  #chars: number
  /** Tasks that were told again; undefined where nothing is kept, as no coordinator has asked. */
  #retold: ReadonlySet<string> | undefined

  constructor(path: string, say: (event: ApplyEvent) => void) {
    const text = readTextIfThere(path) ?? ''
    this.#path = path
    this.#say = say
    this.#before = text.split('\n').flatMap(readChange)
    this.#chars = text.length
  }

  /** A coordinator's visit begins: it hears what was left, and what follows is kept. */
  retell(): void {
    const changes = this.#before.filter(({ status }) => status === 'changed')
    for (const change of changes) this.#say({ ...change, restored: true })
    this.#retold = new Set(changes.map(keyOf))
  }

  /** What a look has found: a task that is stopped at work leaves no difference of its own. */
  foresee(events: readonly ApplyEvent[]): void {
    for (const event of events) {
      if (event.event === 'task' && event.status === WOULD_CHANGE)
        this.#keep(event, CHARS_MOST_EACH / 2)
    }
  }

  /** What a run says. */
  tell(event: ApplyEvent): void {
    if (event.event === 'again') this.#stopped.add(keyOf(event))
    if (event.event !== 'task' || event.status !== 'changed') return this.#say(event)
    const key = keyOf(event)
    const wasStopped = this.#stopped.delete(key)
    const isOld = event.restored === true || (wasStopped && !hasDifference(event))
    if (isOld && this.#retold?.has(key) === true) return
    const foreseen = isOld ? this.#before.findLast((each) => keyOf(each) === key) : undefined
    const change = hasDifference(event) ? event : { ...foreseen, ...event }
    // A journal tells it again by itself only while its run is not through.
    this.#keep(change, CHARS_MOST_EACH)
    this.#say(change)
  }

  #keep(event: TaskEvent, charsMost: number): void {
    // A line that a full disk has cut short spoils no other.
    const line = `\n${JSON.stringify(event)}`
    if (this.#retold === undefined || this.#chars + line.length > charsMost) return
    this.#chars += line.length
    try {
      appendPrivate(this.#path, line)
    } catch {
      // It is told all the same, and the role may be the one that makes room.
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
