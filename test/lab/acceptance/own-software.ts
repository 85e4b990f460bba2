// Software that the user demo installs with no operator: pip, conda and Apptainer.
import assert from 'node:assert/strict'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import { batch, outputOf } from '../environments.ts'
import { untilThere } from '../wait.ts'
import { inFolder, withoutLogin } from './daily-work.ts'
import type { ServicesLab } from './lab.ts'

const CACHE = '/var/cache/cluster-os-users/demo'
const ENVS = '/shared/home/demo/.conda/envs'
const TEMPORARY = `folder=$(mktemp -d); trap 'rm -rf $folder' EXIT; cd $folder`

/** The role is ready before its environment has arrived. */
async function untilConda({ nodes }: ServicesLab): Promise<void> {
  for (const node of nodes) await untilThere(node, 'micromamba --version')
}

function pipTests(test: Suite, lab: ServicesLab): void {
  test.campaign(
    'own software: a venv in the home has pip, and its package imports on another node',
    () =>
      inFolder(lab, async (folder) => {
        await lab.as('demo', `python3 -m venv ${folder}; ${folder}/bin/pip install -q six`)
        const where = `${folder}/bin/python -c 'import six; print(six.__file__)'`
        assert.ok((await lab.as('demo', where, lab.nodes[2])).startsWith(`${folder}/lib/`))
      }),
  )

  test('own software: on a terminal, making an environment in a home points to own ones', async () => {
    await untilConda(lab)
    for (const words of ['micromamba create --help', 'python -m venv --help']) {
      assert.match(await lab.as('demo', `script -qec '${words}' /dev/null`), /cluster-os env/)
      assert.doesNotMatch(await lab.as('demo', `${words} 2>&1`), /cluster-os env/)
    }
  })

  test('own software: pip install --user works for a user, and root is still refused', async () => {
    const output = await lab.as(
      'demo',
      `pip install -q --user six; trap 'pip uninstall -qy six' EXIT
      python3 -c 'import six; print(six.__file__)'`,
    )
    assert.match(output, /^\/shared\/home\/demo\/\.local\/lib\/.*\/six\.py$/)
    const { stderr } = await lab.tryAs('root', 'pip install --dry-run six')
    assert.match(stderr, /externally-managed-environment/)
  })

  test('own software: a venv adds a package to a shared environment', async () => {
    const output = await lab.as(
      'demo',
      `${TEMPORARY}; module load demo; python -m venv --system-site-packages venv
      . venv/bin/activate; pip install -q tomli-w
      python -c 'import numpy, tomli_w; print(numpy.__cached__, tomli_w.__file__)'`,
    )
    assert.match(output, /^\/opt\/cluster-os\/envs\/demo\/\S+\.pyc \/tmp\/\S+\/venv\/lib\/\S+$/)
  })

  test("own software: the caches are on the local disk, and out of other users' reach", async () => {
    await untilConda(lab)
    const first = 'conda config --show pkgs_dirs | sed -n "2s/.* //p"'
    assert.equal(await lab.as('demo', `pip cache dir; ${first}`), `${CACHE}/pip\n${CACHE}/conda`)
    for (const script of [`ls ${CACHE}`, `mkdir ${CACHE}2`]) {
      assert.match((await lab.tryAs('other', script)).stderr, /Permission denied/)
    }
  })
}

function cacheTests(test: Suite, lab: ServicesLab): void {
  test("own software: uv, pixi and a kernel's history use the local disk, unless the user says otherwise", async () => {
    const ask = `from jupyter_client.manager import run_kernel
with run_kernel(startup_timeout=600) as kernel:
    kernel.execute_interactive("print(get_ipython().history_manager.hist_file)")`
    const show = `echo \${UV_CACHE_DIR-own} $RATTLER_CACHE_DIR
      $(ls /opt/cluster-os/envs/role.jupyter/*/bin/python | head -1) -c ${quoteWord(ask)}`
    const local = `${CACHE}/uv ${CACHE}/pixi\n${CACHE}/ipython/history.sqlite`
    assert.equal(await lab.as('demo', show), local)
    const own = '.config/uv/uv.toml .ipython/profile_default/ipython_config.py'
    try {
      await lab.as(
        'demo',
        `mkdir -p $(dirname ${own}); touch ${own}
        echo 'c.HistoryManager.hist_file = ":memory:"' >.ipython/profile_default/ipython_config.py`,
      )
      assert.equal(await lab.as('demo', show), `own ${CACHE}/pixi\n:memory:`)
    } finally {
      await lab.as('demo', `rm -f ${own}`)
    }
  })
}

