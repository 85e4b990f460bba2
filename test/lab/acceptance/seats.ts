// A teacher who needs no operator: a late student, a team, a removal, and a workshop's claims.
import assert from 'node:assert/strict'
import type { Browser, Page } from 'playwright-core'
import type { Suite } from '../../harness.ts'
import { put } from '../agents.ts'
import { inBrowser, logIn, newPage, stopNotebook } from '../browser.ts'
import { RIGHT } from '../course/grading.ts'
import {
  assertFitsPhone,
  button,
  create,
  download,
  enter,
  link,
  press,
  row,
  runToEnd,
} from '../course/pages.ts'
import { addStudent, agreeTo, claim, type Person, putInTeam, showCode } from '../course/seats.ts'
import { converge } from '../kubernetes.ts'
import type { TestNode } from '../nodes.ts'
import { until, untilThere } from '../wait.ts'
import { bringBack, leaderOf } from './deaths.ts'
import type { ServicesLab } from './lab.ts'
import { follow, linkOf, linksOf, PASSWORD, save } from './students.ts'

const LIST = 'Name,Email,ID number\nListed Student,listed@example.edu,0101\n'
const LATE = { name: 'Zoë Late', email: 'zoe@example.edu', number: '0102' }
const SEAT = 'seminar-01'
const CLASS = '/hub/class/seminar'
const TEAM = 'seminar.red-shared/common'
const SEATS = 10
const LINK = /^\/hub\/invite#\w{32}$/
const FULL = /^workshop has no free seat left/

async function addCourse(lab: ServicesLab, words: string): Promise<void> {
  await put(lab.node, Buffer.from(LIST), '/root/seats.csv')
  const links = `--url ${lab.hubUrl} --out /root/links.csv --force`
  await lab.operator.operated(`course add ${words} ${links}`)
}

async function everywhere(lab: ServicesLab, command: string): Promise<void> {
  for (const node of lab.nodes) await untilThere(node, command)
}

async function prepare(lab: ServicesLab, teacher: Page): Promise<void> {
  await untilThere(lab.node, 'test -L ~grace/seminar-shared')
  await lab.as('grace', 'mkdir -p week1; echo first >week1/notes.txt')
  await teacher.goto(CLASS)
  await teacher.getByLabel('A folder in your home').fill('week1')
  assert.match(await press(teacher, 'Publish'), /^week1 is published/)
  await create(teacher, 'ps1')
  assert.match(await runToEnd(teacher, 'Release'), /^The last run has finished. ps1 is released/)
  await teacher.goto(CLASS)
  assert.deepEqual(await teacher.locator('[data-student]').count(), 1)
}

async function arrive(lab: ServicesLab, browser: Browser, teacher: Page): Promise<Page> {
  const [login, path] = await addStudent(teacher, LATE)
  assert.equal(login, SEAT)
  await save(await follow(browser, lab.hubUrl + path), { password: PASSWORD, again: PASSWORD })
  const page = await logIn(browser, lab.hubUrl, LATE.email, PASSWORD)
  page.on('dialog', (dialog) => void dialog.accept())
  await everywhere(lab, `test -L ~${SEAT}/seminar-shared && id -Gn ${SEAT} | grep -w seminar`)
  await page.goto('/hub/courses')
  await link(page, 'week1').click()
  await button(page, 'Start').click()
  await page.locator('.jp-DirListing-item', { hasText: 'notes.txt' }).waitFor()
  return page
}

