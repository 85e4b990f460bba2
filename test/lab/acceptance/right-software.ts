// A job gets the environment that its user loaded, or fails with the cause. Exports name channels.
import assert from 'node:assert/strict'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'
import { sacct, sbatch, untilRecorded } from './slurm.ts'

const SCIENCE = /^\/opt\/cluster-os\/envs\/science\/[0-9a-f]{10}$/
const FILE = `dependencies: [python=3.12, {pip: [humanize==4.9.0]}]
variables: {NOTE: "one: a #note"}`

const outputOf = (lab: ServicesLab, id: string): Promise<string> =>
  lab.as('demo', `cat slurm-${id}.out; rm slurm-${id}.out`)

/** Runs `before` in a login shell, and submits the script from there. */
async function submit(lab: ServicesLab, before: string, script: string): Promise<string> {
  return lab.as('demo', `${before}; sbatch --parsable --time=2 <<<${quoteWord(script)}`)
}

async function ended(lab: ServicesLab, id: string, state: string): Promise<string> {
  await untilRecorded(lab, id, state)
  return outputOf(lab, id)
}

const prefixOf = (lab: ServicesLab, module: string): Promise<string> =>
  lab.as('demo', `module load ${module}; echo $CONDA_PREFIX`)

function shellTests(test: Suite, lab: ServicesLab): void {
  test("software: a login shell keeps the module, and the job's record names its version", async () => {
    const prefix = await prefixOf(lab, 'science')
    assert.match(prefix, SCIENCE)
    const script = '#!/bin/bash -l\ncommand -v python; module unload science; command -v python'
    const id = await submit(lab, 'module load science', script)
    assert.equal(await ended(lab, id, 'COMPLETED'), `${prefix}/bin/python\n/usr/local/bin/python`)
    assert.equal(await sacct(lab, id, 'Extra'), prefix)
    assert.ok((await lab.as('demo', `sacct -B -j ${id}`)).includes(script))
    assert.ok(!(await lab.tryAs('other', `sacct -B -j ${id}`)).stdout.includes(script))
  })

  test('software: a login shell keeps a venv and a conda environment, in their order', async () => {
    const shown = await lab.as(
      'demo',
      `cd $(mktemp -d); module load science; python -m venv --without-pip venv
      (. venv/bin/activate; bash -lc 'command -v python')
      mkdir -p own/{bin,conda-meta}; touch own/conda-meta/history; ln -s /usr/bin/python3 own/bin/python
      conda activate ./own; bash -lc 'command -v python'; rm -r "$PWD"`,
    )
    assert.match(shown, /^\S+\/venv\/bin\/python\n\S+\/own\/bin\/python$/)
  })

  test('software: a new session of tmux has the module of the shell that starts it', async () => {
    const ask = `session() { tmux -L test new -d "exec bash -lc 'echo \\$CONDA_DEFAULT_ENV \\$(command -v python) >seen.new; mv seen.new seen; sleep 300'"
      until test -e seen; do sleep 0.2; done; cat seen; rm seen; }`
    const shown = await lab.as(
      'demo',
      `${ask}; trap 'tmux -L test kill-server' EXIT
      module load science; session; module load demo; session; module purge; session`,
    )
    assert.match(
      shown,
      /^science \S+\/science\/\w+\/bin\/python\ndemo \S+\/demo\/\w+\/bin\/python\n\/usr\/local\/bin\/python$/,
    )
  })

  test('software: module load works in scrontab', async () => {
    const line = '* * * * * module load science; command -v python >ticks'
    await lab.as('demo', `rm -f ticks; scrontab - <<<${quoteWord(line)}`)
    await untilThere(lab.node, 'test -s ~demo/ticks || ! sleep 2')
    const python = await lab.as('demo', 'scrontab -r; cat ticks; rm ticks')
    assert.equal(python, `${await prefixOf(lab, 'science')}/bin/python`)
  })

  test("software: the job's record adds what its script loads", async () => {
    const script = '#!/bin/bash\nmodule load science; conda activate demo; module load science'
    const id = await submit(lab, 'true', script)
    await ended(lab, id, 'COMPLETED')
    const prefixes = [await prefixOf(lab, 'science'), await prefixOf(lab, 'demo')]
    assert.equal(await sacct(lab, id, 'Extra'), prefixes.join(' '))
  })

  test('software: a script ends where it cannot load, unless it tests the status', async () => {
    for (const command of ['module load gone', 'ml gone', 'conda activate gone']) {
      const script = `#!/bin/bash\n${command} 2>/dev/null || echo tested\n${command}\necho wrong`
      const output = await ended(lab, await submit(lab, 'true', script), 'FAILED')
      assert.match(output, /^tested$[^]*gone[^]*did not get its environment\.$/m)
      assert.doesNotMatch(output, /^wrong/m)
    }
  })
}

