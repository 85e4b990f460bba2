// Goal: no machine is special. Method: a cluster with all services is switched off on three
// evenings, and starts each morning with another machine missing. Five machines have one evening,
// and new LAN addresses in the morning.
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { eveningAndMorning } from './acceptance/mornings.ts'
import { destroyNodes, type TestNode } from './nodes.ts'

const test = labSuite('lab/mornings', { campaign: true, timeoutMs: 1_700_000 })

/** As a DHCP server that has forgotten its leases. */
async function changeAddresses({ cluster, nodes }: ServicesLab): Promise<void> {
  const { name } = cluster.started.lab
  for (const { container, ipv4 } of nodes) {
    const address = ipv4.replace(/\d+$/, (last) => String(Number(last) + 100))
    await $`docker network disconnect ${name} ${container}`
    await $`docker network connect --ip ${address} ${name} ${container}`
  }
}

test('three machines start on three mornings, with another one missing each time', async () => {
  const lab = new ServicesLab()
  await lab.start()
  const [one, two, three] = lab.nodes
  // The missing one went off last, in the middle, and first.
  await eveningAndMorning(lab, [two, three, one], one)
  await eveningAndMorning(lab, [one, two, three], two)
  await eveningAndMorning(lab, [three, one, two], three)
  await lab.cluster.started.remove()
})

test('five machines start with new addresses, and without the one that went off last', async () => {
  const lab = new ServicesLab(5)
  await lab.start()
  const order: readonly TestNode[] = lab.nodes.toReversed()
  await eveningAndMorning(lab, order, lab.node, () => changeAddresses(lab))
  await destroyNodes(lab.cluster.started)
})

test.run()
