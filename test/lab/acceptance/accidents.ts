// One user's accident stays with that user, as far as containers can show it. vm/limits.test.ts has
// what needs cgroup v2, and job-limits.test.ts what needs only SLURM.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { statusOn } from '../cluster.ts'
import { cellCommand, runCell } from '../kubernetes.ts'
import type { TestNode } from '../nodes.ts'
import type { ServicesLab } from './lab.ts'

const PID_1 = "open('/proc/1/stat').read().split()[21]"

/** A cell that takes 2 GiB in a pod of 1 GiB. Its server goes on. */
export async function assertCellRunsOutOfMemory(node: TestNode): Promise<void> {
  const before = await runCell(node, 'kubernetes', `print(${PID_1})`)
  const died = await node.sh(cellCommand('kubernetes', "data = b'x' * 2**31"))
  assert.match(died.stdout, /^The kernel was killed.* ran out of memory.* its 1 GiB/, died.stderr)
  assert.match(died.stderr, /the kernel has died/)
  assert.equal(await runCell(node, 'kubernetes', `print(${PID_1})`), before)
}

/** Connects to sshd, as a lab has no NFS server. */
const lowPorts = (address: string): string => `import socket
def reaches(port):
    with socket.socket() as client:
        client.bind(('', port))
        client.settimeout(20)
        return client.connect_ex(('${address}', 22)) == 0
print(reaches(700), reaches(7000))`

export function accidentTests(test: Suite, lab: ServicesLab): void {
  test('status -v shows the parts of each node that SLURM, kubelet and systemd enforce', async () => {
    const shown = await lab.node.read('cluster-os status -v')
    assert.match(shown, /^MiB FOR +SYSTEM +JOBS +PODS +LOGINS\nnode1( +\d+){4}$/m)
    for (const node of lab.nodes) {
      const parts = (await statusOn(node))?.memoryMb?.find((each) => each.node === node.name)
      const enforced = await node.read(`sinfo -h -p all -n ${node.name} -o %m
        kubectl get node ${node.name} -o jsonpath='{.status.allocatable.memory}'; echo
        systemctl show -P MemoryMax user.slice`)
      const [jobs, podsKib = 0, logins = 0] = enforced
        .split('\n')
        .map((e) => Number.parseInt(e, 10))
      // kubelet keeps 100 MiB free, and also admits what pods may borrow from jobs.
      const pods = Math.floor(podsKib / 1024) + 100 - (jobs ?? 0)
      const system = parts?.system ?? 0
      assert.deepEqual(parts, { node: node.name, system, jobs, pods, logins: logins / 2 ** 20 })
      assert.ok(system >= 896 + 768, shown)
    }
  })

  test("a notebook's pod has shared memory, threads and disk space that fit its size", async () => {
    const code = `import os, shutil
print(shutil.disk_usage('/dev/shm').total // 10**6, os.environ['OMP_NUM_THREADS'])
print(open('/proc/self/oom_score_adj').read(), open('/proc/1/oom_score_adj').read(), end='', sep='')`
    assert.equal(await runCell(lab.node, 'kubernetes', code), '512 1\n1000\n500')
    const limit = '{..containers[0].resources.limits.ephemeral-storage}'
    const pods = `kubectl -n jupyter get pods -l 'app!=hub' -o jsonpath='${limit}'`
    assert.equal(await lab.node.read(pods), '10Gi')
  })

  test('a cell that runs out of memory loses only its kernel, and says why', async () => {
    await assertCellRunsOutOfMemory(lab.node)
    await runCell(lab.node, 'kubernetes', 'pass', false)
  })

  test("a pod cannot reach the LAN from a port below 1024, which NFS takes for root's", async () => {
    const where = "kubectl -n jupyter get pods -l app=hub -o jsonpath='{..nodeName}'"
    const name = await lab.node.read(where)
    const node = lab.nodes.find((each) => each.name === name) ?? assert.fail(name)
    const inPod = 'nsenter --net --target $(pgrep -of /config/keeper[.]py) python3'
    const code = lowPorts(lab.othersOf(node)[0].ipv4)
    assert.equal(await node.read(`${inPod} <<'END'\n${code}\nEND`), 'False True')
  })
}
