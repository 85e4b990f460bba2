// Clients that record what the cluster has acknowledged, and the check that it is still there.
import { createHash } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { TestNode } from '../nodes.ts'
import { asUser } from '../shared.ts'

export type Kind = 'file' | 'job' | 'cancellation' | 'hold' | 'object'

export interface Acknowledged {
  readonly kind: Kind
  readonly name: string
  readonly atMs: number
}

const FILE_BYTES = 20_000
const FOLDER = '/shared/home/demo'
const PAUSE_MS = 1200

const MAX_SERIAL = 99_999

const changeJob = (name: string, command: string): string =>
  asUser(
    'demo',
    `id=$(timeout 20 sbatch --parsable --begin now+1day -J ${name} --wrap true) && timeout 20 ${command} $id`,
  )

const sumOf = (name: string): string =>
  createHash('md5')
    .update(Buffer.alloc(FILE_BYTES, `${name}\n`))
    .digest('hex')

/** How each kind is written, a script that lists all with their content, and the line of one. */
const KINDS: Record<
  Kind,
  { write: (name: string) => string; list: string; line: (name: string) => string }
> = {
  file: {
    write: (name) =>
      asUser(
        'demo',
        `yes ${name} | head -c ${FILE_BYTES} | dd of=${FOLDER}/${name} bs=1M conv=fsync`,
      ),
    // A write that was not acknowledged may have left anything.
    list: `cd ${FOLDER} && { md5sum op-*; true; }`,
    line: (name) => `${sumOf(name)}  ${name}`,
  },
  job: {
    write: (name) => asUser('demo', `timeout 20 sbatch --hold --wrap ': ${name}'`),
    list: 'ids=$(squeue -ht PENDING -o %i) && for id in $ids; do scontrol write batch_script $id - || :; done',
    line: (name) => `: ${name}`,
  },
  // SLURM forgets a cancelled job after five minutes, so each that is not pending counts.
  cancellation: {
    write: (name) => changeJob(name, 'scancel'),
    list: `pending=$(squeue -ht PENDING -o %j) && seq -f op-%.0f ${MAX_SERIAL} | grep -vxF "$pending"`,
    line: (name) => name,
  },
  hold: {
    write: (name) => changeJob(name, 'scontrol hold'),
    list: "squeue -ht PENDING -o '%j %r'",
    line: (name) => `${name} JobHeldUser`,
  },
  object: {
    write: (name) =>
      `kubectl --request-timeout=10s create configmap ${name} --from-literal v=${name}`,
    list: 'kubectl get configmaps -o custom-columns=V:.data.v',
    line: (name) => name,
  },
}

let serial = 0

export class Clients {
  readonly acknowledged: Acknowledged[] = []
  readonly #loops: Promise<void>[]
  #isStopped = false

  /** One client of each kind on each node, so that both sides of a partition are tried. */
  constructor(nodes: readonly TestNode[]) {
    const kinds = Object.keys(KINDS) as Kind[]
    this.#loops = nodes.flatMap((node) => kinds.map((kind) => this.#run(node, kind, nodes.length)))
  }

  async #run(node: TestNode, kind: Kind, count: number): Promise<void> {
    while (!this.#isStopped) {
      const name = `op-${++serial}`
      // The nodes share this machine's clock, and Docker may report the end much later.
      const { stdout } = await node.sh(`${KINDS[kind].write(name)} && date +acknowledged=%s%3N`)
      const atMs = Number(/acknowledged=(\d+)/.exec(stdout)?.[1])
      if (atMs) this.acknowledged.push({ kind, name, atMs })
      await sleep(count * PAUSE_MS)
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#loops)
  }

  /** What is missing, or has other content, as seen from any of the nodes. */
  async losses(nodes: readonly TestNode[]): Promise<Acknowledged[]> {
    const lost = new Set<Acknowledged>()
    for (const [kind, { list, line }] of Object.entries(KINDS)) {
      // All nodes ask the same controller.
      for (const node of kind === 'file' || kind === 'object' ? nodes : nodes.slice(0, 1)) {
        const lines = new Set((await node.read(list)).split('\n'))
        for (const each of this.acknowledged) {
          if (each.kind === kind && !lines.has(line(each.name))) lost.add(each)
        }
      }
    }
    return [...lost]
  }
}
