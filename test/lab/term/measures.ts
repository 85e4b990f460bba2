// What the term campaign measures. Each measure also checks its result against the generated data.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { request } from 'playwright-core'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { seconds, timed } from '../../bench/ratios.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { sbatch, untilRecorded } from '../acceptance/slurm.ts'
import { converge } from '../kubernetes.ts'
import { until, untilThere } from '../wait.ts'
import { LIMIT_MS, untilStandbysFollow } from './data.ts'

export const FILES_EACH = 200
export const JOBS_EACH = 1000
/** The hub caches status and the lists of jobs for 10 s. */
const CACHED_MS = 11_000
const HISTORY = `test $(sacct -nPX -u demo -S now-200days -o JobName | grep -c ^run-) = ${JOBS_EACH}`
const HUB = /jupyterhub|slurmdbd|^sacct |^mariadb /

export interface Measure {
  readonly title: string
  /** Its own data is the same at both sizes. */
  readonly isOfOneUser?: boolean
  /** Its server holds every user's record, so its idle memory may grow as the users do. */
  readonly holdsAllUsers?: boolean
  /** A stricter target for the growth of its time. */
  readonly maxSlowdown?: number
  readonly runs: number
  /** The processes whose memory counts. */
  readonly command: RegExp
  /** Gives its seconds. */
  readonly run: (lab: ServicesLab, users: number) => Promise<number>
}

const asDemo = (lab: ServicesLab, script: string): Promise<number> =>
  timed(lab.node, `runuser -l demo -c ${quoteWord(script)}`)

/** The seconds of a login, and then until the page has this text. */
export async function visit(
  lab: ServicesLab,
  username: string,
  text?: string,
  path = '/hub/cluster',
): Promise<[number, number]> {
  const hub = await request.newContext({
    baseURL: lab.hubUrl,
    ignoreHTTPSErrors: true,
    timeout: LIMIT_MS,
    extraHTTPHeaders: { 'Sec-Fetch-Mode': 'navigate' },
  })
  const read = async (path: string): Promise<string> => (await hub.get(path)).text()
  try {
    const login = await seconds(async () => {
      const xsrf = /name="_xsrf" value="(.*?)"/.exec(await read('/hub/login'))?.[1] ?? ''
      const form = { username, password: lab.password, _xsrf: xsrf }
      assert.match((await hub.post('/hub/login?next=/hub/home', { form })).url(), /\d\/hub\/home$/)
    })
    if (text === undefined) return [login, 0]
    await sleep(CACHED_MS)
    const page = () => read(path)
    const isShown = async () => (await page()).includes(text)
    return [login, await seconds(() => until(`the page has ${text}`, isShown, page))]
  } finally {
    await hub.dispose()
  }
}

let added = 0

/** The seconds until a new user has logged in on another node, and run a job from there. */
export async function addUser(lab: ServicesLab): Promise<number> {
  const name = `late${process.pid}x${++added}`
  return seconds(async () => {
    await lab.operator.operated(`user add ${name}`)
    assert.equal(await lab.as(name, 'ssh -n -o BatchMode=yes node2 srun whoami'), name)
  })
}

export async function failOver(lab: ServicesLab): Promise<number> {
  const leader = await lab.cluster.leaderOf('accounting')
  const standbys = lab.othersOf(leader)
  await untilStandbysFollow(lab, leader)
  await lab.cluster.kill(leader)
  const time = await seconds(() => untilThere(standbys[0], `${HISTORY} || ! sleep 0.5`, LIMIT_MS))
  await lab.cluster.restart(leader)
  lab.cluster.up = [...lab.nodes]
  await converge(lab.node)
  await untilRecorded(lab, await sbatch(lab, 'demo', 'true'), 'COMPLETED')
  return time
}

export const MEASURES: readonly Measure[] = [
  {
    title: '`status`',
    runs: 3,
    command: /cluster-os\S* status/,
    run: (lab) => timed(lab.node, 'cluster-os status | grep node3'),
  },
  {
    title: '`user list`',
    runs: 3,
    command: /cluster-os\S* user list/,
    run: (lab, users) => timed(lab.node, `test $(cluster-os user list | wc -l) -ge ${users}`),
  },
  {
    title: 'a login by SSH',
    isOfOneUser: true,
    runs: 3,
    command: /^sshd/,
    run: (lab) => asDemo(lab, `ssh -n -o BatchMode=yes node2 "bash -lc 'test -d term'"`),
  },
  {
    title: 'a login to the hub',
    isOfOneUser: true,
    runs: 3,
    command: /jupyterhub/,
    run: async (lab) => (await visit(lab, 'demo'))[0],
  },
  {
    title: "a user's `du`",
    isOfOneUser: true,
    runs: 3,
    command: /cluster-os\S* du|^du /,
    run: (lab) => asDemo(lab, 'cluster-os du | grep term'),
  },
  {
    title: "root's `du` of all homes",
    runs: 1,
    command: /cluster-os\S* du|^du /,
    run: (lab, users) =>
      timed(
        lab.node,
        `test $(cluster-os du --json | grep -o 'student\\.[0-9]*' | sort -u | wc -l) = ${users - 1}`,
      ),
  },
  {
    title: "`sacct` for a user's whole term",
    isOfOneUser: true,
    holdsAllUsers: true,
    runs: 3,
    command: /slurmdbd|^sacct /,
    run: (lab) => asDemo(lab, HISTORY),
  },
  {
    title: "a user's Cluster page",
    isOfOneUser: true,
    runs: 3,
    command: HUB,
    run: async (lab) => (await visit(lab, 'demo', '>run-'))[1],
  },
  {
    title: "an admin's Cluster page, with 30 days of use",
    runs: 1,
    command: HUB,
    run: async (lab, users) => (await visit(lab, 'teacher', `<td>student.${users - 2}</td>`))[1],
  },
  {
    title: "a teacher's Class page, with all users in the course",
    runs: 3,
    command: HUB,
    run: async (lab) => (await visit(lab, 'teacher', 'nothing', '/hub/class/class'))[1],
  },
  {
    title: 'a backup of unchanged files',
    runs: 1,
    command: /^restic /,
    run: (lab, users) =>
      seconds(async () => {
        const output = await lab.node.read('cluster-os backup now')
        assert.ok(Number(/backed up (\d+) files/.exec(output)?.[1]) >= users * FILES_EACH, output)
      }),
  },
  {
    title: '`user add`, until a login and a job',
    maxSlowdown: 1.3,
    runs: 3,
    command: /cluster-os\S*\.mjs/,
    run: addUser,
  },
  {
    title: "accounting's leader dies, until `sacct` answers",
    runs: 1,
    command: /mariadb|slurmdbd/,
    run: failOver,
  },
]
