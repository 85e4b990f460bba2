// Goal: the shared cache makes each result once, and its keys cover their inputs. Method: a cache
// and a copy of the roles in a temporary folder.
import assert from 'node:assert/strict'
import { appendFileSync, cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { builderDigest, programDigest } from '../../tooling/builder-inputs.ts'
import { cached } from '../../tooling/cache.ts'
import { $ } from '../../tooling/command.ts'
import { ROOT } from '../../tooling/paths.ts'
import { suite } from '../harness.ts'

const test = suite('images/cache', { timeoutMs: 60_000 })

const top = mkdtempSync(join(tmpdir(), 'shared-cache-'))
const tasks = join(top, 'tasks')

test.before(() => cpSync(join(ROOT, 'tasks'), tasks, { recursive: true }))
test.after(() => rmSync(top, { recursive: true }))

/** Those of the files below tasks/ whose change changes the digest. */
function inputsAmong(files: readonly string[], digest: () => string): string[] {
  return files.filter((file) => {
    const before = digest()
    appendFileSync(join(tasks, file), '\n')
    return digest() !== before
  })
}

test('calls at the same time make a result once, and other inputs make another', async () => {
  const made: string[] = []
  const make = (folder: string): Promise<void> => {
    made.push(folder)
    return writeFile(join(folder, 'result'), '')
  }
  const folders = await Promise.all([1, 1, 1, 2].map((input) => cached('a/b', input, make, top)))
  assert.equal(await cached('a/b', 1, make, top), folders[0])
  assert.equal(made.length, 2)
  assert.deepEqual(new Set(folders), new Set(made))
})

test('processes at the same time make a result once', async () => {
  const script = `import { cached } from './tooling/cache.ts'
    import { appendFile } from 'node:fs/promises'
    await cached('c', 1, () => appendFile(process.argv[1] + '/count', 'x'), process.argv[1])`
  const words = ['--input-type=module', '-e', script, top]
  await Promise.all([1, 2, 3].map(() => $({ cwd: ROOT })`${process.execPath} ${words}`))
  assert.equal(readFileSync(join(top, 'count'), 'utf8'), 'x')
})

const fail = async (folder: string): Promise<void> => {
  await writeFile(join(folder, 'half'), '')
  throw new Error('interrupted')
}

test('after a failure the next call starts with an empty folder', async () => {
  await assert.rejects(cached('d', 1, fail, top), /interrupted/)
  const folder = await cached('d', 1, (to) => writeFile(join(to, 'whole'), ''), top)
  assert.ok(existsSync(join(folder, 'whole')) && !existsSync(join(folder, 'half')))
})

test("the builder's digest covers its modules, launchers and tools, and not the checkout's path", () => {
  assert.equal(builderDigest(tasks), builderDigest())
  const modules = ['build', 'conda', 'cuda', 'image', 'packed', '__main__']
  const inputs = [
    ...modules.map((name) => `environments/controller/${name}.py`),
    'environments/requirements.txt',
    'environments/pip-requirements.txt',
    'lib/launch',
    'lib/cluster_os/launch.py',
    'lib/cluster_os/system.py',
  ]
  const others = ['environments/controller/service.py', 'lib/cluster_os/kubernetes.py']
  const found = inputsAmong([...inputs, ...others], () => builderDigest(tasks))
  assert.deepEqual(found, inputs)
})

test("a download's digest covers its program and the module that it runs", () => {
  const inputs = ['kubernetes/k3s/pack', 'kubernetes/controller/k3s_release.py']
  assert.deepEqual(
    inputsAmong([...inputs, 'kubernetes/site.yml'], () =>
      programDigest('kubernetes', 'k3s/pack', tasks),
    ),
    inputs,
  )
})

test.run()
