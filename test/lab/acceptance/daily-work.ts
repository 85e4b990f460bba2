// A day's work as the user demo: compiling, modules, and a job's output in the shared home.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { ROOT } from '../../../lab/site.ts'
import type { Suite } from '../../harness.ts'
import { untilState } from '../jobs.ts'
import { followOutput } from '../shared.ts'
import type { ServicesLab } from './lab.ts'
import { untilRecorded } from './slurm.ts'

const PROGRAMS =
  'cc c++ gfortran make cmake mpicc mpicxx mpifort git curl rsync unzip nano vi vim tmux htop man'
const LOAD = 'module load demo; command -v python'
const DEMO_PYTHON = /^\/opt\/cluster-os\/envs\/demo\/\w+\/bin\/python$/

/** Runs the test in a new folder of demo's home. */
export async function inFolder(
  lab: ServicesLab,
  work: (folder: string) => Promise<void>,
): Promise<void> {
  const folder = await lab.as('demo', 'mktemp -d ~/test-XXXXXX')
  try {
    await work(folder)
  } finally {
    await lab.tryAs('demo', `rm -rf ${folder}`)
  }
}

/** Runs a command as demo with none of a login shell's variables and functions. */
export const withoutLogin = (lab: ServicesLab, command: string) =>
  lab.node.sh(`cd /tmp && runuser -u demo -- ${command}`)

function compilingTests(test: Suite, lab: ServicesLab): void {
  test('daily work: every node has the compilers and the everyday programs', async () => {
    const missing = `for name in ${PROGRAMS}; do command -v $name >/dev/null || echo $name; done`
    for (const node of lab.nodes) assert.equal(await lab.as('demo', missing, node), '')
    const extension = `echo '#include <Python.h>' | c++ $(python3-config --includes) -fsyntax-only -xc++ -`
    await lab.as('demo', extension)
  })

  test('daily work: as on the image, a login is a session of logind, and man sbatch works', async () => {
    assert.match(await lab.as('demo', 'echo $XDG_RUNTIME_DIR'), /^\/run\/user\/\d+$/)
    assert.match(await lab.as('demo', 'man sbatch'), /sbatch . Submit a batch script/)
  })

  test('daily work: demo clones a repository, and runs its MPI programs in C and Fortran on three nodes', () =>
    inFolder(lab, async (folder) => {
      const files = ['Makefile', 'pi.c', 'pi.f90', 'pi.sbatch'].map((name) => {
        const text = readFileSync(join(ROOT, 'examples/mpi', name), 'utf8')
        return `printf %s ${quoteWord(text)} > ${name}`
      })
      await lab.as(
        'demo',
        `cd ${folder}; git init -q --template= origin; cd origin; ${files.join('\n')}
        git add .; git -c user.name=demo -c user.email=demo@localhost commit -qm pi`,
      )
      const id = await lab.as(
        'demo',
        `cd ${folder}; git clone -q --template= origin clone; cd clone
        make -s; sbatch --parsable pi.sbatch`,
        lab.nodes[1],
      )
      await untilState(lab.node, id, 'COMPLETED')
      const output = await lab.as('demo', `cat ${folder}/clone/slurm-${id}.out`)
      const expected = ['C', 'Fortran'].flatMap((language) =>
        [0, 1, 2].map((rank) => `${language}: rank ${rank} of 3 on NODE: pi is 3.14159265`),
      )
      assert.deepEqual(
        output
          .replaceAll(/node\d/g, 'NODE')
          .split('\n')
          .toSorted(),
        expected,
      )
      assert.equal(new Set(output.match(/node\d/g)).size, 3)
      const leader = await lab.cluster.leaderOf('accounting')
      const elsewhere = lab.nodes.find((node) => node !== leader)
      await untilRecorded(lab, id, 'COMPLETED')
      const steps = await lab.as('demo', `sacct -nP -j ${id} -o JobID,NNodes,State`, elsewhere)
      for (const step of [0, 1]) assert.ok(steps.includes(`${id}.${step}|3|COMPLETED`), steps)
      const efficiency = await lab.as('demo', `seff ${id}`, elsewhere)
      assert.match(
        efficiency,
        /^State: COMPLETED \(exit code 0\)\nNodes: 3\n[^]*^CPU Efficiency: /m,
      )
    }))
}

