// The test harness: uvu suites that cannot be green by accident. uvu alone exits 0 when `before`
// throws, when `after.each` throws, when a test throws what is not an Error, when run() is
// forgotten and when `.only` is left in; and a test that never ends hangs for ever. Here hooks run
// inside the tests, every result is written to a report as it happens, and what is left open is a
// failure.
import { appendFileSync } from 'node:fs'
import { suite as uvuSuite } from 'uvu'

type Body = () => void | Promise<void>

export interface SuiteOptions {
  /** The limit of one test and of each hook, unless the test has its own. */
  timeoutMs?: number
}

export interface WholeSuiteOptions extends SuiteOptions {
  /** Every test of the suite runs only in `make campaign`. */
  campaign?: boolean
}

export interface Suite {
  (name: string, body: Body, options?: SuiteOptions): void
  /**
   * A long test that runs only in `make campaign`, in order with the other tests of its file. The
   * tests after it must pass both with and without it.
   */
  campaign: (name: string, body: Body, options?: SuiteOptions) => void
  /** A test that this machine cannot run, with the reason; it is counted as not run. */
  skip(name: string, reason: string): void
  before: ((hook: Body) => void) & { each(hook: Body): void }
  after: ((hook: Body) => void) & { each(hook: Body): void }
  run(): void
}

/** What the report file holds, one JSON object a line. */
export type Report =
  | { event: 'start'; suite: string; name: string }
  | { event: 'end'; suite: string; name: string; ms: number; error?: string }
  | { event: 'skip'; suite: string; name: string; reason: string }
  | { event: 'filtered'; count: number }
  | { event: 'campaign' }
  | { event: 'done' }

const DEFAULT_TIMEOUT_MS = 120_000
const LAB_TIMEOUT_MS = 180_000
/** How long handles may linger after the last test before they count as left open. */
const LINGER_MS = 3_000

/** True under `make campaign`; a test may use it to choose a larger size. */
export const isCampaign = process.env['CAMPAIGN'] === '1'

const reportFile = process.env['HARNESS_REPORT']
const nameFilters = (process.env['HARNESS_NAME'] ?? '').split('||')
const isChosen = (title: string): boolean => nameFilters.some((words) => title.includes(words))

/** Suites that were declared; each counts down by its run(). */
const unrun = new Set<string>()
let running = 0
let finished = false
const failures: string[] = []
const labFailureHooks: ((test: string) => Promise<void>)[] = []

/** A suite of unit tests; its name mirrors the source: `suite('yaml/parse')`. */
export function suite(name: string, options: WholeSuiteOptions = {}): Suite {
  return makeSuite(name, { timeoutMs: DEFAULT_TIMEOUT_MS, ...options })
}

/** A suite that needs nodes. It stops at its first failure, as later tests would wait in vain. */
export function labSuite(name: string, options: WholeSuiteOptions = {}): Suite {
  const timeoutMs = options.timeoutMs ?? LAB_TIMEOUT_MS
  return makeSuite(name, { ...options, timeoutMs, isLab: true })
}

/** Called with the test's name after a failure in a lab suite, for instance to print journals. */
export function onLabFailure(hook: (test: string) => Promise<void>): void {
  labFailureHooks.push(hook)
}

interface Hooks {
  before: Body[]
  after: Body[]
  beforeEach: Body[]
  afterEach: Body[]
}

function makeSuite(
  name: string,
  options: WholeSuiteOptions & { timeoutMs: number; isLab?: boolean },
): Suite {
  const inner = uvuSuite(name)
  const hooks: Hooks = { before: [], after: [], beforeEach: [], afterEach: [] }
  let prepared: Promise<void> | undefined
  let pending = 0
  let isStopped = false
  unrun.add(name)

  const runTest = async (test: string, body: Body, timeoutMs: number): Promise<void> => {
    const bounded = (hook: Body, what: string) => withLimit(hook, timeoutMs, what)
    prepared ??= inOrder(hooks.before, (hook) => bounded(hook, 'before'))
    const errors: unknown[] = []
    const attempt = (work: () => Promise<void>) => work().catch((error) => errors.push(error))
    await attempt(() => prepared as Promise<void>)
    if (errors.length === 0) {
      await attempt(() => inOrder(hooks.beforeEach, (hook) => bounded(hook, 'before.each')))
      if (errors.length === 0) await attempt(() => bounded(body, 'the test'))
      await attempt(() => inOrder(hooks.afterEach, (hook) => bounded(hook, 'after.each')))
    }
    // Journals are of use only while the nodes live, hence before `after` takes them down.
    isStopped = options.isLab === true && errors.length > 0
    if (isStopped) for (const hook of labFailureHooks) await attempt(() => hook(test))
    pending--
    if (pending === 0 || isStopped)
      await attempt(() => inOrder(hooks.after, (hook) => bounded(hook, 'after')))
    if (errors.length > 0) throw joined(errors)
  }

  const register = (test: string, body: Body, own: WholeSuiteOptions = {}): void => {
    if (!isChosen(`${name} ${test}`)) return report({ event: 'filtered', count: 1 })
    if ((own.campaign ?? options.campaign) && !isCampaign) return report({ event: 'campaign' })
    pending++
    running++
    inner(test, async () => {
      if (isStopped) return skipAfterFailure(name, test)
      const started = performance.now()
      report({ event: 'start', suite: name, name: test })
      const error = await runTest(test, body, own.timeoutMs ?? options.timeoutMs).then(
        () => undefined,
        (thrown: unknown) => thrown as Error,
      )
      finishTest(name, test, performance.now() - started, error)
      if (error !== undefined) throw error
    })
  }

  return Object.assign(register, {
    campaign: (test: string, body: Body, own: SuiteOptions = {}) =>
      register(test, body, { ...own, campaign: true }),
    only: (test: string) =>
      register(`${test} (.only is left in)`, () => {
        throw new Error('.only is left in; run one test with --name TEXT')
      }),
    skip: (test: string, reason: string) =>
      report({ event: 'skip', suite: name, name: test, reason }),
    before: hookAdder(hooks.before, hooks.beforeEach),
    after: hookAdder(hooks.after, hooks.afterEach),
    run: () => {
      unrun.delete(name)
      inner.run()
      if (running === 0) finishFile()
    },
  })
}

