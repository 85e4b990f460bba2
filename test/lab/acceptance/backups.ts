// Backups with the nodes' restic: to a disk on node2, and to real SFTP and S3 servers on node3.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { buildHere } from '../../../lab/packed.ts'
import { $ } from '../../../tooling/command.ts'
import type { Suite } from '../../harness.ts'
import { addDisk, fill } from '../disks.ts'
import type { Ran } from '../nodes.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

export const USB_TARGET = 'node2:/srv/usb/backup'
const RESTORE = 'cluster-os backup restore'

function assertFails({ exitCode, stderr }: Ran, cause: RegExp): void {
  assert.match(stderr, cause)
  assert.notEqual(exitCode, 0)
}

async function assertRestores(lab: ServicesLab): Promise<void> {
  const script = `rm thesis/one.tex; ${RESTORE} thesis/one.tex --at "$(date +%F)" >&2; cat thesis/one.tex`
  assert.equal(await lab.as('demo', script, lab.nodes[2]), 'chapter one')
}

export function restoreTests(test: Suite, lab: ServicesLab): void {
  test('backup: demo restores a deleted file on another node', async () => {
    await addDisk(lab.nodes[1], 'usb', 4000)
    await lab.as('demo', 'mkdir -p thesis; echo chapter one >thesis/one.tex')
    assert.match(await lab.operate(`backup setup ${USB_TARGET}`), /^backed up \d+ files/m)
    await assertRestores(lab)
  })
}

export function backupTests(test: Suite, lab: ServicesLab): void {
  test('backup: demo restores a deleted file, and a folder without overwriting', async () => {
    await addDisk(lab.nodes[1], 'usb', 4000)
    await lab.as(
      'demo',
      `rm -rf thesis old; mkdir -p thesis/'a [b]*'; cd thesis
      echo chapter one >one.tex; echo data >'a [b]*/ü $x'; chmod 750 one.tex; ln -s ../../other link
      touch -d 2026-01-02 one.tex a*/* empty`,
    )
    await lab.as('other', 'echo private >secret')
    assert.match(await lab.operate(`backup setup ${USB_TARGET}`), /^backed up \d+ files/m)
    await assertRestores(lab)
    const about = "find . -type f -printf '%p %m %u %Ts\\n' -o -printf '%p %l\\n' | sort"
    const before = await lab.as('demo', `cd thesis; ${about}`)
    assert.equal(await lab.as('demo', `${RESTORE} thesis --to old >&2; cd old; ${about}`), before)
    await lab.as('demo', "echo newer >thesis/one.tex; rm -r 'thesis/a [b]*'")
    assertFails(await lab.tryAs('demo', `${RESTORE} thesis/one.tex`), /exists.*--overwrite/)
    const merged = await lab.as('demo', `${RESTORE} thesis; cat thesis/one.tex thesis/a*/*`)
    assert.match(merged, /^restored 1 file .*\nleft 3 files .*\nnewer\ndata$/)
    assert.match(
      await lab.as('demo', `${RESTORE} thesis --overwrite; cat thesis/o*`),
      /chapter one$/,
    )
    assert.match(await lab.node.read('cluster-os status'), /^copies +\d+ min old: .*backup/m)
  })

  test("backup: the check restores a sample, and loads the databases' dumps", async () => {
    const output = await lab.node.read('cluster-os backup check 2>&1')
    assert.match(output, /^verifying accounting$.*^restored [1-9]\d* files/ms)
    await untilThere(lab.node, "cluster-os status | grep '^copies.*restore-test'")
  })

  test("backup: demo neither sees nor writes another's files", async () => {
    const refused = {
      'list /shared/home': /not in your home/,
      'restore ../other/secret --to mine': /not in your home/,
      'restore thesis/link/secret --to mine': /not in the backup/,
      'restore thesis/one.tex --to ../other/planted': /Permission denied/,
      now: /only the operator/,
    }
    for (const [words, cause] of Object.entries(refused)) {
      assertFails(await lab.tryAs('demo', `cluster-os backup ${words}`), cause)
    }
    assert.match(await lab.as('demo', 'cluster-os backup list thesis'), / 12 +one\.tex$/m)
    await lab.as('demo', 'test ! -e .cache/cluster-os/node')
    await lab.node.read(
      `rm -r ~demo/thesis; ${RESTORE} ~demo/thesis/empty && ${RESTORE} ~demo/thesis`,
    )
    assert.equal(await lab.as('demo', 'find thesis -printf "%u\\n" | uniq'), 'demo')
    const byRoot = `${RESTORE} ~demo/thesis/one.tex --to ~demo/thesis/link/planted`
    assertFails(await lab.node.sh(byRoot), /symbolic links/)
  })
}

const object = (kind: string, spec: object): string =>
  quoteWord(JSON.stringify({ apiVersion: 'v1', kind, metadata: { name: 'notes' }, spec }))

/** Runs a script in a pod that has the claim `notes` as its folder, and gives its output. */
async function inVolume(lab: ServicesLab, script: string): Promise<string> {
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } }
  const container = {
    name: 'main',
    image: 'localhost/base:1',
    command: ['sh', '-ec', `cd /data; ${script}`],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  }
  const pod = {
    restartPolicy: 'Never',
    securityContext: { runAsUser: 5000, runAsGroup: 5000 },
    containers: [container],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'notes' } }],
  }
  return lab.node.read(`set -e
    echo ${object('PersistentVolumeClaim', claim)} ${object('Pod', pod)} | kubectl apply -f - >&2
    kubectl wait --timeout 5m --for jsonpath={.status.phase}=Succeeded pod/notes >&2
    kubectl logs notes; kubectl delete pod notes >&2`)
}

