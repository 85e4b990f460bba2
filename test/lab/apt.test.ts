// A run that is stopped does not kill apt, and an interrupted dpkg is repaired. A package of the
// test's own, whose installation waits for a file.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../lab/site.ts'
import { labSuite } from '../harness.ts'
import { clusterOs } from './engine.ts'
import { LAB_LIMIT_MS, type Started, startNodes, type TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/apt', { timeoutMs: LAB_LIMIT_MS })

let started: Started
let node: TestNode

const apt = (params: string): string[] => [
  'exec',
  'all',
  '-i',
  started.lab.inventory,
  '-b',
  '-m',
  'apt',
  '-a',
  params,
]
const install = (name: string): string[] => apt(`deb=/srv/${name}.deb`)
const stateOf = (name: string): string => `dpkg-query -W -f '\${Status}' ${name}`

async function build(name: string): Promise<void> {
  await node.read(`set -e; cd /srv; mkdir -p ${name}/DEBIAN
    printf 'Package: ${name}\\nVersion: 1\\nArchitecture: all\\nMaintainer: test\\nProvides: any-${name}\\nDescription: test\\n' > ${name}/DEBIAN/control
    printf '#!/bin/sh\\necho >> /run/${name}.began\\nuntil test -e /run/${name}.go; do echo waiting; sleep 0.2; done\\n' > ${name}/DEBIAN/postinst
    chmod 755 ${name}/DEBIAN/postinst; dpkg-deb --build ${name} >/dev/null`)
}

test.before(async () => {
  started = await startNodes(1)
  node = started.nodes[0] as TestNode
  for (const name of ['slow', 'broken', 'next']) await build(name)
})

test.after(() => started.remove())

test('apt goes on to its end when the run is stopped', async () => {
  const run = spawn(process.execPath, [join(ROOT, 'agent/src/bin/cli.ts'), ...install('slow')], {
    stdio: 'ignore',
  })
  await untilThere(node, 'test -e /run/slow.began')
  run.kill('SIGTERM')
  assert.deepEqual(await once(run, 'exit'), [143, null])
  await node.read('touch /run/slow.go')
  await untilThere(node, `${stateOf('slow')} | grep -q 'ok installed'`)
  assert.equal(await node.read('wc -l < /run/slow.began'), '1')
})

test('a dpkg that was killed is repaired by the next installation', async () => {
  await untilThere(node, '! pgrep -x apt-get')
  await node.read(`setsid dpkg -i /srv/broken.deb >/dev/null 2>&1 &
    until test -e /run/broken.began; do sleep 0.1; done; pkill -KILL -s $!; touch /run/broken.go /run/next.go`)
  assert.match((await node.sh('apt-get install -y /srv/next.deb')).stderr, /dpkg was interrupted/)
  const { exitCode, stdout } = await clusterOs(install('next'))
  assert.equal(exitCode, 0, stdout)
  for (const name of ['broken', 'next'])
    assert.equal(await node.read(stateOf(name)), 'install ok installed')
})

async function assertUnchanged(params: string): Promise<string> {
  const { exitCode, stdout, stderr } = await clusterOs(apt(params))
  assert.equal(exitCode, 0, stdout)
  assert.doesNotMatch(stdout, /changed(?:": true|: \[|=1)|CHANGED/)
  return stderr
}

test('a package on hold counts as installed, and its removal fails', async () => {
  await node.read('apt-mark hold next')
  await assertUnchanged('name=next')
  const { exitCode, stdout } = await clusterOs(apt('name=next state=absent'))
  assert.equal(exitCode, 2, stdout)
  assert.match(stdout, /Held packages were changed/)
})

test('a virtual package that an installed one provides is present', async () => {
  await assertUnchanged('name=any-slow')
})

/** Installs an empty package with this line in its control file. */
const own = (name: string, relation: string): Promise<string> =>
  node.read(`set -e; cd /srv; mkdir -p ${name}/DEBIAN
    printf 'Package: ${name}\\nVersion: 1\\nArchitecture: all\\nMaintainer: test\\n${relation}\\nDescription: test\\n' > ${name}/DEBIAN/control
    dpkg-deb --build ${name}; dpkg -i ${name}.deb`)

/** Runs a file of tasks/lib that has to fail, and gives its output. */
async function refusalOf(file: string, vars: object = {}): Promise<string> {
  const play = join(started.lab.folder, 'play.yml')
  const tasks = [{ import_tasks: join(ROOT, 'tasks/lib', file), vars }]
  writeFileSync(play, JSON.stringify([{ hosts: 'all', become: true, gather_facts: false, tasks }]))
  const { exitCode, stdout } = await clusterOs(['run', play, '-i', started.lab.inventory])
  assert.equal(exitCode, 2, stdout)
  return stdout
}

test('a role removes no package, and names those that are in its way', async () => {
  await own('owned', 'Conflicts: hello')
  const printed = await refusalOf('packages.yml', { packages_wanted: ['hello'] })
  assert.match(printed, /install hello: refused, as apt would remove owned/)
  assert.equal(await node.read(stateOf('owned')), 'install ok installed')
})

test('chrony does not replace a time daemon that another package needs', async () => {
  await node.read('systemctl mask chrony')
  await own('clock', 'Provides: time-daemon')
  await own('watcher', 'Depends: clock')
  assert.match(await refusalOf('chrony.yml'), /refused, as apt would remove clock watcher/)
})

test('an upgrade of nothing is no change, and a source that does not answer gives a warning', async () => {
  await node.read(`rm -f /etc/apt/sources.list.d/*
    echo 'deb http://127.0.0.1:9/debian stable main' >/etc/apt/sources.list`)
  const printed = await assertUnchanged('upgrade=dist update_cache=true')
  assert.match(printed, /Failed to fetch http:..127.0.0.1:9/)
})

test.run()
