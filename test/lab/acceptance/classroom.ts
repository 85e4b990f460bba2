// A class is imported, and its students use their invitations in a browser.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { inBrowser, logIn, runCell, screenshot, startNotebook } from '../browser.ts'
import { CONVERGED_MS } from '../cluster.ts'
import { untilPassword } from '../logins.ts'
import { untilThere } from '../wait.ts'
import { firstMinutesTests } from './first-minutes.ts'
import type { ServicesLab } from './lab.ts'
import { lessonTests } from './lesson.ts'
import { follow, importClass, PASSWORD, save } from './students.ts'

const STUDENTS = 30
const CHANGED_PASSWORD = 'another one'

let links: string[] = []

export function classroomTests(test: Suite, lab: ServicesLab): void {
  invitationTests(test, lab)
  lessonTests(test, lab, CHANGED_PASSWORD)
  firstMinutesTests(test, lab, CHANGED_PASSWORD)
  keyTests(test, lab)
  refusalTests(test, lab)
}

function invitationTests(test: Suite, lab: ServicesLab): void {
  test('class: one command imports thirty students', async () => {
    await lab.operate('user add teacher --groups class,class-teachers')
    links = await importClass(lab, STUDENTS)
    assert.equal(new Set(links).size, STUDENTS)
    const last = `student.${STUDENTS - 1}`
    const job = await lab.as(last, 'srun sh -c "id -Gn; pwd"')
    assert.equal(job, `${last} class\n/shared/home/${last}`)
  })

  test('class: a link works once, and sets a password and a key, which the hub can change', () =>
    inBrowser(async (browser) => {
      const key = await lab.node.read(
        "rm -f /root/own; ssh-keygen -q -t ed25519 -N '' -f /root/own; cat /root/own.pub",
      )
      const page = await follow(browser, links[0])
      assert.equal(await page.inputValue('#username'), 'student.0')
      await screenshot(page, 'invitation.png')
      await save(page, { password: 'short', again: 'short', ssh_key: key })
      assert.match(await page.innerText('#problem'), /at least 8/)
      await save(page, { password: PASSWORD, again: PASSWORD })
      assert.ok(await page.isVisible('#spawn_form'), await page.innerText('body'))
      assert.match(await (await follow(browser, links[0])).innerText('#problem'), /has been used/)
      const elsewhere = await logIn(browser, page.url(), 'student.0', PASSWORD)
      assert.ok(await elsewhere.isVisible('#spawn_form'))
      await page.getByRole('link', { name: 'Password' }).click()
      await page.waitForURL(/password/)
      const fresh = { password: CHANGED_PASSWORD, again: CHANGED_PASSWORD }
      await page.uncheck('#ends')
      await save(page, { old: 'wrong', ...fresh })
      assert.match(await page.innerText('#problem'), /current password is wrong/)
      await save(page, { old: PASSWORD, ...fresh })
      assert.ok(await page.isVisible('#saved'), await page.innerText('body'))
      await elsewhere.reload()
      assert.match(elsewhere.url(), /\/hub\/login/)
      await untilPassword(lab.nodes, 'student.0', fresh.password)
      const ssh = 'ssh -i /root/own -o BatchMode=yes -o StrictHostKeyChecking=accept-new'
      assert.equal(await lab.node.read(`${ssh} student.0@node3 pwd`), '/shared/home/student.0')
      const log = await lab.node.read('kubectl -n jupyter logs deployment/hub')
      assert.ok(!log.includes(links[0]?.split('#')[1] ?? ''))
    }))
}

function keyTests(test: Suite, lab: ServicesLab): void {
  test('class: an SSH login waits for a home that is not there yet', async () => {
    const third = lab.nodes[2]
    await third.read('mv ~student.0 /shared/home/late')
    const login = lab.node.read('ssh -i /root/own -o BatchMode=yes student.0@node3 pwd')
    await untilThere(third, 'pgrep cluster-os-awai')
    await third.read('mv /shared/home/late ~student.0')
    assert.equal(await login, '/shared/home/student.0')
  })

  test('class: a student sees and deletes the SSH keys in the hub and in the home', () =>
    inBrowser(async (browser) => {
      const key = await lab.node.read('cat /root/own.pub')
      const fingerprint = await lab.node.read("ssh-keygen -lf /root/own.pub | cut -d' ' -f2")
      await lab.as('student.0', `mkdir -pm 700 .ssh; echo ${key} >> .ssh/authorized_keys`)
      const page = await logIn(browser, links[0] ?? '', 'student.0', CHANGED_PASSWORD)
      await page.getByRole('link', { name: 'SSH keys' }).click()
      for (const hasText of ['saved in the hub', 'authorized_keys']) {
        const row = page.locator('#keys li', { hasText: fingerprint }).filter({ hasText })
        await row.getByRole('button', { name: 'Delete' }).click()
        await row.waitFor({ state: 'detached' })
      }
      await page.getByText('You have no SSH key').waitFor()
      const ssh = 'ssh -i /root/own -o BatchMode=yes student.0@node3 true 2>&1'
      await untilThere(lab.node, `case $(${ssh}) in *denied*) ;; *) false ;; esac`)
      await untilPassword(lab.nodes, 'student.0', CHANGED_PASSWORD)
    }))
}

function refusalTests(test: Suite, lab: ServicesLab): void {
  test('class: nobody gets in without the link, and parallel guesses are slowed', () =>
    inBrowser(async (browser) => {
      const page = await logIn(browser, links[0] ?? '', 'student.1', PASSWORD)
      const form = {
        _xsrf: await page.inputValue('[name=_xsrf]'),
        username: 'student.1',
        password: '*',
      }
      const guess = async () =>
        (await page.request.post('/hub/login', { form, timeout: CONVERGED_MS })).status()
      const codes = await Promise.all(Array.from({ length: 20 }, guess))
      assert.deepEqual(new Set(codes), new Set([403, 429]))
    }))

  test.campaign(
    'class: an expired or removed student loses notebook and session, and keeps the files',
    () =>
      inBrowser(async (browser) => {
        const all = links.map((_, n) => `student.${n}`).join(' ')
        for (const [n, place, ending] of [
          [2, 'Kubernetes', 'add student.2 --expires 2020-01-01'],
          [3, 'SLURM', `remove teacher ${all}`],
        ] as const) {
          const page = await follow(browser, links[n])
          await save(page, { password: PASSWORD, again: PASSWORD })
          await startNotebook(page, place, 'demo')
          assert.equal(
            await runCell(page, "import pathlib; pathlib.Path('essay').write_text('mine')"),
            '4',
          )
          await lab.operator.operated(`user ${ending}`)
          await lab.untilNothingRuns()
          assert.match((await page.request.get('/hub/home')).url(), /\/hub\/login/)
          const again = await logIn(browser, page.url(), `student.${n}`, PASSWORD)
          assert.ok(await again.isVisible('.login_error'))
          assert.equal(await lab.node.read(`cat /shared/home/student.${n}/essay`), 'mine')
        }
        assert.equal(await lab.node.read('sinfo -hR'), '')
      }),
  )
}
