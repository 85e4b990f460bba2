// The rows of a user's own environment. They switch on users and homes, so they come last.
import type { Cluster } from '../../lab/cluster.ts'
import type { Environments } from '../../lab/environments.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { type Pair, type Row, timed } from '../ratios.ts'

const FILE = 'dependencies: [python=3.12, numpy, mpi4py, openmpi]'
const PREFIX = '/opt/cluster-os/envs/user.demo.mine/*'
const [LOCAL, IN_HOME] = ['/srv/own', '/shared/home/demo/mine']
const TIMES = 10

const asDemo = (script: string): string => `runuser -l demo -c "${script}"`

/** Seconds for one import, after one that warms the caches. */
async function mean(node: TestNode, prefix: string): Promise<number> {
  const user = 'setpriv --reuid demo --regid demo --clear-groups'
  const script = `${user} ${prefix}/bin/python -c 'import numpy, mpi4py'`
  await node.read(`cd /tmp; ${script}`)
  return (await timed(node, `for run in $(seq ${TIMES}); do ${script} || exit; done`)) / TIMES
}

export function ownRows(cluster: Cluster, node: TestNode, operatorOf: () => Environments): Row[] {
  async function prepare(): Promise<void> {
    if ((await node.sh(`test -e ${LOCAL}`)).exitCode === 0) return
    const operator = operatorOf()
    const config = 'roles: {users: {state: on}, shared: {state: on}}\nusers: {demo: {}}\n'
    await operator.operated(`config apply --force ${await operator.write(config)}`)
    await cluster.ready('shared')
    await node.read(asDemo(`echo '${FILE}' >mine.yml && cluster-os env add mine mine.yml`))
    await node.read(`cp -a ${PREFIX} ${LOCAL}`)
  }

  const imports = async (peer: string): Promise<Pair> => [
    await mean(node, PREFIX),
    await mean(node, peer),
  ]

  const title = "`import numpy, mpi4py` from a user's own, warm"
  return [
    {
      id: 'own',
      title,
      peer: 'the same as a local folder',
      unit: 's',
      target: 1.1,
      prepare,
      measure: () => imports(LOCAL),
    },
    {
      id: 'home',
      title,
      peer: 'the same in their home',
      unit: 's',
      target: 0.2,
      prepare: async () => {
        await prepare()
        await node.read(asDemo(`cp -r ${LOCAL} ${IN_HOME}`))
      },
      measure: () => imports(IN_HOME),
    },
  ]
}
