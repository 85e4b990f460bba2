// `upgrade --system` on three nodes in use, with real packages from an archive that only
// node2 reaches. A container that reboots stops, so the test starts it again, as firmware would.
import assert from 'node:assert/strict'
import type { ServicesLab } from '../acceptance/lab.ts'
import { put } from '../agents.ts'
import { untilHealthy } from '../health.ts'
import { heldBy, release, submit, untilState } from '../jobs.ts'
import { asFirmware, publish, SERVE, VERSION } from '../sample-package.ts'
import { scenario } from '../scenario.ts'
import { untilThere } from '../wait.ts'

let lab: ServicesLab

/** Each acknowledged line is in /root/written, and each failure in /root/failed. */
const WRITER = `while sleep 0.3; do
  line=$(date +%s%N)
  echo $line | dd of=/shared/home/demo/$(hostname) oflag=append conv=notrunc,fsync status=none \\
    2>>/root/failed && echo $line >>/root/written
done`
const WRITER_UNIT = `[Unit]
After=cluster-os-shared.service glusterd.service cos0.service
[Service]
ExecStartPre=/bin/sh -c 'until test -d /shared/home/demo; do sleep 1; done'
ExecStart=/bin/sh /root/writer
TimeoutStartSec=0
[Install]
WantedBy=multi-user.target`

const onAll = (script: string): Promise<string[]> =>
  Promise.all(lab.nodes.map((node) => node.read(script)))

const test = scenario<ServicesLab>('system', async (given) => {
  lab = given
  await lab.operator.configure(['roles', 'system', 'state'], 'on')
  for (const node of lab.nodes) await publish(node, 1, 'true')
  await onAll(`dpkg -i /srv/archive/sample.deb; rm -f /etc/apt/sources.list.d/*
    echo 'deb [trusted=yes] http://127.0.0.1:8099/ ./' >/etc/apt/sources.list`)
})

test('apt installs nothing by itself, and chrony and systemd take the settings', async () => {
  assert.equal(await lab.node.read('systemctl is-enabled apt-daily-upgrade.timer; :'), 'masked')
  assert.equal(await lab.node.read('systemctl show -P RuntimeWatchdogUSec'), '2min')
  const logind = 'systemd-analyze cat-config systemd/logind.conf'
  assert.match(await lab.node.read(logind), /^HandleLidSwitch=ignore$/m)
  assert.match(await lab.node.read('chronyd -p'), /^allow 10\.\d+\.0\.0\/16$/m)
  await lab.node.read('systemd-analyze verify /etc/systemd/system/cluster-os-kernel-trial.*')
})

test('a file that is no bundle, and an archive that no node reaches, change nothing', async () => {
  assert.match((await lab.operator.operate('upgrade --system /etc/hosts')).stderr, /one tar/)
  const { exitCode, stdout } = await lab.operator.operate('upgrade --system')
  assert.equal(exitCode, 2, stdout)
  assert.match(stdout, /failed: no node reaches the archive/)
})

test('an update that waits for a job can be cancelled', async () => {
  await publish(lab.node, 2, 'true')
  const job = await submit(lab.node, heldBy('long'), '--nodelist node1')
  await untilState(lab.node, job, 'RUNNING')
  const asked = await lab.operator.operate('upgrade --system /root/updates.tar --timeout 1s')
  assert.equal(asked.exitCode, 4, asked.stdout + asked.stderr)
  await untilThere(lab.node, `cluster-os status | grep -q 'for the jobs ${job}'`)
  await lab.operate('upgrade --system --cancel')
  await untilThere(lab.node, '! cluster-os status | grep -q updating')
  const stateAfter = (step: string) =>
    lab.node.read(`cluster-os hook maintenance ${step} node >&2; sinfo -h -n node1 -o %T`)
  assert.match(await stateAfter('check'), /^mixed/)
  // SLURM still shows the reason of the first hold.
  assert.match(await stateAfter('hold'), /^draining/)
  assert.match(await stateAfter('release'), /^mixed/)
  assert.match(await lab.operate('upgrade --system --check'), /^node1: updates waiting: 1,/m)
  await release(lab.nodes, 'long')
  assert.deepEqual(await onAll(VERSION), ['1 installed', '1 installed', '1 installed'])
})

test('a package that fails stops the update at the first node, which stays out of service', async () => {
  await publish(lab.node, 3, 'exit 1')
  const { exitCode, stdout } = await lab.operator.operate('upgrade --system /root/updates.tar')
  assert.equal(exitCode, 2, stdout)
  assert.match(stdout, /^node1: failed: .*sample.*post-?inst/m)
  assert.deepEqual(await onAll(VERSION), ['3 half-configured', '1 installed', '1 installed'])
  const status = await lab.node.read('cluster-os status')
  assert.match(status, /system update of node1 has failed/)
  assert.match(status, /node1: in maintenance/)
})

test('run again, it reboots all nodes in turn, and no write and no job fails', async () => {
  await publish(lab.nodes[1], 4, 'touch /run/reboot-required')
  await lab.nodes[1].read(SERVE)
  for (const node of lab.nodes) {
    await put(node, Buffer.from(WRITER), '/root/writer')
    await put(node, Buffer.from(WRITER_UNIT), '/etc/systemd/system/writer.service')
  }
  await onAll('systemctl enable --now writer')
  const task =
    'until test -e ~/end; do sleep 1; test $((n += 1)) -lt 15 || break; done; echo $SLURM_ARRAY_TASK_ID >>~/jobs-$SLURM_ARRAY_TASK_ID'
  await submit(lab.node, task, '--array 1-100%2 --no-requeue')
  const updating = lab.fromOutside('upgrade', '--system')
  assert.deepEqual(await asFirmware(lab.nodes, updating), ['node1', 'node2', 'node3'])
  assert.match(await updating, /every node is up to date/)
  assert.deepEqual(await onAll(VERSION), ['4 installed', '4 installed', '4 installed'])
  await onAll('systemctl stop writer')
  const lost = 'cat /root/failed; grep -vxFf /shared/home/demo/$(hostname) /root/written; :'
  assert.deepEqual(await onAll(lost), ['', '', ''])
  for (const count of await onAll('wc -l </root/written')) assert.ok(Number(count) > 20)
  assert.ok(Number(await lab.as('demo', 'ls jobs-* | wc -l; touch end')) > 5)
  await untilThere(lab.node, 'test -z "$(squeue -h || echo unknown)"')
  assert.equal(await lab.as('demo', 'cat jobs-* | sort -u | wc -l; cat jobs-* | wc -l'), '100\n100')
  await untilHealthy(lab.node)
})

export { test as system }
