// The README's commands give one virtual machine all default services without internet. Then its
// clock moves 13 months ahead, which a container's cannot.
import assert from 'node:assert/strict'
import { accelerator } from '../../../images/packer.ts'
import { labSuite } from '../../harness.ts'
import { packedFile } from '../environments.ts'
import { VM_LIMIT_MS } from './machine.ts'
import { Solo } from './solo.ts'
import { Workshop } from './workshop.ts'

const test = labSuite('lab/vm/year', { costSeconds: 0, timeoutMs: 4 * VM_LIMIT_MS })

/** The ports of Kubernetes' API and of the hub. */
const PORTS = '6445 30443'
const NOTICE = /the key of the operator \S+ expires on/

let shop: Workshop
let solo: Solo

async function selftest(): Promise<void> {
  await solo.untilReady()
  const shown = await solo.read('cluster-os selftest')
  console.log(shown)
  for (const row of ['MPI job', 'environments', 'pods', 'notebook in a pod', 'notebook in a job']) {
    assert.match(shown, new RegExp(`^ok +${row} `, 'm'))
  }
}

/** Waits until the certificates are good for five more months. */
async function advance(days: number): Promise<void> {
  await solo.read(`date -s '+${days} days'`)
  await solo.until(`for port in ${PORTS}; do
    timeout 60 openssl s_client -connect "$(hostname -I | cut -d ' ' -f 1):$port" </dev/null >/root/seen ||
      timeout 60 openssl s_client -connect 127.0.0.1:$port </dev/null >/root/seen
    openssl x509 -in /root/seen -noout -checkend ${150 * 86400} || exit
  done`)
  await solo.untilReady()
}

test.before(async () => {
  shop = await Workshop.open('all')
  solo = await Solo.install(shop, 'uefi', ['--env', await packedFile('demo')])
  // Emulated in real time, the idle services fill two cores, and every deadline in the guest passes.
  // So its clock counts instructions.
  await solo.boot(['-m', '8G'], accelerator() === 'tcg' ? ['-icount', 'shift=0'] : [])
})
test.after(() => shop.close())

test('without internet, every row of selftest passes, and the console names the hub', async () => {
  assert.equal(await solo.read('ip route show default | grep -v kube-route; :'), '')
  await solo.untilReady()
  await solo.read(`date -s @${Math.floor(Date.now() / 1000)}`)
  await solo.operated('user', 'add', 'demo')
  await solo.until('test -d /shared/home/demo')
  await selftest()
  await solo.machine.expect(/first node, waiting for others.*jupyterhub +1\/1 ready: https:/s)
})

test('13 months later: certificates have renewed, the operator was warned, and selftest passes', async () => {
  await advance(220)
  assert.doesNotMatch(await solo.read('cluster-os status'), NOTICE)
  await advance(120)
  assert.match(await solo.read('cluster-os status'), NOTICE)
  // The operator's machine has today's date.
  const password = ['--password-file', shop.at('operator/password')]
  await solo.operated('operator', 'renew', '--expires', '104w', ...password)
  await solo.until("cluster-os status >/root/status && ! grep 'key of the operator' /root/status")
  await advance(56)
  await selftest()
})

test.run()
