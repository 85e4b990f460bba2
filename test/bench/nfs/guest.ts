// User-mode Linux on a lab node, for a kernel that has NFS. It has the node's files as its root,
// and reaches the mesh through the node's address.
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { put } from '../../lab/agents.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { untilThere } from '../../lab/wait.ts'

const FOLDER = '/var/tmp/guest'
const [NODE, GUEST] = ['192.168.77.1', '192.168.77.2']
/** The firewall lets virtual machines of the node reach the mesh by this name. */
const TAP = 'virbr0'
const SSH = `ssh -qi ${FOLDER}/key -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null ${GUEST}`

const initOf = (mtu: string): string => `#!/bin/sh
export PATH=/usr/sbin:/usr/bin
mount -t proc proc /proc; mount -t sysfs sys /sys
for each in /run /tmp /mnt /dev/shm; do mkdir -p $each; mount -t tmpfs tmpfs $each; done
mkdir /run/lib /run/sshd; ln -s /usr/lib/uml/modules /run/lib; modprobe -d /run -a fuse nfsv4 nfsd
ln -s /proc/self/fd /dev/fd
ip link set lo up; ip link set vec0 mtu ${mtu} up; ip addr add ${GUEST}/24 dev vec0
ip route add default via ${NODE}
exec /usr/sbin/sshd -D -f /dev/null -o AuthorizedKeysFile=${FOLDER}/key.pub -o StrictModes=no
`
/** The last segment of each request has the flag PSH. */
const RULES = `table ip guest {
  set requests { type ipv4_addr; flags dynamic; counter; }
  chain count {
    type filter hook prerouting priority 0
    iifname ${TAP} ip daddr != ${NODE} tcp flags psh add @requests { ip daddr }
  }
  chain in { type nat hook prerouting priority -100; iifname cos0 tcp dport 2049 dnat to ${GUEST}; }
  chain out { type nat hook postrouting priority 100; ip saddr ${GUEST} masquerade; }
}`

export class Guest {
  readonly #node: TestNode

  private constructor(node: TestNode) {
    this.#node = node
  }

  /** It has an empty disk, /dev/ubda, whose flushes reach the node's. */
  static async on(node: TestNode): Promise<Guest> {
    const guest = new Guest(node)
    await node.read(`set -e; systemctl stop guest || true; systemctl reset-failed; rm -rf ${FOLDER}
      mkdir -p ${FOLDER}/memory; cd ${FOLDER}; apt-get -qq update
      apt-get -qqy install --no-install-recommends user-mode-linux nfs-kernel-server kmod
      ssh-keygen -qt ed25519 -N '' -f key; truncate --size 8G disk
      ip link show ${TAP} || { ip tuntap add ${TAP} mode tap; ip addr add ${NODE}/24 dev ${TAP}; }
      ip link set ${TAP} up; nft destroy table ip guest; nft ${quoteWord(RULES)}`)
    const init = initOf(await node.read('cat /sys/class/net/cos0/mtu'))
    await put(node, Buffer.from(init), `${FOLDER}/init`)
    await node.read(`chmod +x ${FOLDER}/init; systemd-run --unit guest -p KillSignal=KILL \
      -E HOME=${FOLDER} -E TMPDIR=${FOLDER}/memory \
      -p TemporaryFileSystem=${FOLDER}/memory linux.uml mem=1500M rootfstype=hostfs rw quiet \
      init=${FOLDER}/init ubd0=${FOLDER}/disk vec0:transport=tap,ifname=${TAP} con=null con0=null,fd:1`)
    await untilThere(node, `${SSH} true`)
    return guest
  }

  read(script: string): Promise<string> {
    return this.#node.read(`${SSH} ${quoteWord(script)}`)
  }

  /** Since the last call, to the server that got most. A request to several at once counts once. */
  async roundTrips(): Promise<number> {
    const listed = await this.#node.read(
      'nft list set ip guest requests; nft flush set ip guest requests',
    )
    return Math.max(...Array.from(listed.matchAll(/packets (\d+)/g), ([, count]) => Number(count)))
  }
}