function condaTests(test: Suite, lab: ServicesLab): void {
  test('own software: conda activate works in a batch script with no line of set-up', async () => {
    await untilConda(lab)
    const script = `#!/bin/bash
set -eu
conda activate empty; echo $CONDA_PREFIX; conda deactivate; echo \${CONDA_PREFIX:-none}
micromamba activate empty; echo $CONDA_PREFIX`
    await lab.as('demo', 'conda create -qy --offline --name empty')
    try {
      const expected = `${ENVS}/empty\nnone\n${ENVS}/empty`
      assert.equal(await outputOf(lab.cluster, await batch(lab.node, script)), expected)
      assert.equal(await lab.as('demo', `srun bash -c ${quoteWord(script)}`), expected)
      const { exitCode, stderr } = await withoutLogin(lab, `sh -c 'conda activate empty'`)
      assert.equal(exitCode, 1)
      assert.match(stderr, /Begin the script with #!\/bin\/bash/)
    } finally {
      await lab.as('demo', `rm -r ${ENVS}/empty`)
    }
  })

  test('own software: conda-forge is the only default channel', async () => {
    for (const program of ['conda config --show', 'micromamba config list']) {
      assert.equal(await lab.as('demo', `${program} channels`), 'channels:\n  - conda-forge')
    }
  })

  test.campaign('own software: a batch script creates an environment and adds to it', async () => {
    const script = `#!/bin/bash
set -e
trap 'rm -r ${ENVS}/json' EXIT
conda create -qy --name json jq >/dev/null
conda activate json
micromamba install -qy bc >/dev/null
command -v jq bc; echo '{"sum": "2 + 3"}' | jq -r .sum | bc
ls -d ${CACHE}/conda/jq-*/ | wc -l; find ~/.conda -name 'jq-*.conda' -o -name 'bc-*.conda'`
    const output = await outputOf(lab.cluster, await batch(lab.node, script))
    assert.equal(output, `${ENVS}/json/bin/jq\n${ENVS}/json/bin/bc\n5\n1`)
  })

  test.campaign("own software: a user's own conda wins, also in their jobs", async () => {
    const base = `srun -w ${lab.node.name} bash -c 'conda activate base; echo $CONDA_PREFIX'`
    const output = await lab.as(
      'demo',
      `${TEMPORARY}; micromamba create -qy -p $folder/own conda >/dev/null; echo $folder/own
      (PATH=$folder/own/bin:$PATH; ${base})
      . own/etc/profile.d/conda.sh; ${base}`,
    )
    const [own, ...used] = output.split('\n')
    assert.deepEqual(used, [own, own])
  })
}

export function ownSoftwareTests(test: Suite, lab: ServicesLab): void {
  pipTests(test, lab)
  cacheTests(test, lab)
  condaTests(test, lab)

  test('own software: Apptainer builds a SIF file from a folder, and runs it on three nodes', async () => {
    await untilConda(lab)
    await inFolder(lab, async (folder) => {
      const inside = 'echo $(cat /marker) $SLURMD_NODENAME; test ! -e /usr/bin/python3'
      const output = await lab.as(
        'demo',
        `${TEMPORARY}; mkdir -p root/bin; cp /bin/busybox root/bin; echo inside > root/marker
        ln -s busybox root/bin/sh; ln -s busybox root/bin/cat
        apptainer -s build ${folder}/busybox.sif root; cd ${folder}
        srun --nodes=3 apptainer -s exec busybox.sif sh -c '${inside}' | sort`,
      )
      assert.equal(output, 'inside node1\ninside node2\ninside node3')
    })
  })
}
