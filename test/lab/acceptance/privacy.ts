// What a user builds is theirs until they share it, and their files in memory lock no operator out.
import assert from 'node:assert/strict'
import { $ } from '../../../tooling/command.ts'
import type { Suite } from '../../harness.ts'
import { cellCommand } from '../kubernetes.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

const DATA = '/opt/cluster-os/data/olive.survey/all'
const PROGRAM = '/opt/cluster-os/envs/user.olive.tools/*/bin/tree'
/** Prints a word for each of the two that can be read. */
const TRY = `cat ${DATA} 2>/dev/null; ${PROGRAM} --version 2>/dev/null | cut -c 1-4`
const LIST = 'cluster-os data list; cluster-os env list; module -t avail 2>&1'

/** What rita reads from a login on each node, from a job, and from a notebook's pod. */
async function assertReads(lab: ServicesLab, expected: string): Promise<void> {
  for (const node of lab.nodes) assert.equal(await lab.as('rita', `sh -c '${TRY}'`, node), expected)
  assert.equal(await lab.as('rita', `srun sh -c '${TRY}'`), expected)
  const cell = `import subprocess\nprint("read:", subprocess.getoutput("${TRY}"))`
  const inPod = await lab.node.read(
    cellCommand('kubernetes', cell, false).replace(' demo ', ' rita '),
  )
  assert.equal(inPod.trim(), `read: ${expected}`.trim())
}

export function privacyTests(test: Suite, lab: ServicesLab): void {
  test("privacy: a second user cannot read the first one's data set or environment", async () => {
    for (const name of ['olive', 'rita']) await lab.operate(`user add ${name} --groups survey`)
    for (const node of lab.nodes) await untilThere(node, 'ls -d ~olive/survey-* ~rita/survey-*')
    const added = await lab.as(
      'olive',
      `mkdir answers; echo yes >answers/all; echo 'dependencies: [tree]' >tools.yml
      cluster-os data add survey answers; cluster-os env add tools tools.yml`,
    )
    assert.match(added, /^olive\/survey is private; to share it: cluster-os data share/m)
    assert.equal(await lab.as('olive', `srun sh -c '${TRY}'`), 'yes\ntree')
    await assertReads(lab, '')
    assert.doesNotMatch(await lab.as('rita', LIST), /olive\/\w/)
    for (const words of ['env show olive/tools', 'data share olive/survey --public']) {
      assert.match((await lab.tryAs('rita', `cluster-os ${words}`)).stderr, /there is no|belongs/)
    }
  })

  test('privacy: after they are shared with their group, they can', async () => {
    await lab.as('olive', 'cluster-os data share survey survey; cluster-os env share tools survey')
    await assertReads(lab, 'yes\ntree')
    assert.match(
      await lab.as('rita', LIST),
      /^olive\/survey [^]*^olive\/tools [^]*^olive\/tools\//m,
    )
    assert.match(await lab.as('rita', 'module load olive/tools; tree --version'), /^tree/)
    assert.equal(await lab.node.read(`runuser -u nobody -- sh -c '${TRY}'`), '')
  })

  test('privacy: root shares one with everybody, and a later one of that name is private', async () => {
    await lab.as('olive', 'cluster-os env unshare tools')
    await lab.node.read('cluster-os data share olive/survey --public')
    assert.equal(await lab.nodes[2].read(`runuser -u nobody -- sh -c '${TRY}'`), 'yes')
    await lab.as('olive', 'cluster-os data remove survey; cluster-os data add survey answers')
    assert.equal(await lab.as('rita', `sh -c '${TRY}'`), '')
    await lab.as('olive', 'cluster-os data remove survey; cluster-os env remove tools')
    await lab.operate('user remove olive rita --force')
    await lab.node.read('rm -rf /shared/groups/survey /shared/home/{olive,rita}')
  })
}

export function fullMemoryTests(test: Suite, lab: ServicesLab): void {
  test('privacy: with /dev/shm and /tmp full, the operator logs in outside the limit of logins', async () => {
    const [node, { folder }] = [lab.nodes[2], lab.cluster.started.lab]
    const options = ['-i', `${folder}/id_ed25519`, `-oUserKnownHostsFile=${folder}/known_hosts`]
    const ssh = async (user: string, script: string): Promise<string> =>
      (await $`ssh ${options} ${user}@${node.ipv4} ${script}`).stdout
    const limit = await node.read('systemctl show -P MemoryMax user.slice')
    assert.match(await ssh('root', 'cat /proc/self/cgroup'), /user\.slice/)
    const size = await node.read('df -k --output=size /tmp | tail -1')
    try {
      // A container's limit is not enforced, so the test looks at where the login runs.
      await node.read(`systemctl set-property --runtime user.slice MemoryMax=100M
        mount -o remount,size=$(($(df -k --output=used /tmp | tail -1) + 20000))k /tmp`)
      // The files of a user without a process are deleted.
      const fill = 'cat /dev/zero >/dev/shm/full; cat /dev/zero >/tmp/full; exec sleep 999'
      await node.read(`systemd-run -qG -u filling --uid demo sh -c '${fill}'`)
      await untilThere(node, "pgrep -u demo -xf 'sleep 999'")
      for (const user of ['root', 'ops']) {
        const printed = await ssh(user, 'cat /proc/self/cgroup; sudo -i cat /proc/self/cgroup')
        assert.match(printed, /ssh\.service/)
        assert.doesNotMatch(printed, /user\.slice/)
      }
      assert.match(await ssh('root', 'cluster-os status || true'), /3 of 3 nodes up/)
      assert.match(await lab.as('demo', 'ssh node3 cat /proc/self/cgroup'), /user\.slice/)
      await ssh('ops', 'sudo rm /dev/shm/full /tmp/full')
    } finally {
      await node.sh('systemctl stop filling')
      await node.read(`rm -f /dev/shm/full /tmp/full; mount -o remount,size=${size.trim()}k /tmp
        systemctl set-property --runtime user.slice MemoryMax=${limit}`)
    }
    await untilThere(node, 'cluster-os status')
  })
}