/** Needs a backup target, and the role apps. */
export function volumeBackupTests(test: Suite, lab: ServicesLab): void {
  test.campaign('backup: the volume of a deleted claim is restored into a new claim', async () => {
    const folder = async (): Promise<string> =>
      `/shared/kubernetes/volumes/${await lab.node.read('kubectl get pvc notes -o jsonpath={.spec.volumeName}')}`
    await inVolume(lab, 'umask 077; mkdir db; echo saved >db/rows')
    const old = await folder()
    await lab.node.read('cluster-os backup now && kubectl delete pvc notes')
    assert.equal(await inVolume(lab, 'ls'), '')
    await lab.node.read(`${RESTORE} ${old} --to ${await folder()}`)
    assert.equal(await inVolume(lab, 'echo added >>db/rows; cat db/rows'), 'saved\nadded')
    await lab.node.read('kubectl delete pvc notes')
  })
}

/** After `backupTests`. */
export function backupFaultTests(test: Suite, lab: ServicesLab): void {
  const now = () => lab.node.sh('cluster-os backup now')

  test('backup: a disk that is unplugged or full is named, and harms no earlier backup', async () => {
    const holder = lab.nodes[1]
    await untilThere(holder, 'umount /srv/usb')
    assertFails(await now(), /not mounted/)
    assertFails(await lab.operator.operate(`backup setup ${USB_TARGET}`), /not mounted/)
    await lab.untilRisk(/not mounted/)
    assert.equal(await holder.read('ls -A /srv/usb; sh /srv/usb.sh'), '')
    await fill(holder, '/srv/usb')
    await holder.read('truncate -s -10M /srv/usb/filler')
    await lab.as('demo', 'head -c 30M /dev/urandom >large')
    assertFails(await now(), /the target is full/)
    await lab.untilRisk(/the target is full/)
    await fill(holder, '/srv/usb')
    await assertRestores(lab)
    await holder.read('rm /srv/usb/filler ~demo/large; cluster-os backup now')
    assert.equal(await lab.node.read('cluster-os backup check'), 'the backups are intact')
    await lab.untilRisk()
  })

  test('backup: a wrong password is named, and changes nothing', async () => {
    await lab.node.read(`sed 's/"password": "/&x/' ~/.cluster-os/lab/recovery.json >/root/wrong`)
    for (const words of [`setup ${USB_TARGET} --out /root/wrong`, 'recover /root/wrong --force']) {
      assertFails(await lab.operator.operate(`backup ${words}`), /wrong password/)
    }
    assertFails(await lab.operator.operate('backup recover /root/wrong'), /has users/)
    await assertRestores(lab)
  })
}

/** After `backupTests`. */
export function backupServerTests(test: Suite, lab: ServicesLab): void {
  test('backup: SFTP works, an unreachable server is named, and it is tried again', async () => {
    const server = lab.nodes[2]
    const sshd =
      'systemd-run -qG -u sftp /usr/sbin/sshd -D -p 2222 -o PidFile=none -o AuthorizedKeysFile=/keys'
    const key = await lab.node.read("rm -f /key; ssh-keygen -qN '' -f /key; cat /key.pub")
    await server.sh(`echo '${key}' >/keys; ${sshd}`)
    await untilThere(lab.node, `ssh-keyscan -p 2222 ${server.ipv4} >/hosts`)
    const target = `sftp://ops@${server.ipv4}:2222/home/ops/backup`
    await lab.operate(`backup setup ${target} --ssh-key /key --known-hosts /hosts`)
    await server.read('systemctl stop sftp')
    assertFails(
      await lab.node.sh('cluster-os backup now'),
      /the target is unreachable: .*Connection refused/,
    )
    await lab.untilRisk(/unreachable/)
    await server.read(sshd)
    await assertRestores(lab)
    await lab.untilRisk()
  })

  test('backup: S3 works, and a wrong key is named', async () => {
    const server = lab.nodes[2]
    const { folder } = lab.cluster.started.lab
    const packed = await buildHere(folder, 'minio', 'dependencies: [minio-server]\n', '0123456789')
    await $`unsquashfs -f -d ${join(folder, 'minio')} ${packed} bin/minio`
    await $`docker cp ${join(folder, 'minio/bin/minio')} ${server.container}:/root/minio`
    const settings = 'MINIO_UPDATE=off MINIO_BROWSER=off MINIO_CI_CD=1 HOME=/root'
    await server.sh(`systemd-run -qG -u s3 env ${settings} /root/minio server /root/s3`)
    await untilThere(server, 'curl -sf http://127.0.0.1:9000/minio/health/cluster')
    const setup = async (secret: string): Promise<Ran> => {
      await lab.node.read(
        `printf 'AWS_ACCESS_KEY_ID=minioadmin\nAWS_SECRET_ACCESS_KEY=${secret}\n' >/s3`,
      )
      return lab.operator.operate(
        `backup setup s3:http://${server.ipv4}:9000/room --credentials /s3`,
      )
    }
    assertFails(await setup('wrong'), /refuses the key/)
    const { exitCode, stderr } = await setup('minioadmin')
    assert.equal(exitCode, 0, stderr)
    await assertRestores(lab)
    await lab.operate(`backup setup ${USB_TARGET}`)
    // Else it starts by itself, during another scenario's faults.
    await lab.node.read('cluster-os backup check')
    await server.read('systemctl stop s3')
  })
}
