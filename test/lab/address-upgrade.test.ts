// A cluster of the last release, whose role apps holds lan_address, is upgraded.
import assert from 'node:assert/strict'
import { ensurePackage } from '../../lab/agents.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { spareAddress } from './address/sites.ts'
import { LAST_RELEASE, releasedCheckout } from './released.ts'
import { until } from './wait.ts'

const test = labSuite('lab/address-upgrade', { timeoutMs: 1_700_000, campaign: true })
const lab = new ServicesLab(2)

test.before(async () => {
  const services = 'users,shared,environments,kubernetes,jupyterhub,apps'
  await lab.create(services, undefined, await releasedCheckout(LAST_RELEASE))
})
test.after(() => lab.cluster.started.remove())

test('it keeps its address, and the login page retires the old authority', async () => {
  const address = spareAddress(lab)
  const page = async (port: number): Promise<string> =>
    (await $({ nothrow: true })`curl -fskm 5 --noproxy '*' https://${address}:${port}/hub/login`)
      .stdout
  const untilServed = async (): Promise<void> => {
    for (const port of [443, 30_443])
      await until(`port ${port}`, async () => (await page(port)) !== '')
  }
  await lab.operate(`config set vars.lan_address ${address}`)
  await untilServed()
  await lab.fromOutside('upgrade', await ensurePackage(), '--timeout', '20m')
  await untilServed()
  assert.match(await page(443), /id="retired"/)
  assert.ok((await lab.node.read('cluster-os status')).includes(` https://${address}\n`))
  const holder = await lab.cluster.leaderOf('address')
  for (const node of lab.nodes) {
    const route = await node.read(`ip route show table local ${address}`)
    assert.equal(route !== '', node === holder)
    assert.doesNotMatch(await node.read('nft list tables; systemctl --failed'), /_apps|-address/)
  }
})

test("a revocation replaces the name's host key, and not the nodes'", async () => {
  const keyAt = (host: string) => lab.node.read(`ssh-keyscan -qt ed25519 ${host} || :`)
  const [shared, own] = [await keyAt(spareAddress(lab)), await keyAt(lab.node.ipv4)]
  assert.match(shared, /ssh-ed25519/)
  // Two nodes have no majority without one of them. A seed with its nodes counts as a node.
  await lab.operate('seed create lost -o /root/lost.yml')
  await lab.operate('seed revoke lost --take-admitted')
  await until('a new key', async () => ![shared, ''].includes(await keyAt(spareAddress(lab))))
  assert.equal(await keyAt(lab.node.ipv4), own)
})

test.run()