function moduleTests(test: Suite, lab: ServicesLab): void {
  test('daily work: module works under srun, from a login shell and without one', async () => {
    assert.match(await lab.as('demo', `srun bash -c '${LOAD}'`), DEMO_PYTHON)
    for (const script of [`set -eu; ${LOAD}`, 'ml demo; command -v python']) {
      const { stdout, stderr } = await withoutLogin(lab, `srun bash -c '${script}'`)
      assert.match(stdout.trim(), DEMO_PYTHON, stderr)
    }
  })

  test('daily work: module works in ssh NODE COMMAND, and in a script that it starts', async () => {
    const output = await lab.as(
      'demo',
      `key=$(mktemp -d)/key; ssh-keygen -q -t ed25519 -N '' -C daily-work -f $key
      trap 'rm -r \${key%/*}; sed -i /daily-work$/d ~/.ssh/authorized_keys' EXIT
      mkdir -p -m 700 ~/.ssh; cat $key.pub >> ~/.ssh/authorized_keys
      there() { ssh -i $key -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=$key.hosts node2 "$1"; }
      there '${LOAD}'
      there "bash -c '${LOAD}'"
      there 'echo nothing else'`,
    )
    const [direct = '', inScript, ...rest] = output.split('\n')
    assert.match(direct, DEMO_PYTHON)
    assert.deepEqual([inScript, ...rest], [direct, 'nothing else'])
  })

  test('daily work: in a sh script module lists, and for load names a line that works', async () => {
    const refused = await withoutLogin(lab, `sh -c 'module load demo'`)
    assert.equal(refused.exitCode, 1)
    const line = /with the line: (.*)/.exec(refused.stderr)?.[1]
    assert.match((await withoutLogin(lab, `sh -c '${line}; ${LOAD}'`)).stdout.trim(), DEMO_PYTHON)
    assert.match((await withoutLogin(lab, `sh -c 'module -t avail'`)).stderr, /^demo\/\w+$/m)
  })
}

function homeTests(test: Suite, lab: ServicesLab): void {
  test("daily work: another node follows a job's output", async () => {
    const [reader, writer] = lab.nodes
    await inFolder(lab, (folder) =>
      followOutput(reader, writer, folder, (script, output) =>
        lab.as('demo', `sbatch -w ${writer.name} -o ${output} --wrap ${quoteWord(script)}`),
      ),
    )
  })

  test('daily work: du shows a user their own home, and root all homes', () =>
    inFolder(lab, async (folder) => {
      await lab.as('demo', `head -c 3M /dev/urandom > ${folder}/data`)
      const shown = await lab.as('demo', 'cluster-os du')
      assert.match(shown, /^\/shared\/home\/demo holds [\d.]+ [MG]iB; its disk has .* free$/m)
      assert.match(shown, new RegExp(`^ +3\\.0 MiB +${folder.split('/').at(-1)}$`, 'm'))
      const all = await lab.node.read('cluster-os du')
      assert.match(all, /^ *[\d.]+ [MG]iB +demo$/m)
      assert.match(all, / other$/m)
      const refused = await lab.tryAs('other', 'cluster-os du demo')
      assert.notEqual(refused.exitCode, 0)
      assert.match(refused.stderr, /cannot read \/shared\/home\/demo.*Permission denied/)
    }))
}

export function dailyWorkTests(test: Suite, lab: ServicesLab): void {
  compilingTests(test, lab)
  moduleTests(test, lab)
  homeTests(test, lab)
}