function versionTests(test: Suite, lab: ServicesLab): void {
  let first = ''

  test('software: conda exports the channels, and plain conda builds an earlier version', async () => {
    await lab.as('demo', `cat >paper.yml <<<${quoteWord(FILE)}; cluster-os env add paper paper.yml`)
    first = await prefixOf(lab, 'demo/paper')
    for (const module of ['science', 'demo/paper']) {
      const exported = await lab.as(
        'demo',
        `module load ${module}; conda list --explicit --sha256; conda env export`,
      )
      assert.match(exported, /^https:\S+\/conda-forge\/\S+\/python-3\S+#[0-9a-f]{64}$/m)
      assert.doesNotMatch(exported, /file:|<unknown>/)
    }
    await lab.as(
      'demo',
      "echo 'dependencies: [tree]' >paper.yml; cluster-os env add paper paper.yml",
    )
    const earlier = `paper/${first.split('/').at(-1)}`
    assert.match(await lab.as('demo', `cluster-os env show ${earlier} --lock`), /^# pip humanize/m)
    const shown = await lab.as(
      'demo',
      `cd $(mktemp -d); cluster-os env export ${earlier} >paper.yml
      conda env create --quiet --file paper.yml --prefix ./built >&2
      diff <(conda list --explicit -p ./built) <(conda list --explicit -p ${first})
      conda activate ./built; python -c 'import humanize; print(humanize.__version__)'
      echo "$NOTE"; rm -rf "$PWD"`,
    )
    assert.equal(shown, '4.9.0\none: a #note')
  })

  test('software: a waiting job keeps its version after an update, and fails after a removal', async () => {
    const hold = (before: string) =>
      lab.as('demo', `${before}; sbatch --parsable --hold --time=2 --wrap 'command -v python'`)
    const load = `module load demo/paper/${first.split('/').at(-1)}`
    const [kept, lost] = [await hold(load), await hold(load)]
    const ofVenv = await hold(
      `${first}/bin/python -m venv --without-pip paper-venv; . paper-venv/bin/activate`,
    )
    await lab.as('demo', `scontrol release ${kept}`)
    assert.equal(await ended(lab, kept, 'COMPLETED'), `${first}/bin/python`)
    await lab.as('demo', 'cluster-os env remove paper; rm paper.yml')
    for (const node of lab.nodes) await untilThere(node, `test ! -e ${first}`)
    await lab.as('demo', `scontrol release ${lost},${ofVenv}`)
    const cause = new RegExp(
      `^The job was submitted with the environment ${first}, .*\n.*removed`,
      'm',
    )
    assert.match(await ended(lab, lost, 'FAILED'), cause)
    assert.match(await ended(lab, ofVenv, 'FAILED'), /submitted with the venv \S+paper-venv/)
    await lab.as('demo', 'rm -r paper-venv')
  })
}

export function rightSoftwareTests(test: Suite, lab: ServicesLab): void {
  shellTests(test, lab)
  versionTests(test, lab)

  test("software: seff gives no figure for a short job's memory", async () => {
    const id = await sbatch(lab, 'demo', `python3 -c 'data = b"x" * 2**28'`, '-o /dev/null')
    await untilRecorded(lab, id, 'COMPLETED')
    const shown = await lab.as('demo', `seff ${id}`)
    assert.match(shown, /^Memory Utilized: not measured .*\nMemory Efficiency: not measured$/m)
  })
}
