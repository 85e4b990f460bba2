// The leader's guard on a real node, without an agent: what it publishes, and what it trusts.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../lab/site.ts'
import { labSuite } from '../harness.ts'
import { put } from './agents.ts'
import { LAB_LIMIT_MS, type Started, startNodes, type TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/snapshots', { timeoutMs: LAB_LIMIT_MS })

const STATE = '/var/lib/app'
const OWN = '/root/1-1-aaaaaaaaaaaa-0.tar.gz'
/** As slurmctld: it writes a job's script, then the index that names it, and deletes old scripts. */
const APP = `chdir '${STATE}'; for ($n = 1; ; $n++) {
  select undef, undef, undef, 0.1 until -e '/run/busy';
  open F, ">job.$n"; close F; open F, '>new'; print F $n; close F; rename 'new', 'index';
  unlink 'job.' . ($n - 1); select undef, undef, undef, 0.001 }`

let started: Started
let node: TestNode

const until = (command: string) => untilThere(node, command)
const stop = () => node.sh('systemctl stop guard')

async function lead(restore = '', options = ''): Promise<void> {
  const settings = `UNITS=app STATE=${STATE} RUN=/run SPOOL=/spool MAKER=aaaaaaaaaaaa`
  await node.read(`rm -f /spool/taken; echo 999999999 >/run/deadline
    systemd-run -qG -u guard -p KillMode=mixed ${options} env ${settings} RESTORE=${restore} perl /root/leader`)
  await until('test -e /spool/taken')
}

test.before(async () => {
  started = await startNodes(1)
  node = started.nodes[0] as TestNode
  await put(node, readFileSync(join(ROOT, 'agent/package/leader')), '/root/leader')
  await put(node, Buffer.from(APP), '/root/app')
  await put(
    node,
    Buffer.from('[Service]\nExecStart=perl /root/app'),
    '/etc/systemd/system/app.service',
  )
  await node.read(`mkdir ${STATE} /spool; mount -t tmpfs -o size=16M spool /spool`)
})

test.after.each(async () => void (await stop()))
test.after(() => started.remove())

test('a node goes on with its own folders only if they are marked whole, and not empty', async () => {
  const after = async (script: string, snapshot = OWN): Promise<string> => {
    await stop()
    await node.read(`echo later >${STATE}/value; ${script}`)
    await lead(snapshot)
    return node.read(`cat ${STATE}/value`)
  }
  await node.read(`echo saved >${STATE}/value`)
  await lead()
  await node.read(`cp /spool/taken ${OWN}`)
  assert.equal(await after(''), 'later')
  assert.equal(await after('rm /spool/whole-v1'), 'saved')
  assert.equal(await after(`rm ${STATE}/*`), 'saved')
  const other = OWN.replace('aaaa', 'bbbb')
  assert.equal(await after(`cp ${OWN} ${other}`, other), 'saved')
})

test('a service that never rests gets snapshots, and each is of one moment', async () => {
  await node.read(`head -c 2M /dev/urandom >${STATE}/ballast; touch /run/busy`)
  await lead()
  await until(`test -e ${STATE}/index && rm /spool/taken`)
  const seen = new Set<string>()
  while (seen.size < 4) {
    await until('mv /spool/taken /root/taken 2>/dev/null')
    const job = await node.read(`tar -xzOf /root/taken ${STATE.slice(1)}/index`)
    assert.match(await node.read('tar -tzf /root/taken'), new RegExp(`/job\\.${job}$`, 'm'))
    seen.add(job)
  }
  await node.read('rm /run/busy')
})

test('a full disk is reported, and snapshots go on when there is room', async () => {
  await lead()
  await node.sh(`head -c 16M /dev/urandom >${STATE}/ballast`)
  await until('grep -Eqs "No space left|Wrote only" /run/unsaved')
  await node.read(`rm -f /spool/taken ${STATE}/ballast`)
  await until('test -e /spool/taken && ! test -e /run/unsaved')
})

test('a small change of a committed file is appended, and any other makes a new base', async () => {
  await node.read(`cd ${STATE} && rm ./* && head -c 1M /dev/urandom >large && touch small other`)
  await lead('', '-p RuntimeDirectory=guard')
  const ask = 'IO::Socket::UNIX->new("/run/guard/commit")->print("large small\\n")'
  await node.read(`perl -MIO::Socket::UNIX -e '${ask}'`)
  await until('test -e /spool/committed-v1')
  const base = () => node.read('sha256sum /spool/base')
  const isNewer = `test $(stat -c %Y /spool/base) -gt $(stat -c %Z ${STATE}/other)`
  const change = async (name: string, text: string): Promise<void> => {
    await node.read(`echo ${text} >${STATE}/${name}`)
    await until(`tar --ignore-zeros -xzOf /spool/taken ${STATE.slice(1)}/${name} | grep ${text}`)
  }
  await until(`${isNewer} || { date +%N >${STATE}/small; sleep 1; false; }`)
  const before = await base()
  await change('small', 'first')
  await change('small', 'second')
  assert.equal(await base(), before)
  await change('other', 'third')
  assert.notEqual(await base(), before)
  await node.read(`rm ${STATE}/other`)
  await until('! tar --ignore-zeros -tzf /spool/taken | grep other')
})

test.run()
