// The examples of docs/use/jobs.md, in the terminal and the kernel of a notebook of each kind.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { ROOT } from '../../../lab/site.ts'
import type { Suite } from '../../harness.ts'
import { inBrowser, logIn, runCell, startNotebook, stopNotebook } from '../browser.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

const PLACES = ['Kubernetes', 'SLURM']
const FOLDER = '/shared/home/demo/examples'
const MANUAL = readFileSync(join(ROOT, 'docs/use/jobs.md'), 'utf8')

/** The manual's indented lines that begin like this. */
function examples(start: RegExp): string[] {
  const lines = [...MANUAL.matchAll(/^ {4}(\S.*)/gm)].map(([, line = '']) => line)
  const found = lines.filter((line) => start.test(line))
  assert.ok(found.length > 0, `the manual has no example ${start}`)
  return found
}

const write = (lab: ServicesLab, name: string, text: string): Promise<string> =>
  lab.as('demo', `cat >${FOLDER}/${name} <<<${quoteWord(text)}`)

/** Of each node that has some. The manual's sizes shrink to them, as the notebook may fill a node. */
async function freeCpus(lab: ServicesLab): Promise<number[]> {
  const shown = await lab.node.read('scontrol show nodes')
  const free = [...shown.matchAll(/CPUAlloc=(\d+) CPUEfctv=(\d+)/g)]
    .map(([, used, all]) => Number(all) - Number(used))
    .filter((count) => count > 0)
  assert.ok(free.length > 0, shown)
  return free
}

async function inTerminal(lab: ServicesLab, page: Page, script: string): Promise<string> {
  const count = (await freeCpus(lab)).length
  await write(lab, 'typed', `set -e\n${script}`.replaceAll('-N3', `-N${count}`))
  await page.keyboard.type(`cd ${FOLDER}; bash typed >log 2>&1; echo $? >code\n`)
  await untilThere(lab.node, `test -s ${FOLDER}/code || ! { tail -1 ${FOLDER}/log; sleep 2; }`)
  const log = await lab.as('demo', `cat ${FOLDER}/log`)
  assert.equal(await lab.as('demo', `cat ${FOLDER}/code; rm ${FOLDER}/code`), '0', log)
  return log
}

function inNotebook(
  lab: ServicesLab,
  place: string,
  inKernel: (page: Page) => Promise<void>,
  inItsTerminal: (page: Page) => Promise<void>,
): Promise<void> {
  return inBrowser(async (browser) => {
    await lab.as('demo', `rm -rf ${FOLDER}; mkdir ${FOLDER}`)
    const page = await logIn(browser, lab.hubUrl, 'demo', lab.password)
    await startNotebook(page, place, 'science')
    await inKernel(page)
    await page.goto(page.url().replace(/\/lab.*/, '/lab?reset'))
    await page.locator('.jp-LauncherCard[title="Start a new terminal session"]').click()
    await page.locator('.xterm-screen').click()
    await inItsTerminal(page)
    await stopNotebook(page)
    await lab.as('demo', `rm -rf ${FOLDER} Untitled*.ipynb`)
  })
}

/** The notebook has one CPU. Its job gets neither its memory nor its thread count. */
async function submitFromKernel(lab: ServicesLab, page: Page): Promise<void> {
  const count = (await freeCpus(lab)).length
  const job = `srun -N${count} sh -c 'echo none$SLURM_MEM_PER_NODE$OMP_NUM_THREADS'`
  await write(lab, 'cell', `nproc; ${job}`)
  const cell = `print(__import__('subprocess').getoutput('bash ${FOLDER}/cell').split())`
  assert.equal(await runCell(page, cell), `['1'${", 'none'".repeat(count)}]`)
}

