// A home is coherent: docs/use/files.md#what-other-nodes-see.
import assert from 'node:assert/strict'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import { withWorkers, wrongResults } from '../coherence/kinds.ts'
import { startWorker } from '../coherence/worker.ts'
import { runCell } from '../kubernetes.ts'
import type { TestNode } from '../nodes.ts'
import { untilLeasing } from '../shared.ts'
import { on, type Runner, takeTurns } from '../turns.ts'
import type { ServicesLab } from './lab.ts'

/** Prints the file as it was when this opened it, and as it is after the replacement. */
const READ_BOTH = `import os, time
with open("file") as old:
    open("opened", "w").close()
    while not os.path.exists("replaced"): time.sleep(0.05)
    print(open("file").read(), old.read(), os.fstat(old.fileno()).st_size)`
const REPLACE = `until test -e opened; do sleep 0.05; done
printf new > file.new; mv file.new file; touch replaced`
const MAP = `import mmap, sys
with open("mapped", "r+b") as file, mmap.mmap(file.fileno(), 0) as mapped:
    print(mapped[:].decode())
    mapped[:] = sys.argv[1].encode()`

const python = (program: string): string => `python3 -c ${quoteWord(program)}`

const workersIn = (top: string, before = ''): string =>
  `cd $(mktemp -dp ${top}); git init -q --template=; ${before} git config checkout.workers || :; rm -r $PWD`

const inPod =
  (node: TestNode): Runner =>
  async (argv) => {
    const cell = `import subprocess
end = subprocess.run(${JSON.stringify(argv)}, capture_output=True, text=True)
print(end.returncode, end.stderr)`
    assert.equal((await runCell(node, 'kubernetes', cell)).trim(), '0')
  }

/** Between the user's running notebook, which is the only one, and another node. */
export async function assertCoherentWithPod(lab: ServicesLab, user: string): Promise<void> {
  await untilLeasing(lab.nodes)
  const about = "-o jsonpath='{.items[0].metadata.name} {.items[0].spec.nodeName}'"
  const found = await lab.node.read(`kubectl -n jupyter get pods -l app!=hub ${about}`)
  const [pod = '', itsNode] = found.split(' ')
  const { container } = lab.nodes.find(({ name }) => name !== itsNode) as TestNode
  const folder = await lab.as(user, 'mktemp -d ~/coherence.XXXXXX')
  const inside = ['kubectl', '-n', 'jupyter', 'exec', '-i', pod, '--']
  const workers = [
    startWorker(container, user, folder),
    startWorker(container, 'root', folder, inside),
    startWorker(container, 'root', folder),
  ] as const
  assert.deepEqual(await withWorkers(workers, wrongResults), [])
}

export function podHomeTests(test: Suite, lab: ServicesLab): void {
  test('homes: a pod and three nodes take turns at files, and each reads the last write', async () => {
    try {
      // The first runner makes the folder, so the pod runs before the turns begin.
      await takeTurns([inPod(lab.node), ...lab.nodes.map(on)])
    } finally {
      await runCell(lab.node, 'kubernetes', 'pass', false)
    }
  })
}

export function homeTests(test: Suite, lab: ServicesLab): void {
  test("homes: git has other defaults there than on a local disk, and a user's own win", async () => {
    assert.equal(await lab.as('demo', workersIn('~')), '8')
    assert.equal(await lab.as('demo', workersIn('/tmp')), '')
    const own = 'git config -f own checkout.workers 2; GIT_CONFIG_GLOBAL=$PWD/own'
    assert.equal(await lab.as('demo', workersIn('~', own)), '2')
  })

  test('homes: a file that is replaced while it is open stays readable, and opens as the new one', async () => {
    const [writer, reader] = lab.nodes
    const folder = await lab.as('demo', 'mktemp -d ~/replaced.XXXXXX')
    await lab.as('demo', `printf old > ${folder}/file`)
    const [read] = await Promise.all([
      lab.as('demo', `cd ${folder}; ${python(READ_BOTH)}`, reader),
      lab.as('demo', `cd ${folder}; ${REPLACE}`, writer),
    ])
    assert.equal(read, 'new old 3')
    await lab.as('demo', `rm -r ${folder}`)
  })

  test('homes: shared mmap works, and a program runs as another node has last written it', async () => {
    const folder = await lab.as('demo', 'mktemp -d ~/mapped.XXXXXX')
    const there = (script: string, node = lab.node) =>
      lab.as('demo', `cd ${folder}; ${script}`, node)
    let last = 'start'
    await there(`printf ${last} > mapped`)
    for (const node of [...lab.nodes, ...lab.nodes]) {
      assert.equal(await there(`${python(MAP)} ${node.name}`, node), last)
      last = node.name
    }
    for (const name of ['true', 'false', 'true']) {
      await there(`cp /usr/bin/${name} program`)
      assert.equal(await there('./program && echo true || echo false', lab.nodes[1]), name)
    }
    await there(`rm -r ${folder}`)
  })
}
