// (Campaign.) A home full of odd files goes through a backup, its user's restore, and the recovery of
// the cluster on a new machine. It shares no lab, as it destroys its cluster of one node.
import assert from 'node:assert/strict'
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import { ensurePackage, Operator } from '../../lab/agents.ts'
import { joinNodes } from '../../lab/create.ts'
import { SERVICES_BASE } from '../../lab/image.ts'
import { ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { Cluster } from './cluster.ts'
import { addDisk } from './disks.ts'
import { Environments } from './environments.ts'
import { startNodes } from './nodes.ts'
import { brickOf } from './shared.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/odd-files', { timeoutMs: 900_000, campaign: true })

const SERVICES = 'users,shared'
const ODD_FILES = readFileSync(join(ROOT, 'tasks/backup/tests/odd_files.py'), 'utf8')
const HASHES = `{ find . -type f -exec sha256sum {} +
  find . -type f,d,l -printf '%p %y %m %U %l\\n'; } | cat -v | sort`
const CHURN = 'while :; do date >>log; touch a b c; rm a b c; sleep 0.2; done'

const lab = new ServicesLab()
const kept = mkdtempSync(join(tmpdir(), 'cluster-os-odd-files-'))
const recovery = join(kept, 'recovery.json')
let before = ''

const homeOnBrick = async (): Promise<string> => join(await brickOf(lab.node), 'home', 'demo')

async function assertSame(folder: string): Promise<void> {
  assert.equal(await lab.as('demo', `cd ${folder}; ${HASHES}`), before)
  const used = await lab.node.read(`du -m ${await homeOnBrick()}/${folder}/sparse`)
  assert.ok(Number.parseInt(used, 10) < 10, used)
}

test.before(async () => {
  lab.cluster = await Cluster.start(1, SERVICES)
  await lab.cluster.join(lab.node)
  lab.operator = await Environments.on(lab.node, lab.cluster)
  await lab.cluster.ready('shared')
  await lab.operator.operated('user add demo')
  await untilThere(lab.node, 'test -d /shared/home/demo')
  await addDisk(lab.node, 'usb', 512)
})

test.after(async () => {
  await lab.cluster.started.remove()
  rmSync(kept, { recursive: true })
})

test('odd files, and files that change or vanish, give a complete backup', async () => {
  await lab.as('demo', `mkdir odd busy; cd odd; /usr/bin/python3 -c ${quoteWord(ODD_FILES)}`)
  before = await lab.as('demo', `cd odd; ${HASHES}`)
  await lab.node.read(`systemd-run -qG -u churn --uid=demo sh -c 'cd ~demo/busy && ${CHURN}'`)
  const setup = ['backup', 'setup', 'node1:/srv/usb/backup', '--out', recovery]
  assert.match(await lab.fromOutside(...setup), /^backed up .* were new$/m)
  await lab.node.read('systemctl stop churn; cluster-os backup check')
  await $`docker exec ${lab.node.container} tar -C /srv/usb -c backup | tar -C ${kept} -x`
  await untilThere(lab.node, "cluster-os status | grep '^copies.*restore-test'")
})

test('a target that is refused gets no recovery file', async () => {
  const file = join(kept, 'refused.json')
  const setup = lab.fromOutside('backup', 'setup', 'node9:/srv/usb/backup', '--out', file)
  await assert.rejects(setup, /node9/)
  assert.equal(existsSync(file), false)
})

test("the user's restore gives the same hashes, and the sparse file stays sparse", async () => {
  await lab.as('demo', 'cluster-os backup restore odd --to copy')
  await assertSame('copy')
})

test('an unreadable path is named to its owner and the operator', async () => {
  // On the brick, as the mount may refuse a path of this length.
  const top = `${await homeOnBrick()}/endless`
  await lab.node.read(`mkdir -p ${top}${`/${'x'.repeat(200)}`.repeat(22)}; chown -R demo ${top}`)
  assert.match(await lab.node.read('cluster-os backup now'), /skipped 1,/)
  await lab.untilRisk(/skipped unreadable files of demo/)
  assert.match(await lab.as('demo', 'cluster-os backup list 2>&1'), /skipped .*endless.*too long/)
  await lab.node.read(`rm -r ${top}`)
})

test('during a backup its disk stays mounted, and a shutdown names it', async () => {
  await lab.as('demo', 'truncate -s 1T huge')
  await lab.node.read('systemd-run -qG cluster-os backup now')
  await untilThere(lab.node, "pgrep -f '^restic .* backup --json'")
  assert.match((await lab.node.sh('umount /srv/usb')).stderr, /busy/)
  assert.match(await lab.operate('shutdown'), /a backup is running/)
  await $`docker wait ${lab.node.container}`
})

test('a recovery on a new machine gives the same hashes, and the sparse file stays sparse', async () => {
  cpSync(join(lab.cluster.started.lab.folder, 'operator'), join(kept, 'operator'), {
    recursive: true,
  })
  await lab.cluster.started.remove()
  const started = await startNodes(1, { base: SERVICES_BASE, shared: kept })
  await $`cp -a ${join(kept, 'operator')} ${started.lab.folder} && chmod -R go= ${started.lab.folder}/operator`
  lab.cluster = Cluster.of(started)
  const seed = new Operator(started.lab, 'operator', SERVICES).seed('new')
  await joinNodes([lab.node], await ensurePackage(), seed)
  await lab.cluster.ready('mesh')
  await lab.fromOutside('backup', 'recover', recovery, '--target', 'node1:/mnt/shared/backup')
  await assertSame('odd')
  await lab.as('demo', "test odd/linked -ef 'odd/linked too'")
})

test.run()
