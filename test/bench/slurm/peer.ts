// The benchmark's peer: a second SLURM on the same nodes and the same mesh, configured statically,
// with the default scheduler settings, and with SLURM's own backup controller on a shared state
// folder.
import { overlayOf, put } from '../../lab/agents.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { untilThere } from '../../lab/wait.ts'

/** Before a command, so that it goes to the peer. */
export const PEER = 'SLURM_CONF=/etc/slurm-peer/slurm.conf'

const FOLDER = '/etc/slurm-peer'

/**
 * Our prologs, epilog, private /tmp and accounting. The peer becomes a second cluster in our
 * database.
 */
export async function sameWork(node: TestNode): Promise<string[]> {
  const keys =
    'TaskProlog|Prolog|PrologFlags|JobContainerType|Epilog|AccountingStorage(Type|Host)|JobAcctGather(Type|Frequency)'
  const lines = await node.read(`cd /etc/slurm; grep -hE '^(${keys})=' slurm.conf accounting.conf`)
  // The scripts name their files by the job's id.
  return [...lines.split('\n'), 'FirstJobId=50000000']
}

async function settingsOf(nodes: readonly TestNode[], more: readonly string[]): Promise<string> {
  const addresses = await Promise.all(nodes.map(overlayOf))
  const hardware = await nodes[0]?.read("slurmd -C | head -n 1 | cut -d ' ' -f 2-")
  return [
    'ClusterName=peer',
    ...nodes.slice(0, 2).map(({ name }, at) => `SlurmctldHost=${name}(${addresses[at]})`),
    'SlurmctldTimeout=10',
    'SlurmUser=slurm',
    'SlurmctldPort=7817',
    'SlurmdPort=7818',
    'StateSaveLocation=/mnt/shared/state',
    'SlurmdSpoolDir=/var/lib/slurm/peer',
    'SlurmctldPidFile=/var/lib/slurm/peer-ctld.pid',
    'SlurmdPidFile=/run/peer-slurmd.pid',
    'SelectType=select/cons_tres',
    'SelectTypeParameters=CR_Core_Memory',
    'DefMemPerCPU=512',
    'MpiDefault=pmix',
    'ProctrackType=proctrack/linuxproc',
    'TaskPlugin=task/affinity',
    'ReturnToService=2',
    ...more,
    ...nodes.map(({ name }, at) => `NodeName=${name} NodeAddr=${addresses[at]} ${hardware}`),
    'PartitionName=all Nodes=ALL Default=YES',
    '',
  ].join('\n')
}

/** Starts it afresh: the first node is its controller, the second the backup. */
export async function startPeer(
  nodes: readonly [TestNode, ...TestNode[]],
  more: readonly string[] = [],
): Promise<void> {
  const [first] = nodes
  const settings = Buffer.from(await settingsOf(nodes, more))
  const run = `systemd-run --quiet --collect --setenv=${PEER}`
  await Promise.all(nodes.map((node) => node.sh('systemctl stop peer-slurmd peer-slurmctld')))
  await first.read('rm -rf /mnt/shared/state && install -d -o slurm -g slurm /mnt/shared/state')
  for (const [at, node] of nodes.entries()) {
    await node.read(
      `rm -rf /var/lib/slurm/peer; mkdir -p ${FOLDER} /var/lib/slurm/peer; echo CgroupPlugin=disabled > ${FOLDER}/cgroup.conf`,
    )
    await put(node, settings, `${FOLDER}/slurm.conf`)
    await node.read(
      `sed 's|^BasePath=[^ ]*|BasePath=/var/lib/slurm/peer/private|' /etc/slurm/node-job_container.conf > ${FOLDER}/job_container.conf; mkdir /var/lib/slurm/peer/private`,
    )
    await node.read(`chmod 644 ${FOLDER}/*`)
    if (at < 2) await node.read(`${run} --unit=peer-slurmctld --uid=slurm slurmctld -D`)
    await node.read(`${run} --unit=peer-slurmd slurmd -D`)
  }
  await untilThere(first, `test "$(${PEER} sinfo -h -t idle -o %D)" = ${nodes.length}`)
  await untilThere(first, 'test -e /mnt/shared/state/heartbeat')
}