/** The notebook and a job write into the team's folder, and a classmate cannot read it. */
async function joinTeam(lab: ServicesLab, teacher: Page, page: Page): Promise<void> {
  assert.match(await putInTeam(teacher, 'red', [SEAT]), /^The team red has the folder/)
  await everywhere(lab, `runuser -u ${SEAT} -- test -w ~${SEAT}/${TEAM} -a -d ~${SEAT}/${TEAM}`)
  await until('the hub names the new group', async () => {
    await page.goto('/hub/home')
    return page.isVisible('#group-note')
  })
  await stopNotebook(page)
  await button(page, 'Start').click()
  await page.waitForURL(/\/user\/[^/]+\/lab/)
  await page.goto(`/user/${SEAT}/lab/tree/${TEAM}?reset`)
  await page.locator('.jp-BreadCrumbs', { hasText: 'common' }).waitFor()
  await page.locator('.jp-LauncherCard', { hasText: 'Text File' }).click()
  await page.locator('.jp-DirListing-item', { hasText: 'untitled.txt' }).waitFor()
  // SLURM caches a user's groups for some seconds.
  await untilThere(lab.node, `runuser -l ${SEAT} -c 'srun -t 1 --mem 50M touch ${TEAM}/job.txt'`)
  const read = `echo seen >>${TEAM}/untitled.txt; ls ${TEAM}`
  assert.equal(await lab.as('grace', read), 'job.txt\nuntitled.txt')
  assert.match((await lab.tryAs('listed', 'ls /shared/groups/seminar.red')).stderr, /denied/)
}

async function handIn(page: Page): Promise<void> {
  await page.goto('/hub/courses')
  await button(page, 'Open: ps1').click()
  await page.locator('.jp-DirListing-item', { hasText: 'ps1.ipynb' }).dblclick()
  await page.getByText(/\| Idle/).waitFor()
  await page.locator('.jp-CodeCell .cm-content').first().fill(RIGHT)
  await Promise.all([
    page.waitForResponse((e) => e.request().method() === 'PUT' && e.url().includes('ps1.ipynb')),
    page.keyboard.press('Control+s'),
  ])
  await page.goto('/hub/courses')
  assert.match(await press(page, 'Hand in: ps1'), /^Receipt for ps1/)
}

async function assertMarks(teacher: Page): Promise<void> {
  await teacher.goto(CLASS)
  const [, ...rows] = await download(teacher, 'for Moodle')
  assert.deepEqual(rows.map((each) => each.replace(/\.0$/, '')).toSorted(), [
    'Listed Student,listed,listed@example.edu,0101,',
    `Zoë Late,${SEAT},zoe@example.edu,0102,2`,
  ])
}

/** The student's notebook is running. */
async function removeAndBringBack(lab: ServicesLab, teacher: Page): Promise<void> {
  assert.match(await agreeTo(teacher, `Remove: ${SEAT}`), /the team red[^]*is removed/)
  assert.equal(await row(teacher, SEAT).count(), 0)
  await everywhere(lab, `test "$(id -Gn ${SEAT})" = ${SEAT} && ! pgrep -u ${SEAT}`)
  assert.match(await press(teacher, `Bring back: ${SEAT}`), /is back/)
  await everywhere(lab, `runuser -u ${SEAT} -- test -f ~${SEAT}/${TEAM}/job.txt`)
}

async function teachLateStudent(lab: ServicesLab, browser: Browser): Promise<void> {
  const teacher = await enter(lab, browser, 'grace')
  await prepare(lab, teacher)
  const page = await arrive(lab, browser, teacher)
  await joinTeam(lab, teacher, page)
  await assertFitsPhone(teacher)
  await handIn(page)
  await teacher.goto(`${CLASS}/assignments/ps1`)
  assert.match(await runToEnd(teacher, 'Collect and grade'), /has finished/)
  await assertMarks(teacher)
  await removeAndBringBack(lab, teacher)
  await addCourse(lab, 'seminar /root/seats.csv')
  await assertMarks(teacher)
  assert.match(await teacher.innerText('#seats'), /4 seats are free/)
}

const guest = (n: number): Person => ({
  name: `Guest ${n}`,
  email: `guest${n}@example.edu`,
  number: `9${n}`,
})

/** How a test takes the hub away, and the address that works all the while. */
export interface Failover {
  readonly url: string
  readonly begin: () => Promise<void>
  readonly end: () => Promise<void>
}

async function nodeDeath(lab: ServicesLab): Promise<Failover> {
  const victim: TestNode = await leaderOf(lab, 'jupyterhub')
  return {
    url: `https://${lab.othersOf(victim)[0].ipv4}:30443`,
    begin: () => lab.cluster.kill(victim),
    end: async () => {
      await bringBack(lab, victim)
      await converge(victim)
    },
  }
}

