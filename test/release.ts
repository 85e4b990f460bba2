// `make test-release`: runs the stages of runner/gate.ts on one commit, and stops at the first that
// fails. The next run on that commit resumes there.
//
//   node test/release.ts [STAGE...]
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { listContainers, removeRuns } from '../lab/containers.ts'
import { ensureDaemon } from '../lab/daemon.ts'
import { labNamed, ROOT } from '../lab/site.ts'
import { type Progress, progressOf, STAGES, type Stage, stagesLeft } from './runner/gate.ts'
import { LAB_LIMIT_SECONDS, part, prepareLabs, smallLabs } from './runner/parts.ts'
import { inLanes, runFile } from './runner/run-file.ts'
import { duration, hasFailed, type Outcome, type Part, summarize } from './runner/summary.ts'

const LAB = 'release'
const PROGRESS_FILE = join(ROOT, '.cache/release-gate.json')
const { run: LAB_RUN } = labNamed(LAB)

const git = (...args: string[]): string =>
  execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' }).trim()

/** Undefined with uncommitted changes. */
const cleanCommit = (): string | undefined =>
  git('status', '--porcelain') === '' ? git('rev-parse', '--short=8', 'HEAD') : undefined

const hasCluster = async (): Promise<boolean> =>
  (await listContainers()).some(({ run }) => run === LAB_RUN)

async function runStage({
  name,
  files,
  withCampaign = [],
  cluster,
  hasSmallLabs = false,
  lanes = 1,
}: Stage): Promise<Part> {
  // A cluster with all services starves any lab beside it.
  if (cluster === undefined) await removeRuns((run) => run === LAB_RUN)
  if (files.some((file) => file.startsWith('vm/'))) buildImage()
  const run = (file: string): Promise<Outcome> =>
    runFile(join(ROOT, 'test/lab', `${file}.test.ts`), {
      // `use` alone takes an hour on a slow machine.
      limitSeconds: 2 * LAB_LIMIT_SECONDS,
      showsTests: lanes === 1,
      env: { LAB: cluster ? LAB : '', CAMPAIGN: withCampaign.includes(file) ? '1' : '' },
    })
  return part(name, async () => {
    const small = hasSmallLabs ? smallLabs() : []
    const all = [...withCampaign, ...files, ...small.map((path) => basename(path, '.test.ts'))]
    if (lanes > 1) return inLanes([...new Set(all)], lanes, run)
    const outcomes: Outcome[] = []
    for (const file of all) {
      if (outcomes.every(({ failed }) => failed.length === 0)) outcomes.push(await run(file))
    }
    return outcomes
  })
}

/** It builds nothing if `make release` has run on these sources. */
function buildImage(): void {
  const words = ['images/build.ts', 'debian13', '', 'upstream']
  const { status } = spawnSync(process.execPath, words, { cwd: ROOT, stdio: 'inherit' })
  if (status !== 0) throw new Error('the image could not be built; see above')
}

function save(progress: Progress): void {
  mkdirSync(dirname(PROGRESS_FILE), { recursive: true })
  writeFileSync(PROGRESS_FILE, `${JSON.stringify(progress)}\n`)
}

function describe({ commit, passed }: Progress): string {
  const rows = STAGES.map(({ name }) => {
    const ms = passed[name]
    return `  ${name.padEnd(10)}${ms === undefined ? 'not passed' : `passed in ${duration(ms)}`}`
  })
  const isWhole = STAGES.every(({ name }) => name in passed)
  return [`\nthe gate on ${commit} ${isWhole ? 'has passed' : 'is not complete'}:`, ...rows].join(
    '\n',
  )
}

function refuse(message: string): number {
  console.error(`test-release: ${message}`)
  return 2
}

async function main(names: readonly string[]): Promise<number> {
  const known = STAGES.map(({ name }) => name)
  const unknown = names.find((name) => !known.includes(name))
  if (unknown !== undefined) return refuse(`no stage ${unknown}; choose from ${known.join(', ')}`)
  const commit = cleanCommit()
  if (commit === undefined && names.length === 0) {
    return refuse('the gate tests one commit; commit your changes, or try a stage with STAGE=')
  }
  const stored = existsSync(PROGRESS_FILE) ? readFileSync(PROGRESS_FILE, 'utf8') : ''
  let progress = progressOf(stored, commit ?? '')
  await ensureDaemon()
  const stages =
    names.length > 0
      ? STAGES.filter(({ name }) => names.includes(name))
      : stagesLeft(progress, await hasCluster())
  if (stages.length === 0) {
    console.log(describe(progress))
    return 0
  }
  const parts = [await part('lab images and environments', async () => [await prepareLabs()])]
  for (const stage of stages) {
    if (parts.some(hasFailed)) break
    const ended = await runStage(stage)
    parts.push(ended)
    // A stage counts if it ran on this commit, and on the cluster that this commit has upgraded.
    const isInOrder = stage.cluster !== 'uses' || 'upgrade' in progress.passed
    if (commit === undefined || commit !== cleanCommit() || !isInOrder) continue
    const { [stage.name]: _earlier, ...others } = progress.passed
    progress = {
      ...progress,
      passed: hasFailed(ended) ? others : { ...others, [stage.name]: ended.ms },
    }
    save(progress)
  }
  if (commit !== undefined) console.log(describe(progress))
  if (await hasCluster())
    console.log(`its cluster stays: make shell LAB=${LAB}, make down LAB=${LAB}`)
  const { text, failed } = summarize(parts)
  console.log(text)
  return failed === 0 ? 0 : 1
}

process.exitCode = await main(process.argv.slice(2))
