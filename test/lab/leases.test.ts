// The library of the shared folder's mount (tasks/shared/native), on one node with three copies and
// several mounts. It is compiled with warnings as errors, and runs under the sanitizers.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { SERVICES_BASE } from '../../lab/image.ts'
import { ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import {
  CLOSED_FOLDER,
  type Kind,
  REPLACED_FOLDER,
  withWorkers,
  wrongResults,
} from './coherence/kinds.ts'
import { startWorker } from './coherence/worker.ts'
import { LAB_LIMIT_MS, type Ran, type Started, startNodes, type TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/leases', { timeoutMs: LAB_LIMIT_MS })

const ROLE = join(ROOT, 'tasks/shared')
const FLAGS = readFileSync(join(ROLE, 'vars.yml'), 'utf8').match(/(?<=^ {2}- )--.*/gm) ?? []
const VOLUME = `set -ef; glusterd; useradd demo
gluster --mode=script volume create v replica 3 node1:/srv/1 node1:/srv/2 node1:/srv/3 force
gluster volume set v $(cd /root/shared; PYTHONPATH=/root/lib python3 -c \\
  'from controller.gluster import OPTIONS; print(*(word for pair in OPTIONS.items() for word in pair))')
gluster volume start v`
const GCC = `gcc -g -O1 -shared -fPIC -pthread -Wall -Wextra -Wconversion -Wshadow -Werror \\
  -fsanitize=address,undefined -fno-sanitize-recover=all /root/shared/native/*.c`

let started: Started
let node: TestNode
let folders = 0

/** At /mnt/NAME, with the permission to cache. */
async function mount(name: string, library: string): Promise<void> {
  await node.read(`set -ef; mkdir /mnt/${name} /run/${name}; echo 999999999 >/run/${name}/lease-until
    systemd-run --unit ${name} -E CLUSTER_OS_LEASES=/run/${name} -E ASAN_OPTIONS=detect_leaks=0 \\
      -E "LD_PRELOAD=$(gcc -print-file-name=libasan.so) ${library}" \\
      glusterfs --no-daemon --volfile-id=v --volfile-server=node1 ${FLAGS.join(' ')} /mnt/${name}`)
  await untilThere(node, `test -s /run/${name}/waits && ls /mnt/${name}`)
}

async function between(first: string, second: string, kind: Kind): Promise<string[]> {
  const folder = String(++folders)
  await node.read(`install -d -o demo /mnt/${first}/${folder}`)
  const worker = (user: string, name: string) =>
    startWorker(node.container, user, `/mnt/${name}/${folder}`)
  return withWorkers([worker('demo', first), worker('demo', second), worker('root', first)], kind)
}

const python = (name: string, ...paths: string[]): Promise<string> =>
  node.read(`python3 /root/coherence/${name} ${paths.join(' ')}`)

/** How many calls of this kind the servers answer while the script runs. */
async function callsDuring(script: string, call: string): Promise<number> {
  const profile = await node.read(`gluster volume profile v info clear >/dev/null && ${script}
    gluster volume profile v info incremental`)
  const counts = profile.match(new RegExp(`\\d+(?= +${call}$)`, 'gm')) ?? []
  return counts.reduce((sum, each) => sum + Number(each), 0)
}

const statCalls = (name: string): Promise<number> =>
  callsDuring(
    `python3 -c 'import os; [os.stat("/mnt/${name}/sized") for _ in range(200)]'`,
    'F?STAT',
  )

/** The script runs after demo has found no file `name`, and before demo creates it to append a line. */
async function appendAfter(name: string, script: string): Promise<Ran> {
  await node.read('mkdir -pm 777 /mnt/one/raced; rm -f /run/held; touch /run/hold')
  const appended = node.sh(`runuser -u demo -- sh -c 'echo second >>/mnt/held/raced/${name}'`)
  await untilThere(node, 'test -e /run/held')
  await node.read(`cd /mnt/one/raced && ${script}; rm /run/hold`)
  return appended
}

test.before(async () => {
  started = await startNodes(1, { base: SERVICES_BASE })
  node = started.nodes[0] as TestNode
  for (const folder of [ROLE, join(ROOT, 'tasks/lib'), join(import.meta.dirname, 'coherence')])
    await $`docker cp ${folder} ${node.container}:/root`
  await node.read(VOLUME)
  await node.read(`${GCC} -o /root/waits.so && ${GCC} -DWAIT_MS=0 -o /root/hasty.so`)
  // However long a thread waits for a CPU, its next request counts as coming at once.
  await node.read(`${GCC} -DAT_ONCE_MS=${LAB_LIMIT_MS} -o /root/patient.so`)
  await node.read('gcc -shared -fPIC /root/coherence/held_create.c -o /root/held.so')
  await mount('held', '/root/held.so /root/waits.so')
  await mount('one', '/root/waits.so')
  await mount('two', '/root/waits.so')
  await mount('hasty', '/root/hasty.so')
  await mount('patient', '/root/patient.so')
  await node.read(
    `set -f; mkdir /mnt/plain; glusterfs --volfile-id=v -s node1 ${FLAGS.join(' ')} /mnt/plain`,
  )
  await node.read('gluster volume profile v start')
})

test.after(() => started.remove())

// First, as later tests make the mounts contend.
test('a writer keeps its lock between writes, until another mount has waited for it', async () => {
  const writes = `python3 -c 'import time
for _ in range(20): print("line", flush=True); time.sleep(0.1)' >>/mnt/one/log`
  const alone = await callsDuring(writes, 'FINODELK')
  await node.read(`set -e; exec 3>>/mnt/one/log 4>>/mnt/two/log
    python3 -c 'import os; [os.write(fd, b"line") for fd in (3, 4, 3)]'`)
  const contended = await callsDuring(writes, 'FINODELK')
  assert.ok(alone > 0 && 3 * alone < contended, `${alone} and ${contended} calls`)
})

test('two mounts that cache folders agree in every way of sharing a file', async () => {
  assert.deepEqual(await between('one', 'two', wrongResults), [])
})

// It shows only in a turn that ends within the lease, which few do on a busy machine.
test('with the wait switched off, a replaced folder is stale and a closed one is open', async () => {
  for (const [what, kind] of Object.entries({ REPLACED_FOLDER, CLOSED_FOLDER }))
    await until(`${what} goes wrong`, async () => (await between('hasty', 'two', kind)).length > 0)
})

test('a mount caches folders only while its permission lasts', async () => {
  await node.read('mkdir -p /mnt/one/a/b/c/d/e/f/g/h; touch /mnt/one/a/b/c/d/e/f/g/h/file')
  const stats = `python3 -c 'import os; [os.stat("/mnt/two/a/b/c/d/e/f/g/h/file") for _ in range(50)]'`
  const cached = await callsDuring(stats, 'LOOKUP')
  await node.read('echo 1 >/run/two/lease-until')
  const expired = await callsDuring(stats, 'LOOKUP')
  await node.read('echo 999999999 >/run/two/lease-until')
  assert.ok(cached > 0 && 2 * cached < expired, `${cached} and ${expired} lookups`)
})

test('a stat costs only its lookup, and the next one on an open file asks again', async () => {
  await node.read('touch /mnt/one/sized')
  const [ours, plain] = [await statCalls('patient'), await statCalls('plain')]
  assert.ok(plain >= 200 && 2 * ours < plain, `${ours} and ${plain} calls`)
  await node.read(`python3 -c 'import os
writer, reader = os.open("/mnt/one/sized", os.O_WRONLY), os.open("/mnt/two/sized", os.O_RDONLY)
for size in range(200):
    assert os.stat("/mnt/two/sized").st_size == size
    os.write(writer, b"x")
    assert os.fstat(reader).st_size == size + 1'`)
})

test('lines that two mounts append arrive whole, up to 120 KiB', async () => {
  assert.notEqual(await python('appends.py', '/mnt/plain/torn', '/mnt/two/torn'), 'whole')
  assert.equal(await python('appends.py', '/mnt/one/lines', '/mnt/two/lines'), 'whole')
})

test('a file that another mount has just made is opened with its own rights', async () => {
  assert.equal((await appendAfter('open', 'umask 0; echo first >open')).exitCode, 0)
  assert.equal(await node.read('cat /mnt/two/raced/open'), 'first\nsecond')
  assert.match((await appendAfter('private', 'echo first >private')).stderr, /Permission denied/)
  assert.equal(await node.read('cat /mnt/two/raced/private'), 'first')
  assert.match(
    (await appendAfter('link', 'ln -s /srv/1/raced/private link')).stderr,
    /Permission denied/,
  )
  assert.equal(await node.read('cat /srv/1/raced/private'), 'first')
})

// The controller removes such a file only if it is empty.
test('a server that has missed that file gets no second one with data', async () => {
  const missed = 'find /srv/3 -samefile /srv/3/raced/missed -delete'
  await appendAfter('missed', `umask 0; echo first >missed; ${missed}`)
  assert.notEqual((await node.sh('cat /srv/3/raced/missed')).stdout, 'second\n')
  assert.match(await node.read('cat /srv/1/raced/missed'), /^first/)
})

test('SQLite in WAL mode works on one mount at a time, and gives the other an error', async () => {
  assert.equal(await python('wal.py', '/mnt/one/wal.db', '/mnt/two/wal.db'), 'ok')
})

test('a process that has lost its lock cannot write on', async () => {
  assert.equal(await python('lost_lock.py', '/mnt/one/locked', '/mnt/two/locked'), 'refused')
})

test('the sanitizers have found nothing, and the analyzer of gcc finds nothing', async () => {
  assert.equal(
    await node.read('systemctl is-active held one two hasty patient | sort -u'),
    'active',
  )
  await node.read('cd /tmp; gcc -c -fanalyzer -Werror /root/shared/native/*.c')
})

test.run()