function hookAdder(once: Body[], each: Body[]): Suite['before'] {
  return Object.assign((hook: Body) => void once.push(hook), {
    each: (hook: Body) => void each.push(hook),
  })
}

async function inOrder(hooks: readonly Body[], call: (hook: Body) => Promise<void>): Promise<void> {
  for (const hook of hooks) await call(hook)
}

/** Ends by rejection when the body takes longer; the timer also keeps an idle process alive. */
async function withLimit(body: Body, timeoutMs: number, what: string): Promise<void> {
  const { promise, reject } = Promise.withResolvers<never>()
  const timer = setTimeout(() => reject(new Error(`${what} took over ${timeoutMs} ms`)), timeoutMs)
  try {
    await Promise.race([body(), promise])
  } catch (thrown) {
    // uvu crashes on what is not an Error, and then counts nothing.
    throw thrown instanceof Error ? thrown : new Error(`not an Error was thrown: ${String(thrown)}`)
  } finally {
    clearTimeout(timer)
  }
}

function joined(errors: unknown[]): Error {
  const [first] = errors as Error[]
  if (errors.length === 1 && first !== undefined) return first
  return new AggregateError(errors, errors.map((error) => (error as Error).message).join('; and '))
}

function finishTest(suiteName: string, name: string, ms: number, error: Error | undefined): void {
  const text = error === undefined ? {} : { error: errorText(error) }
  report({ event: 'end', suite: suiteName, name, ms: Math.round(ms), ...text })
  if (error !== undefined) failures.push(name)
  running--
  if (running === 0) finishFile()
}

function skipAfterFailure(suiteName: string, name: string): void {
  report({ event: 'skip', suite: suiteName, name, reason: 'an earlier test failed' })
  running--
  if (running === 0) finishFile()
}

function errorText(error: Error): string {
  const { where, hint } = error as { where?: unknown; hint?: unknown }
  const extra = where === undefined ? '' : `\nwhere ${JSON.stringify(where)} hint ${String(hint)}`
  const parts = error instanceof AggregateError ? error.errors.map(errorText).join('\n') : ''
  return `${error.stack ?? error.message}${extra}\n${parts}`.trim()
}

/** Runs when no test is under way; a later suite's tests start at once and renew it. */
function finishFile(): void {
  setTimeout(() => {
    if (running > 0) return
    const active = process.getActiveResourcesInfo()
    const left = active.filter((kind) => !IDLE.has(kind))
    // On a busy machine this can fire in a process that is about to end by itself.
    if (left.length === 0 && !active.includes('Timeout')) return
    process.stderr.write(`the test file leaves open: ${left.join(', ')}\n`)
    process.exit(1)
  }, LINGER_MS).unref()
}

/** Resources that are there in every process with pipes for output. */
const IDLE = new Set(['PipeWrap', 'TTYWrap', 'Timeout', 'CloseReq'])

function report(event: Report): void {
  if (reportFile !== undefined) appendFileSync(reportFile, `${JSON.stringify(event)}\n`)
}

process.on('exit', (code) => {
  if (finished) return
  finished = true
  const reasons = [...unrun].map((name) => `suite ${name} was declared and never run`)
  if (running > 0) reasons.push(`${running} tests never ended`)
  for (const reason of reasons) process.stderr.write(`${reason}\n`)
  if (reasons.length > 0 || failures.length > 0) process.exitCode = code === 0 ? 1 : code
  else if (code === 0) report({ event: 'done' })
})
