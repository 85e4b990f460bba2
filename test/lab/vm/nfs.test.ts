// A cluster of one virtual machine, which is also the site's NFS server.
import assert from 'node:assert/strict'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { SERVICES_BASE } from '../../../lab/image.ts'
import { labSuite } from '../../harness.ts'
import { PHYSICS } from '../course/people.ts'
import { startNodes } from '../nodes.ts'
import { device, VM_LIMIT_MS } from './machine.ts'
import { Solo } from './solo.ts'
import { Workshop } from './workshop.ts'

const test = labSuite('lab/vm/nfs', { timeoutMs: VM_LIMIT_MS })

const CONFIG = `users:
  ada: {groups: [physics, physics-teachers]}
  lise: {groups: [physics]}
  olga: {}
roles:
  shared: {vars: {shared_nfs: 'localhost:/srv/site'}}
`

let shop: Workshop
let solo: Solo

const as = (user: string, script: string) => `runuser -l ${user} -c ${quoteWord(script)}`
const exportWith = (options: string) =>
  solo.read(`echo '/srv/site localhost(rw,no_subtree_check,${options})' >/etc/exports; exportfs -r`)

/** The image has only the client, and the machine reaches no archive. */
async function serverPackage(): Promise<Buffer> {
  const started = await startNodes(1, { base: SERVICES_BASE })
  try {
    const script =
      'cd /root; apt-get -qq update; apt-get -qq download nfs-kernel-server; base64 *.deb'
    return Buffer.from((await started.nodes[0]?.read(script)) ?? '', 'base64')
  } finally {
    await started.remove()
  }
}

test.before(async () => {
  shop = await Workshop.open('users')
  const server = await shop.volume('server', 'server', { 'server.deb': await serverPackage() })
  solo = await Solo.fromImage(shop, device.volume('server', server))
  await solo.read(`set -e; mount -r LABEL=server /mnt; dpkg --install /mnt/server.deb
    mkdir -p /srv/site; printf '[mountd]\\nmanage-gids=n\\n' >/etc/nfs.conf.d/site.conf
    systemctl restart nfs-server`)
})

test.after(() => shop.close())

test('on an export that squashes root, status names the folders that are missing', async () => {
  await exportWith('root_squash')
  await solo.until('cluster-os config show')
  await solo.operated('config', 'apply', shop.put('cluster.yml', CONFIG))
  await solo.until("cluster-os status | grep 'refuses to make the folders of physics'")
  assert.match(await solo.read('findmnt -no FSTYPE /shared'), /^nfs4$/)
})

test("with no_root_squash, homes and a course's folders appear and keep their rules", async () => {
  await exportWith('no_root_squash')
  await solo.until('test -d ~lise/physics-shared/handouts && cluster-os status | grep ^healthy')
  await solo.read(as('ada', `echo sheet >${PHYSICS}/handouts/1; echo key >${PHYSICS}/teachers/1`))
  const handIn = 'cp physics-shared/handouts/1 physics-shared/hand-in/lise/answer; pwd'
  assert.equal(await solo.read(as('lise', handIn)), '/shared/home/lise')
  assert.equal(await solo.read(as('ada', `cat ${PHYSICS}/hand-in/lise/answer`)), 'sheet')
  for (const [user, path] of [
    ['lise', `${PHYSICS}/teachers/1`],
    ['olga', `${PHYSICS}/handouts/1`],
    ['olga', '/shared/home/lise/.bashrc'],
  ] as const) {
    assert.match((await solo.sh(as(user, `cat ${path}`))).stderr, /Permission denied/)
  }
})

test.run()
