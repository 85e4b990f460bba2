// `status` is not healthy while a user would disagree, and nodes come back by themselves.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { inBrowser, logIn } from '../browser.ts'
import { untilHealthy, untilPrinted } from '../health.ts'
import { untilState } from '../jobs.ts'
import type { TestNode } from '../nodes.ts'
import { until } from '../wait.ts'
import type { ServicesLab } from './lab.ts'
import { sbatch } from './slurm.ts'

const drain = (node: TestNode, reason: string) =>
  node.read(`scontrol update NodeName=${node.name} State=DRAIN Reason='${reason}'`)
const resume = (node: TestNode) => node.read(`scontrol update NodeName=${node.name} State=RESUME`)
const reasonOf = (node: TestNode) => node.read(`sinfo -h -p all -n ${node.name} -o %E`)

/** A process as slurmd leaves it behind when it cannot end a job. */
const LEAVE_STEP = `cp /usr/bin/perl /root/slurmstepd
systemd-run -qG -u leftover /usr/bin/perl -e 'exec { "/root/slurmstepd" } "slurmstepd: [7.batch]", "-esleep"'`

function drainTests(test: Suite, lab: ServicesLab): void {
  test('health: a node that SLURM has drained returns, and what an operator took out stays', async () => {
    const [first, second, third] = lab.nodes
    await drain(second, 'a new fan')
    await first.read(`kubectl cordon ${second.name}`)
    await drain(third, 'Kill task failed')
    await untilPrinted(first, 'status', /^degraded: .*\n\nproblem .*node3: takes no jobs: Kill/s)
    await until('node3 is back', async () => (await reasonOf(third)) === 'none')
    const byHand = /node2: takes no jobs: taken out by hand: a new fan\W+(?:fix: )?scontrol update/
    for (const command of ['status', 'doctor', 'monitoring alerts']) {
      await untilPrinted(third, command, byHand)
      await untilPrinted(third, command, /node2: takes no pods: it is cordoned/)
    }
    await inBrowser(async (browser) => {
      const page = await logIn(browser, lab.hubUrl, 'demo', lab.password)
      await page.getByRole('link', { name: 'Cluster', exact: true }).click()
      await page.locator('#health', { hasText: /degraded.*node2: takes no jobs/s }).waitFor()
    })
    await first.read('cluster-os status --wait')
    assert.equal(await reasonOf(second), 'a new fan')
    await resume(second)
    await first.read(`kubectl uncordon ${second.name}`)
    await untilHealthy(first)
  })

  test.campaign("health: SLURM's own reason does not end an operator's drain", async () => {
    const [first, second] = lab.nodes
    await drain(second, 'a new fan')
    await untilPrinted(first, 'status', /a new fan/)
    await drain(second, 'Kill task failed')
    await until('the first reason', async () => (await reasonOf(second)) === 'a new fan')
    await resume(second)
    await untilHealthy(first)
  })

  test.campaign('health: a node returns only when the leftovers of its job are gone', async () => {
    const [first, second] = lab.nodes
    await second.read(LEAVE_STEP)
    await drain(second, 'Duplicate jobid')
    await untilPrinted(first, 'status', /process \d+ of the ended job 7 still runs/)
    assert.equal(await reasonOf(second), 'Duplicate jobid')
    await second.read('systemctl stop leftover; rm /root/slurmstepd')
    await untilHealthy(first)
    assert.equal(await reasonOf(second), 'none')
  })

  test.campaign(
    'health: a node with less memory than SLURM has noted registers again',
    async () => {
      const [first, , third] = lab.nodes
      const memory = () => third.read(`sinfo -h -p all -n ${third.name} -o %m`)
      const before = await memory()
      await drain(third, 'new memory')
      await untilPrinted(first, 'status', /new memory/)
      // As after a boot with less memory, before the playbook has run.
      await third.read(`systemctl stop slurmd; scontrol delete NodeName=${third.name}
      sed -i 's/=${before}/=999999/' /etc/slurm/node.env; systemctl start slurmd`)
      const isBack = async () => `${await memory()} ${await reasonOf(third)}`
      await until('registered', async () => (await isBack()) === `${before} new memory`, isBack)
      await resume(third)
      await untilHealthy(first)
    },
  )
}

export function healthTests(test: Suite, lab: ServicesLab): void {
  drainTests(test, lab)

  test.campaign('health: a node that SLURM has lost registers again', async () => {
    const [first, second] = lab.nodes
    await first.read(`scontrol delete NodeName=${second.name}`)
    await until('it is listed', async () => (await reasonOf(second)) === 'none')
    await untilHealthy(first)
  })

  test.campaign('health: a queue that cannot move is shown with its cause', async () => {
    await lab.node.read('scontrol update PartitionName=all State=DOWN')
    const id = await sbatch(lab, 'demo', 'true', '-o /dev/null')
    await untilPrinted(lab.node, 'status', /partition all is not up\s+scontrol update Partition/)
    await lab.node.read('scontrol update PartitionName=all State=UP')
    await untilState(lab.node, id, 'COMPLETED')
    await untilHealthy(lab.node)
  })

  test.campaign('health: a hub that does not answer is shown', async () => {
    const scale = 'kubectl -n jupyter scale deployment/hub --replicas'
    await lab.node.read(`${scale} 0`)
    for (const command of ['status', 'doctor', 'monitoring alerts'])
      await untilPrinted(lab.node, command, /jupyterhub: node\d.*: the hub does not answer; see/)
    await lab.node.read(`${scale} 1`)
    await untilHealthy(lab.node)
  })

  test.campaign('health: munge is started again however it ends', async () => {
    const [, second] = lab.nodes
    await second.read(`for _ in 1 2 3 4 5 6 7; do
      until systemctl -q is-active munge; do sleep 0.2; done; systemctl kill munge; sleep 0.5; done`)
    await untilHealthy(lab.node)
    assert.equal(await lab.as('demo', `srun -Q -w ${second.name} hostname`), second.name)
  })
}