async function runExamples(lab: ServicesLab, page: Page): Promise<void> {
  const count = (await freeCpus(lab)).length
  await write(lab, 'sum.py', examples(/MPI/).join('\n'))
  await write(lab, 'year.py', 'import sys; print("year", sys.argv[1])')
  const lines = examples(/^s(?:info|run|batch)\b(?! --gres)/)
  const log = await inTerminal(
    lab,
    page,
    `${lines.join('\n')}
    sbatch -N3 --wrap 'mpirun python3 sum.py'
    while squeue --me -h -o %j | grep -qv jupyter; do sleep 1; done; cat slurm-*.out
    mpirun -n 1 python3 sum.py | sed 's/^/alone /'
    salloc --quiet -N3 srun hostname | sed 's/^/allocated /'
    ! srun --gres=gpu:1 nvidia-smi; ! srun sh -c 'exit 3'
    ls $(grep -o '/usr/share/cluster-os/examples[a-z/.]*[a-z]' <<<${quoteWord(MANUAL)}) >/dev/null`,
  )
  // Two ranks may print their sums into one line.
  const split = log.replaceAll(/^\d+$/gm, (sums) => sums.split('').join('\n'))
  const countOf = (pattern: string): number => split.match(new RegExp(pattern, 'gm'))?.length ?? 0
  const counts = ['^node\\d$', `^${count}`, '^year 202[0-4]$', '^alone 1$', '^allocated node']
  assert.deepEqual(counts.map(countOf), [count, 3 * count, 5, 1, count], log)
}

/** On the terminal itself: a shell on a node, and Ctrl-C. */
async function useShell(lab: ServicesLab, page: Page): Promise<void> {
  const cpus = Math.min(2, Math.max(...(await freeCpus(lab))))
  await page.keyboard.type(`${examples(/^salloc/)[0]?.replace('=2', `=${cpus}`)}\n`)
  await untilThere(lab.node, 'squeue --steps -h -o %i | grep -q interactive')
  await page.keyboard.type('echo $SLURM_CPUS_PER_TASK $(tty) >shell; srun sleep 900\n')
  await untilThere(lab.node, 'squeue --steps -h -o %j | grep -q sleep')
  assert.match(await lab.as('demo', `cat ${FOLDER}/shell`), new RegExp(`^${cpus} /dev/pts/\\d+$`))
  while ((await lab.node.read('squeue --steps -h -o %j')).includes('sleep')) {
    await page.keyboard.press('Control+C', { delay: 200 })
    await page.keyboard.press('Control+C')
  }
  await page.keyboard.type('exit\n')
  await untilThere(lab.node, '! squeue -u demo -h -o %j | grep -v jupyter')
}

async function assertNoTokenInRecord(lab: ServicesLab): Promise<void> {
  const id = await lab.as('demo', 'squeue --me -h --name=jupyter -o %i')
  const script = await lab.as('demo', `scontrol write batch_script ${id} -`)
  assert.match(script, /jupyterhub-singleuser/)
  assert.doesNotMatch(script, /TOKEN/)
}

async function runWorkflows(lab: ServicesLab, page: Page): Promise<void> {
  const count = (await freeCpus(lab)).length
  const log = await inTerminal(
    lab,
    page,
    `${examples(/^cp -r|^cluster-os env add|^module load \$USER/).join('\n')}
    sed -i -E 's/(nodes|nodes_per_block|jobs|workers)([=(])3/\\1\\2${count}/' primes_*.py
    ${examples(/^python primes|^snakemake/).join('\n')}`,
  )
  assert.equal(log.match(/^49098 primes/gm)?.length, 4, log)
}

export function notebookJobTests(test: Suite, lab: ServicesLab): void {
  for (const place of PLACES) {
    test(`software: the manual's jobs start from a notebook in ${place}`, () =>
      inNotebook(
        lab,
        place,
        (page) => submitFromKernel(lab, page),
        async (page) => {
          if (place === 'SLURM') await assertNoTokenInRecord(lab)
          await runExamples(lab, page)
          await useShell(lab, page)
        },
      ))
  }

  test.campaign("software: the manual's workflows run from a notebook of each kind", async () => {
    for (const place of PLACES) {
      await inNotebook(
        lab,
        place,
        async () => {},
        (page) => runWorkflows(lab, page),
      )
    }
    await lab.as('demo', 'cluster-os env remove workflows')
  })
}
