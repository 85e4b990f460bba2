// The README's commands give one virtual machine its services without internet. Then its clock
// moves 13 months ahead, which a container's cannot.
import assert from 'node:assert/strict'
import { accelerator } from '../../../images/packer.ts'
import { packedFile } from '../../../lab/packed.ts'
import { labSuite } from '../../harness.ts'
import { VM_LIMIT_MS } from './machine.ts'
import { Solo } from './solo.ts'
import { Workshop } from './workshop.ts'

const test = labSuite('lab/vm/year', { timeoutMs: 2 * VM_LIMIT_MS })

/** All services saturate two emulated cores, and the hub's proxy then misses its 10 s to start. */
const HAS_ALL = accelerator() === 'kvm'
/** The ports of Kubernetes' API and of the hub. */
const PORTS = HAS_ALL ? '6445 30443' : '6445'
const MORE_ROWS = ['MPI job', 'environments', 'notebook in a pod', 'notebook in a job']
const NOTICE = /the key of the operator \S+ expires on/

let shop: Workshop
let solo: Solo

async function selftest(): Promise<void> {
  await solo.untilReady()
  const shown = await solo.read('cluster-os selftest')
  console.log(shown)
  for (const row of ['pods', 'Kubernetes DNS', ...(HAS_ALL ? MORE_ROWS : [])]) {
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
  shop = await Workshop.open(HAS_ALL ? 'all' : 'users,environments,kubernetes')
  solo = await Solo.install(shop, 'uefi', HAS_ALL ? ['--env', await packedFile('demo')] : [])
  await solo.boot(['-m', '10G'])
})
test.after(() => shop.close())

test('without internet, every row of selftest passes, and the console shows the services', async () => {
  assert.equal(await solo.read('ip route show default | grep -v kube-route; :'), '')
  await solo.untilReady()
  await solo.operated('user', 'add', 'demo')
  await solo.until('test -d ~demo')
  await selftest()
  await solo.machine.expect(/first node, waiting for others.*kubernetes +1\/1 ready/s)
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
