// What people bring on their first day: a laptop's locale, large arrays, pandas and R packages.
import assert from 'node:assert/strict'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import { converge, runCell } from '../kubernetes.ts'
import type { TestNode } from '../nodes.ts'
import type { ServicesLab } from './lab.ts'

const PLOT = `import mpi4py, pandas, scipy, sklearn
pandas.DataFrame({"year": [1, 2, 3], "rain": [4, 1, 9]}).plot(x="year");`
const LETTERS = String.raw`perl -e 1; printf 'Zo\303\253' | wc -m`
const R_PACKAGE = String.raw`rm -rf ~/R; cd $(mktemp -dp ~); mkdir -p doubler/{R,src}
printf '%s\n' 'Package: doubler' 'Version: 1.0' >doubler/DESCRIPTION
printf 'useDynLib(doubler)\nexport(twice)\n' >doubler/NAMESPACE
echo 'twice <- function(x) .C("twice", x = as.double(x))$x' >doubler/R/a.R
echo 'void twice(double *x) { *x *= 2; }' >doubler/src/a.c
tar czf ~/doubler.tar.gz doubler; rm -r $PWD`
const R_INSTALL = 'install.packages("~/doubler.tar.gz", repos = NULL, quiet = TRUE)'
const R_USE = 'cat(doubler::twice(21))'

/** Runs code in a new kernel of demo's notebook in a pod. Prints its text, and its pictures' types. */
function inKernel(node: TestNode, kernel: string, code: string): Promise<string> {
  const cell = `import sys
name = ${JSON.stringify(kernel)}
if not name:
    sys.path.append("/usr/local/lib/cluster-os-notebook")
    from cluster_kernels import KernelSpecs
    name = KernelSpecs().default()
from jupyter_client.manager import start_new_async_kernel
def show(message):
    content = message["content"]
    print(*content.get("data", {}).keys() - {"text/plain"}, content.get("text") or content.get("evalue", ""), end="")
manager, client = await start_new_async_kernel(kernel_name=name, startup_timeout=200)
await client.execute_interactive(${JSON.stringify(code)}, output_hook=show, timeout=300)
await manager.shutdown_kernel(now=True)`
  return runCell(node, 'kubernetes', cell, false)
}

/** The default kernel of the user demo, who has no course. */
export async function assertFirstPlot(node: TestNode): Promise<void> {
  assert.match(await inKernel(node, '', PLOT), /image\/png/)
}

export function broughtTests(test: Suite, lab: ServicesLab): void {
  test('brought: the first notebook draws a plot from a pandas table', () =>
    assertFirstPlot(lab.node))

  test('brought: logins and jobs use UTF-8 with no warning, whatever a laptop sends', async () => {
    const commands = [LETTERS, `srun -Q --export=NONE /bin/sh -c ${quoteWord(LETTERS)}`]
    commands.push(`bash -lc ${quoteWord(`srun -Q sh -c ${quoteWord(LETTERS)}`)}`)
    for (const sent of ['A=1', 'LANG=de_DE.UTF-8', 'LC_CTYPE=UTF-8', 'LC_ALL=en_US.UTF-8']) {
      const ssh = `env -i ${sent} ssh -n -o 'SendEnv LANG LC_*' node2`
      assert.equal(await lab.as('demo', `${ssh} ${quoteWord(commands.join(';'))} 2>&1`), '3\n3\n3')
    }
  })

  test("brought: large array indexes work, a limit is named, and salloc's shell is on its node", async () => {
    await lab.as('demo', 'sbatch --test-only --array=2020-2024,100000 --wrap true')
    const { stderr } = await lab.tryAs('demo', 'sbatch --array=100001 --wrap true')
    assert.match(stderr, /highest index of an array is 100000/)
    const typed = `echo on=$(hostname) $(srun python3 -c 'from mpi4py import MPI; print(MPI.COMM_WORLD.size)'); exit`
    const salloc = "script -qec 'salloc -Q -N2 -w node2,node3' /dev/null"
    assert.match(await lab.as('demo', `echo ${quoteWord(typed)} | ${salloc}`), /on=node2 2 2/)
  })

  test('brought: an R package installs at once in a login, a job and a notebook', async () => {
    await lab.operator.addPacked('r')
    await converge(lab.node)
    await lab.as('demo', R_PACKAGE)
    const script = `Rscript -e '${R_INSTALL}; ${R_USE}'`
    for (const start of ['', 'srun -Q']) {
      assert.equal(await lab.as('demo', `rm -rf R; module load r; ${start} ${script}`), '42')
    }
    await lab.as('demo', 'rm -r R')
    assert.equal(await inKernel(lab.node, 'cluster-os--r-r', `${R_INSTALL}; ${R_USE}`), '42')
    const mirror = `module load r; Rscript -e 'cat(getOption("repos"))'`
    assert.equal(await lab.as('demo', mirror), 'https://cloud.r-project.org')
    const own = `echo 'options(repos = "file:/cran")' >.Rprofile; ${mirror}; rm -r .Rprofile R doubler.*`
    assert.equal(await lab.as('demo', own), 'file:/cran')
    await lab.operator.operated('env remove r')
  })
}
