// `copy` and `fetch` of a large file beside scp: whole processes in turns on one lab node, with
// equal checksums as the gate. A smaller file shows whether memory depends on the size.
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { ClusterError } from '../../agent/src/shared/errors.ts'
import { LargeFile } from '../../agent/src/shared/sys/large-files.ts'
import { $ } from '../../tooling/command.ts'
import { type Started, startNodes, type TestNode } from '../lab/nodes.ts'
import { measure } from './measure.ts'
import { ownCommand } from './peers.ts'
import { type Cost, machine, median, writeSection } from './report.ts'
import { nodeTargets, writeTargets } from './targets.ts'

const HEADING = '## Transfers beside scp'
const SIZES_MB = [20, 200] as const
/** Our time divided by that of scp is to be at most this, for the larger file. */
const GOAL = 2
const REMOTE = '/root/transfer'

async function measureSize(
  { lab }: Started,
  node: TestNode,
  sizeMb: number,
  rounds: number,
): Promise<string[]> {
  const [source, back] = [join(lab.folder, 'source'), join(lab.folder, 'back')]
  await $`head -c ${sizeMb * 1e6} /dev/urandom > ${source}`
  const { sha1 } = new LargeFile(source)
  const scp = ['scp', '-q', '-i', lab.privateKey, '-o', `UserKnownHostsFile=${lab.knownHosts}`]
  const there = `root@${node.ipv4}:${REMOTE}`
  const exec = (module: string, args: string) =>
    ownCommand('exec', 'all', '-i', lab.inventory, '-m', module, '-a', args)
  const jobs = {
    copy: [exec('copy', `src=${source} dest=${REMOTE}`), [...scp, source, there]],
    fetch: [exec('fetch', `src=${REMOTE} dest=${back} flat=yes`), [...scp, there, back]],
  }
  const rows: string[] = []
  for (const [name, contenders] of Object.entries(jobs)) {
    const costs: Cost[][] = contenders.map(() => [])
    for (let turn = 0; turn < rounds * contenders.length; turn += 1) {
      if (name === 'copy') await node.read(`rm -f ${REMOTE}`)
      rmSync(back, { force: true })
      const cost = await measure(contenders[turn % contenders.length] ?? [], {})
      if (cost.rc !== 0) throw new ClusterError('LAB', `${name} failed: ${cost.output}`)
      const arrived =
        name === 'copy' ? await node.read(`sha1sum < ${REMOTE}`) : new LargeFile(back).sha1
      if (!arrived.startsWith(sha1)) throw new ClusterError('LAB', `${name} gave another content`)
      costs[turn % contenders.length]?.push(cost)
    }
    rows.push(rowOf(name, sizeMb, costs))
  }
  return rows
}

const wall = (costs: readonly Cost[]): number => median(costs.map((cost) => cost.wall))

function rowOf(name: string, sizeMb: number, [ours = [], theirs = []]: readonly Cost[][]): string {
  const ratio = wall(ours) / wall(theirs)
  const goal = sizeMb === SIZES_MB[0] ? '' : `${GOAL}x: ${ratio <= GOAL ? 'met' : '**missed**'}`
  const peakMib = Math.round(median(ours.map((cost) => cost.peakMib)))
  const cells = [
    name,
    sizeMb,
    wall(ours).toFixed(2),
    wall(theirs).toFixed(2),
    `${ratio.toFixed(1)}x`,
  ]
  return `| ${[...cells, peakMib, goal].join(' | ')} |`
}

const [rounds = '5', ...flags] = process.argv.slice(2)
const started = await startNodes(1)
try {
  writeTargets(started, nodeTargets(started.nodes))
  const rows: string[] = []
  for (const sizeMb of SIZES_MB) {
    rows.push(...(await measureSize(started, started.nodes[0] as TestNode, sizeMb, Number(rounds))))
  }
  const [load] = readFileSync('/proc/loadavg', 'utf8').split(' ')
  const section = `${HEADING}

\`make bench SUITE=transfer\`: ${new Date().toISOString().slice(0, 10)}, ${machine()}, load average ${load}.
Random bytes to and from one container; whole processes in turns, runs of each: ${rounds} (median).

| module | MB | cluster-os s | scp s | ratio | our peak MiB | goal |
|---|---|---|---|---|---|---|
${rows.join('\n')}
`
  process.stdout.write(section)
  if (flags.includes('--write')) {
    writeSection(HEADING, section)
  }
} finally {
  await started.remove()
}