/** Each sends the form again until it has a link or hears that none is left. */
async function claimAtOnce(pages: Page[], code: string, failover: Failover): Promise<string[]> {
  const answers = pages.map(() => '')
  const first = Promise.withResolvers<void>()
  let repeats = 0
  const claims = Promise.all(
    pages.map((page, n) =>
      until(
        `guest ${n} has an answer`,
        async () => {
          const answer = await claim(page, code, guest(n)).catch(String)
          answers[n] = answer
          if (LINK.test(answer)) first.resolve()
          if (LINK.test(answer) || FULL.test(answer)) return true
          repeats++
          await page.waitForTimeout(3000)
          return false
        },
        async () => answers.join('\n'),
      ),
    ),
  )
  await Promise.race([first.promise, claims])
  try {
    await Promise.all([failover.begin(), claims])
  } finally {
    await failover.end()
  }
  assert.ok(repeats > 0, 'the hub was away during the claims')
  return answers
}

/** For the course `workshop`, with ten free seats. `teacher`: logged in at the failover's address. */
export async function claimSeats(
  lab: ServicesLab,
  browser: Browser,
  teacher: Page,
  failover: Failover,
): Promise<void> {
  await teacher.goto('/hub/class/workshop')
  const code = await showCode(teacher)
  const pages: Page[] = []
  while (pages.length < 2 * SEATS) {
    const page = await newPage(browser, failover.url)
    assert.ok((await page.request.get('/hub/join')).ok())
    pages.push(page)
  }
  const answers = await claimAtOnce(pages, code, failover)
  const winners = [...answers.entries()].filter(([, answer]) => LINK.test(answer))
  assert.equal(winners.length, SEATS, answers.join('\n'))
  for (const page of pages) await page.context().close()
  await untilThere(lab.node, `curl -fskm 5 --noproxy '*' ${failover.url}/hub/health`)
  const logins = new Set<string>()
  for (const [n, path] of winners) {
    const page = await follow(browser, failover.url + path)
    const login = await page.inputValue('#username')
    await save(page, { password: PASSWORD, again: PASSWORD })
    assert.ok((await page.innerText('nav')).includes(login))
    await page.context().close()
    await everywhere(lab, `getent passwd ${login} | grep ':Guest ${n}:'`)
    logins.add(login)
  }
  assert.equal(logins.size, SEATS)
  await teacher.goto('/hub/class/workshop')
  assert.equal(await teacher.locator('[data-student^=workshop-]').count(), SEATS)
  assert.match(await teacher.innerText('#seats'), /No seat is free/)
}

export function lateStudentTests(test: Suite, lab: ServicesLab): void {
  test('seats: a late student gets the handout, joins a team, hands in, and is in the marks', async () => {
    await lab.supply('nbgrader')
    await lab.operator.operated('config set roles.nbgrader.state on')
    await addCourse(lab, 'seminar /root/seats.csv --teachers grace@example.edu')
    await inBrowser((browser) => teachLateStudent(lab, browser))
  })
}

export function seatTests(test: Suite, lab: ServicesLab): void {
  lateStudentTests(test, lab)

  test("seats: twenty people claim ten while the hub's node dies, and ten get one each", async () => {
    await addCourse(lab, `workshop /root/seats.csv --teachers grace@example.edu --seats ${SEATS}`)
    await linksOf(lab, 'invite grace')
    const failover = await nodeDeath(lab)
    await inBrowser(async (browser) => {
      const invitation = (await linkOf(lab, 'grace')).replace(lab.hubUrl, failover.url)
      const teacher = await follow(browser, invitation)
      await save(teacher, { password: PASSWORD, again: PASSWORD })
      await claimSeats(lab, browser, teacher, failover)
    })
  })

  test("seats: at the courses' end, their accounts go", async () => {
    const names = `$(cluster-os user list | grep -Eo '^(grace|listed|(seminar|workshop)-[0-9]+) ')`
    await lab.operator.operated(`user remove ${(await lab.node.read(`echo ${names}`)).trim()}`)
    await lab.operator.configure(['roles', 'nbgrader', 'state'], 'off')
    await lab.untilNothingRuns()
  })
}
