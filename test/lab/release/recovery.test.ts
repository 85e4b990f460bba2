// The gate's stage `recovery`: a cluster with all services is backed up and destroyed. With the
// operator's folder and the backup, three new machines become the same cluster. The operator works
// from this machine.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ROOT } from '../../../lab/site.ts'
import { labSuite } from '../../harness.ts'
import { USB_TARGET } from '../acceptance/backups.ts'
import { ServicesLab } from '../acceptance/lab.ts'
import { hubFaultTests } from '../acceptance/notebooks.ts'
import { logIn, openBrowser } from '../browser.ts'
import { addDisk } from '../disks.ts'
import { ASK_HELLO, converge, deployHello, podNodes } from '../kubernetes.ts'
import { passwd } from '../logins.ts'
import { destroyNodes } from '../nodes.ts'
import { untilThere } from '../wait.ts'
import { replaceMachines } from './disaster.ts'

const test = labSuite('lab/release/recovery', { timeoutMs: 2_400_000 })

const FILES = `rm -rf thesis; mkdir -p thesis/empty; cd thesis; for n in $(seq 50); do head -c \${n}K /dev/urandom >"part $n"; done
  ln -s 'part 1' first; ln 'part 2' second; chmod 400 'part 3'; echo 'alias l=ls' >>~/.bashrc`
/** What has to be the same afterwards, as root sees it. */
const FACTS = [
  'getent passwd demo other',
  'cd /shared/home/demo; find thesis .bashrc -type f -exec sha256sum {} + | sort',
  "cd /shared/home; find demo/thesis other -printf '%p %y %m %U %l\\n' -type f -printf '%p %Ts\\n' | sort",
  'sacct -aXnP -S now-1days --name before -o jobid,user,state,submit,end',
  'kubectl get deployment hello -o jsonpath={.metadata.uid}',
  'cat /var/lib/cluster-os-kubernetes/server-ca.crt',
  'kubectl -n jupyter get secret hub-authority -o jsonpath={.data.authorities} | sha256sum',
  "su - demo -c 'module load demo small demo/mine && command -v python jq tree'",
  `python3 -c "import json; print(sorted(json.load(open('/var/lib/cluster-os-environments/installed.json'))['images'].items()))"`,
  'cat /etc/rolling',
]

const lab = new ServicesLab()
const kept = mkdtempSync(join(tmpdir(), 'cluster-os-disaster-'))
let before: string[]
let firstSeen = ''
let lastJob = 0
let isRecovered = false

const facts = () => Promise.all(FACTS.map((script) => lab.node.read(script)))

/** Logs in, and gives the hub's record of when demo was first seen. */
async function firstSeenByHub(): Promise<string> {
  const browser = await openBrowser()
  try {
    const page = await logIn(browser, `https://${lab.node.ipv4}:30443`, 'demo', lab.password)
    assert.ok(await page.isVisible('#spawn_form'))
  } finally {
    await browser.close()
  }
  const query = `select created from users where name = 'demo'`
  const code = `import sqlite3; print(sqlite3.connect('/state/jupyterhub.sqlite').execute(\\"${query}\\").fetchone()[0])`
  return lab.node.read(`kubectl -n jupyter exec deployment/hub -- python -c "${code}"`)
}

test.before(() => lab.start())

test.after(async () => {
  // The new nodes have a folder of this machine, which is removed here.
  await (isRecovered ? destroyNodes(lab.cluster.started) : lab.cluster.started.remove())
  rmSync(kept, { recursive: true })
})

test('a cluster in use is backed up', async () => {
  await lab.operate(`env add small ${await lab.operator.write('dependencies: [jq]')}`)
  await lab.as('demo', "echo 'dependencies: [tree]' >mine.yml; cluster-os env add mine mine.yml")
  await lab.as('demo', FILES)
  await passwd(lab.node, 'demo', lab.password, 'chosen by demo')
  lab.password = 'chosen by demo'
  lastJob = Number(await lab.as('demo', 'sbatch --parsable --wait -J before --wrap hostname'))
  await deployHello(lab.node)
  firstSeen = await firstSeenByHub()
  await lab.fromOutside('deploy', join(ROOT, 'test/fixtures/bundles/rolling'), '-e', 'release=kept')
  await converge(lab.node)
  await addDisk(lab.nodes[1], 'usb', 2048)
  const recovery = join(kept, 'recovery.json')
  assert.match(
    await lab.fromOutside('backup', 'setup', USB_TARGET, '--out', recovery),
    /^backed up/m,
  )
  before = await facts()
  assert.ok(before.every(Boolean), before.join('\n'))
})

test('new machines get the same users, files, history, environments and objects', async () => {
  isRecovered = true
  await replaceMachines(lab, lab.nodes[1], kept)
  const moved = ['--target', 'node3:/mnt/shared/backup']
  await lab.fromOutside('backup', 'recover', join(kept, 'recovery.json'), ...moved)
  assert.deepEqual(await facts(), before)
  await untilThere(lab.node, ASK_HELLO)
  assert.equal(await firstSeenByHub(), firstSeen)
  const job = await lab.as('demo', 'sbatch --parsable --wait --wrap hostname')
  assert.ok(Number(job) > lastJob)
  await untilThere(lab.node, `sacct -Xnj ${job} | grep -q COMPLETED`)
})

test('the restored cluster passes its self-test, and is backed up again', async () => {
  await lab.node.read('cluster-os selftest --wait >&2')
  assert.match(await lab.fromOutside('backup', 'now'), /^backed up/)
})

test('maintenance moves the pods off a node', async () => {
  assert.ok((await podNodes(lab.node, 'app=hello')).includes('node2'))
  await lab.fromOutside('maintenance', 'node2')
  assert.ok(!(await podNodes(lab.node, 'app=hello')).includes('node2'))
  await lab.fromOutside('maintenance', 'node2', '--end')
  await untilThere(lab.node, "kubectl describe node node2 | grep -q '^Taints: *<none>'")
})

hubFaultTests(test.campaign, lab)

test.run()
