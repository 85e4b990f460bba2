// A round starts a playbook on many nodes at once. On machines of their own that is harmless; a
// hundred on two cores make agents miss their leases, and each failover adds more work.
import { put } from '../../lab/agents.ts'
import type { TestNode } from '../../lab/nodes.ts'

const COMMAND = '/usr/bin/cluster-os'
const QUEUES = 5

/** Before the package is installed. The mesh has its own queues, as the other roles need it. */
export async function takeTurns(node: TestNode, index: number): Promise<void> {
  const script = `#!/bin/sh
if test "$1" = act; then
  case $2 in mesh) queue=mesh${index % 2} ;; *) queue=roles${index % QUEUES} ;; esac
  exec 8>/mnt/shared/$queue && flock 8
fi
exec ${COMMAND}.packaged "$@"
`
  await node.read(`dpkg-divert --quiet --no-rename --divert ${COMMAND}.packaged ${COMMAND}`)
  await put(node, Buffer.from(script), COMMAND)
  await node.read(`chmod 755 ${COMMAND}`)
}
