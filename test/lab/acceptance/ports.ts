// A machine on the LAN that is no member reaches only the ports of the manual's table.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../../lab/site.ts'
import type { Suite } from '../../harness.ts'
import { statusOn } from '../cluster.ts'
import type { TestNode } from '../nodes.ts'
import { listeners, reachable, type Target } from '../outsider.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

const USERS_PORT = 18_786
const FIRST_EPHEMERAL = 32_768

/** The rows of the table for the roles that are on, as `doctor` writes them. */
export async function documented(node: TestNode): Promise<string[]> {
  const roles = (await statusOn(node))?.services?.map(({ role }) => role) ?? []
  const page = readFileSync(join(ROOT, 'docs/operate/networking.md'), 'utf8')
  return [...page.matchAll(/^\| (\d.*?) \| (.*?) \|/gm)].flatMap(([, ports = '', owners = '']) =>
    (owners.match(/\w+/g) ?? [])
      .filter((owner) => ['SSH', 'agent', ...roles].includes(owner))
      .flatMap((owner) => ports.split(', ').map((port) => `${port} (${owner})`)),
  )
}

interface Service {
  spec: { clusterIP: string; ports: { protocol: string; port: number; nodePort?: number }[] }
}

/** These have no socket: the kernel forwards them. */
async function services(node: TestNode, api: TestNode): Promise<Target[]> {
  const { items } = JSON.parse(await api.read('kubectl get services -A -o json')) as {
    items: Service[]
  }
  return items.flatMap(({ spec }) =>
    spec.ports.flatMap(({ protocol, port, nodePort }): Target[] => [
      [protocol.toLowerCase(), spec.clusterIP, port],
      ...(nodePort ? [[protocol.toLowerCase(), node.ipv4, nodePort] as const] : []),
    ]),
  )
}

/** `api`: a node that has kubectl. */
export async function assertClosed(
  node: TestNode,
  table: readonly string[],
  api = node,
): Promise<Target[]> {
  const isInTable = ([protocol, , port]: Target): boolean =>
    table.some((row) => {
      const [, first, last = first, name] = /^(\d+)(?:-(\d+))?\/(\w+)/.exec(row) ?? []
      return name === protocol && port >= Number(first) && port <= Number(last)
    })
  const isClient = (each: Target) =>
    each[0] === 'udp' && each[2] >= FIRST_EPHEMERAL && !isInTable(each)
  const tried = [...(await listeners(node)), ...(await services(node, api))].filter(
    (e) => !isClient(e),
  )
  const open = await reachable(node, tried)
  const lan = (await node.read(`ip -brief address | grep -F ' ${node.ipv4}/'`)).split(/[ /]/)
  const wrong = open.filter((each) => !lan.includes(each[1]) || !isInTable(each))
  assert.deepEqual(wrong, [], `${wrong.join(' ')}\n${await node.read('ss -tulnpe')}`)
  const { ipv4, ipv6 } = node
  for (const expected of [`${ipv4},22`, `${ipv6},22`, `${ipv4},4665`, `${ipv4},30443`])
    assert.ok(
      open.some((each) => each.join().endsWith(expected)),
      `${expected} is closed`,
    )
  return tried
}

export function portTests(test: Suite, lab: ServicesLab): void {
  test('ports: a machine that is no member reaches only the documented ones', async () => {
    const table = await documented(lab.node)
    const server = `/usr/bin/python3 -m http.server --directory /nonexistent --bind :: ${USERS_PORT}`
    const job = await lab.as('demo', `sbatch --parsable -o /dev/null -N3 --wrap 'srun ${server}'`)
    try {
      for (const node of lab.nodes) {
        for (const host of [node.name, node.ipv4]) {
          const connect = `timeout 5 bash -c '</dev/tcp/${host}/${USERS_PORT}'`
          await untilThere(lab.othersOf(node)[0], connect)
        }
      }
      const tried = await Promise.all(lab.nodes.map((node) => assertClosed(node, table)))
      // Prometheus, the hub's API in its pod, slurmd and the job were among them.
      for (const each of [/,647 /, /,10\.42\.[\d.]+,8081 /, /,6818 /, /,18786 /])
        assert.match(`${tried.flat().join(' ')} `, each)
    } finally {
      await lab.as('demo', `scancel ${job}`)
      await untilThere(lab.node, `test -z "$(squeue -h -j ${job})"`)
    }
  })

  test("ports: doctor lists those of the manual's table, and no others", async () => {
    const { stdout } = await lab.node.sh('cluster-os doctor')
    const listed = stdout.split('offers to the LAN:')[1]?.trim().split(/\n +/)
    assert.deepEqual(listed?.toSorted(), (await documented(lab.node)).toSorted())
  })
}
