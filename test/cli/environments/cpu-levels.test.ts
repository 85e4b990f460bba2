// (Campaign.) Solves against conda-forge for older CPUs, and runs the result on an emulated one.
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { ROOT } from '../../../lab/site.ts'
import { CACHE_HOME } from '../../../tooling/paths.ts'
import { ensurePrograms } from '../../../tooling/programs.ts'
import { suite } from '../../harness.ts'
import { ensurePythonTools, PYTHON } from '../../python-tools.ts'
import { folderWith } from './projects.ts'

const test = suite('cli/environments/cpu-levels', { campaign: true, timeoutMs: 900_000 })

const SOLVE = `import json, pathlib, sys
from controller.solver import solve
print(*solve(json.loads(sys.argv[1]), pathlib.Path(sys.argv[2])), sep="\\n")`

async function solve(level: number, ...specs: string[]): Promise<string> {
  const recipe = { channels: ['conda-forge'], specs, cuda: '0', cpu_level: level }
  const words = ['-Bc', SOLVE, JSON.stringify(recipe), join(CACHE_HOME, 'cluster-os/environments')]
  const env = { ...process.env, PYTHONPATH: `${await ensurePythonTools()}:../lib` }
  const cwd = join(ROOT, 'tasks/environments')
  const { stdout, stderr } = spawnSync(PYTHON, words, { cwd, env, encoding: 'utf8' })
  return stdout + stderr
}

function build(text: string, level: string) {
  const cwd = folderWith({ 'e.yml': text })
  const words = ['env', 'build', 'test', 'e.yml', '--out', 'e.env', '--cpu-level', level]
  const options = {
    cwd,
    env: { ...process.env, XDG_CACHE_HOME: CACHE_HOME },
    encoding: 'utf8',
  } as const
  return {
    cwd,
    ...spawnSync(process.execPath, [join(ROOT, 'agent/src/bin/cli.ts'), ...words], options),
  }
}

test('tensorflow is recent at the levels 2 and 3', async () => {
  for (const level of [2, 3]) {
    assert.match(await solve(level, 'tensorflow'), /\/tensorflow-2\.(?:19|[2-9]\d)\./)
  }
})

test('a package that falls far behind gets a note, unless its own line holds it back', async () => {
  assert.match(await solve(2, 'numpy', 'python=3.8'), /^# note: numpy is 1\.24.* conflicts with/m)
  const pinned = await solve(2, 'numpy=1.24', 'python=3.8')
  assert.match(pinned, /\/numpy-1\.24/)
  assert.doesNotMatch(pinned, /note:/)
})

test('a solve that fails for the level names the flag', async () => {
  assert.match(await solve(1, 'numpy>=2.4'), /needs x86-64 level 2, not 1: give --cpu-level 2/)
})

test('the flag takes only a level, and no lock', () => {
  assert.match(build('dependencies: [zlib]', 'v9').stderr, /v9 is not an x86-64 level/)
  assert.match(build(`@EXPLICIT\nc/a-1-0.conda#${'0'.repeat(64)}`, '3').stderr, /already solved/)
})

for (const [level, model] of Object.entries({ 1: 'core2duo', 2: 'Nehalem' })) {
  test(`numpy for level ${level} runs on a ${model}`, async () => {
    await ensurePrograms({
      'qemu-x86_64': 'qemu-user',
      mksquashfs: 'squashfs-tools',
      '/usr/bin/pip3': 'python3-pip',
    })
    const { cwd, status, stderr } = build('dependencies: [python=3.12, numpy]', level)
    assert.equal(status, 0, stderr)
    execFileSync('unsquashfs', ['-q', '-n', '-d', 'e', 'e.env'], { cwd })
    const code = 'import numpy; a = numpy.ones((100, 100)); print((a @ a).sum())'
    const words = ['-cpu', model, 'e/bin/python', '-c', code]
    assert.equal(execFileSync('qemu-x86_64', words, { cwd, encoding: 'utf8' }), '1000000.0\n')
  })
}

test.run()
