// Several scenarios share one lab. A scenario is a series of tests that may build on each other,
// but not on another scenario, so `NAME='apps:'` runs one alone. It leaves the cluster healthy,
// with nothing that a dry run would change.
import type { Suite } from '../harness.ts'
import type { Cluster } from './cluster.ts'
import { assertNothingPending } from './costs.ts'
import { converge } from './kubernetes.ts'

type Step = () => Promise<void>

export interface Scenario<Lab> {
  /** Adds a test, whose title gets the scenario's name in front. */
  (title: string, body: Step): void
  /** Runs at the end of the last test, before the wait for a healthy cluster. */
  after(cleanUp: Step): void
  /** `lab` is read only once a test runs. */
  addTo(test: Suite['campaign'], lab: Lab): void
}

/** `setUp` runs once, in the first of the scenario's tests that is selected. */
export function scenario<Lab extends { readonly cluster: Cluster }>(
  name: string,
  setUp: (lab: Lab) => void | Promise<void>,
): Scenario<Lab> {
  const steps: [title: string, body: Step][] = []
  const cleanUps: Step[] = []
  const addTo = (test: Suite['campaign'], lab: Lab): void => {
    let prepared: Promise<void> | undefined
    for (const [at, [title, body]] of steps.entries()) {
      test(`${name}: ${title}`, async () => {
        await (prepared ??= Promise.resolve(setUp(lab)))
        await body()
        if (at < steps.length - 1) return
        for (const cleanUp of cleanUps) await cleanUp()
        await converge(lab.cluster.first)
        await assertNothingPending(lab.cluster.first)
      })
    }
  }
  return Object.assign((title: string, body: Step) => void steps.push([title, body]), {
    after: (cleanUp: Step) => void cleanUps.push(cleanUp),
    addTo,
  })
}
