// The lists of jobs, their counts, and a job's output.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { sbatch, untilRecorded } from '../acceptance/slurm.ts'
import { button } from '../course/pages.ts'
import { untilThere } from '../wait.ts'
import { alone, rowOf, untilReloaded } from './pages.ts'

const PATTERNS = [
  '',
  '-o n-%N-%j.out',
  '-o %J.out',
  "-J 'a b' -o 'all-%x-%u-%n-%2t-%s-%12j-%a-%A-%b-%%-%q.out'",
  '-a 12 -o array-%3a-%A-%b-%j.out',
  '-a 3',
  String.raw`-o 'plain\%j.out'`,
  "-D '50%j'",
  '-o /dev/null -e only-%j.err',
]
const BAR = String.raw`printf '\e[31mred\e[0m <b>\n10%%\r'; until test -e next; do sleep 1; done; printf '100%%\n'`

/** The controller forgets an ended job after five minutes. From then on, only the history has it. */
export async function forgetEnded(lab: ServicesLab): Promise<void> {
  const reload = (edit: string) =>
    lab.node.read(`sed -i '${edit}' /etc/slurm/slurm.conf && scontrol reconfigure`)
  await reload('1i MinJobAge=2')
  await untilThere(lab.node, 'all=$(squeue -h -t all) && test "$all" = "$(squeue -h)" || ! sleep 2')
  await reload('/^MinJobAge=2$/d')
}

function outputTests(test: Suite, lab: ServicesLab): void {
  test('list: the output is found for every pattern, also from the history', () =>
    alone(lab, async (page) => {
      await lab.as('demo', 'mkdir -p 50%j')
      const links = []
      for (const options of PATTERNS) {
        const id = await sbatch(lab, 'demo', `echo mark-${links.length} >&2`, options)
        await untilRecorded(lab, id, 'COMPLETED')
        links.push(id + (/^-a \d+/.exec(options)?.[0].replace('-a ', '_') ?? ''))
      }
      for (const isForgotten of [false, true]) {
        if (isForgotten) await forgetEnded(lab)
        for (const [at, link] of links.entries()) {
          await page.goto(`/hub/cluster/jobs/${link}`)
          const output = await page.innerText('#output')
          assert.match(output, new RegExp(`mark-${at}\\s*$`), `${PATTERNS[at]}: ${output}`)
        }
      }
    }))

  test('list: the output is followed live, and shown as in a terminal', () =>
    alone(lab, async (page) => {
      await lab.as('demo', 'rm -f next')
      await page.goto(`/hub/cluster/jobs/${await sbatch(lab, 'demo', BAR)}`)
      await page.locator('#output pre', { hasText: '10%' }).click()
      assert.equal(await page.innerText('#output .text-danger-emphasis'), 'red')
      await lab.as('demo', 'touch next')
      await page.locator('#output pre', { hasText: '100%' }).waitFor()
      assert.equal(await page.innerText('#output pre'), 'red <b>\n100%\n')
    }))
}

export function listTests(test: Suite, lab: ServicesLab): void {
  outputTests(test, lab)

  test('list: an array is one row that counts its failure, and older jobs stay in reach', () =>
    alone(lab, async (page) => {
      const id = await sbatch(lab, 'demo', 'test $SLURM_ARRAY_TASK_ID != 1', '-a 1-22')
      await page.goto('/hub/cluster')
      await untilReloaded(page, rowOf(id), new RegExp(`21 completed.* ${id}_1: .*exit code 1`))
      assert.match(await page.innerText(rowOf(id)), /1 failed/)
      assert.equal(await page.locator(`#mine [data-job^="${id}_"]`).count(), 0)
      await lab.as(
        'demo',
        'for n in {1..101}; do sbatch -H -J many --wrap true; done; scancel -n many',
      )
      await untilReloaded(
        page,
        '#mine',
        /^(?!.*waiting).*has \d{2,} more, of which [1-9]\d* failed/,
      )
      await page.getByRole('link', { name: 'All my jobs' }).click()
      await page.getByRole('link', { name: 'Next page' }).click()
      await page.locator(rowOf(id), { hasText: '1 failed' }).waitFor()
    }))

  test("list: the counts are squeue's, and the page goes on updating after a click or a no", () =>
    alone(lab, async (page) => {
      const array = await sbatch(lab, 'demo', 'true', '--hold -a 1-20')
      const single = await sbatch(lab, 'demo', 'true', '--hold')
      const others = await sbatch(lab, 'other', 'true', '--hold')
      await page.goto('/hub/cluster')
      assert.equal(await lab.node.read('squeue -hr -t PENDING | wc -l'), '22')
      await untilReloaded(page, '#queue', /0 running, 22 waiting/)
      await untilReloaded(page, rowOf(array), /20 waiting/)
      assert.equal(await page.locator(rowOf(others)).count(), 0)
      assert.equal((await page.request.get(`/hub/cluster/jobs/${others}`)).status(), 404)
      await lab.node.read(`scancel ${others}`)

      page.once('dialog', (dialog) => void dialog.dismiss())
      await button(page, `Cancel job ${array}`).click()
      await lab.as('demo', `scancel ${single}`)
      await page.locator(rowOf(single), { hasText: 'cancelled by you while it waited' }).waitFor()
      assert.equal(await page.evaluate('document.activeElement.ariaLabel'), `Cancel job ${array}`)
      page.once('dialog', (dialog) => void dialog.accept())
      await page.keyboard.press('Enter')
      await page.locator(rowOf(array), { hasText: '20 cancelled' }).waitFor()
      const form = { _xsrf: await page.evaluate<string>('jhdata.xsrf_token') }
      const late = await page.request.post(`/hub/cluster/jobs/${array}`, { form, maxRedirects: 0 })
      assert.equal(late.status(), 302)

      await forgetEnded(lab)
      await page.goto('/hub/cluster/jobs')
      assert.match(await page.innerText(rowOf(single)), /cancelled/)
      await page.locator(rowOf(array)).getByRole('link').click()
      await untilReloaded(page, 'main', /20 cancelled/)
      assert.doesNotMatch(await page.innerText('main'), /\.out|0:00:00/)
    }))
}
