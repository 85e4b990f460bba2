// Goal: the image's playbook and first-boot units work. Method: the playbook provisions a lab node,
// which has no kernel of its own and no cloud-init. `make test-vm` boots the real image.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { playbookVariables } from '../../images/packer.ts'
import { ensurePackage, Operator, putSeed } from '../../lab/agents.ts'
import { SERVICE_PACKAGES, SERVICES_BASE } from '../../lab/image.ts'
import { ROOT } from '../../lab/site.ts'
import { labSuite } from '../harness.ts'
import { clusterOs } from './engine.ts'
import { LAB_LIMIT_MS, type Started, startNodes, type TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/image', { timeoutMs: LAB_LIMIT_MS })

const WIFI = '/etc/wpa_supplicant/cluster-os.conf'
const ISSUE = '/etc/issue.d/cluster-os.issue'
const KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5 operator'

let lab: Started
let node: TestNode

test.before(async () => {
  lab = await startNodes(1, { base: SERVICES_BASE })
  node = lab.nodes[0] as TestNode
})
test.after(() => lab.remove())

test('provisioning installs the package and the units, and starts no agent or service', async () => {
  const provisioning = { deb: await ensurePackage(), packages: SERVICE_PACKAGES, pins: '' }
  const { exitCode, stdout, stderr } = await clusterOs([
    'run',
    join(ROOT, 'images/provision.yml'),
    '-i',
    lab.lab.inventory,
    '--skip-tags',
    'vm',
    '-e',
    JSON.stringify(playbookVariables(provisioning, false)),
  ])
  assert.equal(exitCode, 0, stdout + stderr)
  const units = 'cluster-os cluster-os-first-boot cluster-os-console chrony slurmd'
  const states = await node.read(`echo $(systemctl is-enabled ${units})`)
  assert.equal(states, 'enabled enabled enabled disabled disabled')
  assert.equal(await node.read('find /etc/cluster-os /var/lib/cluster-os -type f 2>&-; :'), '')
  assert.match(await node.read(`cat ${WIFI}`), /ssid="TALKTALK665317"\n +psk="NXJP7U39"/)
})

test('without a seed the machine takes a name, and the console says what is missing', async () => {
  await node.read('echo localhost > /etc/hostname; systemctl daemon-reload')
  await node.read('systemctl start cluster-os-first-boot cluster-os-console')
  await untilThere(node, `test -s ${ISSUE}`)
  const shown = await node.read(`cat ${ISSUE}`)
  assert.match(shown, /^name +node-[0-9a-f]{6}\naddresses +172\.29\..*\ncluster +not joined\n/)
  assert.match(shown, /^problem .*there is no seed/m)
})

test('a seed that comes later is applied before the agent removes it', async () => {
  const name = await node.read('hostname')
  const seed = new Operator(lab.lab).seed('nodes', ['--no-wifi'])
  await node.read('systemctl start cluster-os.path')
  await putSeed(node.container, `${seed}ssh_keys: [${KEY}]\n`)
  await untilThere(node, '! test -e /etc/cluster-os/seed.yml')
  assert.doesNotMatch(await node.read(`cat ${WIFI}`), /network=/)
  assert.equal(await node.read('tail -n 1 /root/.ssh/authorized_keys'), KEY)
  await untilThere(node, `cluster-os members | grep -w ${name}`)
})

test.run()
