// The handlers of a play and what notifies them. Handlers of included roles come after the play's
// own, in the order of the includes. Pure functions.
import { listOf } from './inherit.ts'
import { comparePaths, type Task, taskTitle } from './model.ts'
import type { HandlerNames, Outcome, Policy } from './steps.ts'

/**
 * The handlers that a host has to run, by key. `maybe`: check mode cannot predict it. `owed`:
 * pending from an earlier run, and not due until this run reaches the task that notified it.
 */
export type Notified = Map<string, 'yes' | 'maybe' | 'owed'>

/** The section of the flush after a play's tasks: all pending handlers are due from there on. */
export const AFTER_TASKS = 5

export function isDue(state: 'yes' | 'maybe' | 'owed' | undefined): boolean {
  return state === 'yes' || state === 'maybe'
}

type Passed = Pick<Outcome<unknown>, 'status' | 'notify'>

interface Known {
  readonly task: Task
  /** Its order among the handlers, as a list of numbers. */
  readonly place: readonly number[]
  /** The include that brought it: it is not known before. */
  readonly since: readonly number[] | undefined
}

export class Handlers {
  #list: Known[]
  readonly #added = new Set<string>()
  readonly #namesOf: NonNullable<Policy['namesOf']>

  constructor(list: readonly Task[], namesOf: Policy['namesOf']) {
    this.#list = list.map((task, index) => known(task, [0, index], undefined))
    this.#namesOf = namesOf ?? writtenNames
  }

  /**
   * Every handler at its place after the flush: one may notify another that comes after it. Those
   * of a role that is mentioned again are there once, with the keywords of the last mention so far.
   */
  after(flush: Task, notified: Notified): Task[] {
    if (notified.size === 0) return []
    if ((flush.path[0] ?? 0) >= AFTER_TASKS) {
      for (const key of notified.keys()) if (!isDue(notified.get(key))) notified.set(key, 'yes')
    }
    const first = new Map<string, Task>()
    for (const { task, place, since } of this.#list) {
      if (since !== undefined && comparePaths(since, flush.path) > 0) continue
      const path = first.get(handlerKey(task))?.path ?? [...flush.path, ...place]
      first.set(handlerKey(task), { ...task, path })
    }
    return [...first.values()]
  }

  /** Handlers that the include brought, by a key that is the same for all hosts. */
  add(include: Task, brought: ReadonlyMap<string, readonly Task[]>): void {
    const since = include.path
    for (const [key, tasks] of brought) {
      if (this.#added.has(key)) continue
      this.#added.add(key)
      const before = this.#list.filter((each) => each.since === since).length
      const made = tasks.map((task, index) => known(task, [1, ...since, before + index], since))
      this.#list = [...this.#list, ...made].toSorted((a, b) => comparePaths(a.place, b.place))
    }
  }

  /** A changed task notifies its handlers; an unchanged one only those that are pending. */
  pass(notified: Notified, host: string, task: Task, outcome: Passed): void {
    const state = outcome.status === 'unknown' ? 'maybe' : 'yes'
    for (const name of outcome.notify) {
      for (const key of this.#keysFor(name, host, task)) {
        if (notified.get(key) !== 'yes') notified.set(key, state)
      }
    }
    if (outcome.status !== 'ok' || ![...notified.values()].includes('owed')) return
    for (const { value } of listOf(task.keywords.get('notify'))) {
      // What a template names is due after the tasks.
      const keys = typeof value === 'string' ? this.#keysFor(value, host, task) : []
      for (const key of keys) if (notified.get(key) === 'owed') notified.set(key, 'yes')
    }
  }

  /**
   * The handler of that name and all that listen to it, as they are known to the task. Of several
   * with one name, the first in the file that was loaded last counts.
   */
  #keysFor(name: string, host: string, by: Task): string[] {
    const all = this.#list
      .filter(({ since }) => since === undefined || comparePaths(since, by.path) < 0)
      .map(({ task }) => ({ task, names: this.#namesOf(task, host) }))
    const counting = (alike: typeof all): typeof all => {
      const file = alike.at(-1)?.task.at.file
      const first = alike.find(({ task }) => task.at.file === file)
      // A role that is mentioned again has the same handler several times.
      return alike
        .filter(({ task }) => task.at.line === first?.task.at.line && task.at.file === file)
        .slice(-1)
    }
    const listening = all.filter(({ names }) => names.listen.includes(name))
    const chosen = [
      ...counting(all.filter(({ names }) => names.names.includes(name))),
      ...listening.filter((each) => {
        const [own] = each.names.names
        return (
          own === undefined ||
          counting(listening.filter(({ names }) => names.names[0] === own)).includes(each)
        )
      }),
    ]
    return [...new Set(chosen)].map(({ task }) => handlerKey(task))
  }

  /** Handlers by their titles, as an earlier run has named them. */
  owedBy(titles: readonly string[]): Notified {
    const owed = this.#list.filter(({ task }) => titles.includes(taskTitle(task)))
    return new Map(owed.map(({ task }) => [handlerKey(task), 'owed']))
  }

  pendingNames(notified: Notified): string[] {
    const pending = this.#list.filter(({ task }) => notified.has(handlerKey(task)))
    const once = new Map(pending.map(({ task }) => [handlerKey(task), taskTitle(task)]))
    return [...once.values()]
  }
}

function known(task: Task, place: readonly number[], since: Known['since']): Known {
  return { task: { ...task, handlerKey: task.sameAs ?? place.join('.') }, place, since }
}

/** What a handler is known by, wherever it is flushed. */
export function handlerKey(task: Task): string {
  return task.handlerKey ?? ''
}

/** A role's handler is known by its name and by `role : name`. */
export function prefixed(handler: Task, name: string): string[] {
  const { role } = handler
  if (role === undefined) return [name]
  const short = role.collection === null ? [] : [`${role.name.split('.').at(-1)} : ${name}`]
  return [name, `${role.name} : ${name}`, ...short]
}

function writtenNames(handler: Task): HandlerNames {
  const name = handler.keywords.get('name')?.value
  const listen = handler.keywords.get('listen')?.value
  const topics = Array.isArray(listen) ? listen : listen === undefined ? [] : [listen]
  return {
    names: typeof name === 'string' ? prefixed(handler, name) : [],
    listen: topics.filter((topic): topic is string => typeof topic === 'string'),
  }
}
