// `make bench SUITE=shared`: small files in a home and in a data set. LAB=up uses the running lab
// of `make up`, and LAB=PATH another checkout's.
//
//   node test/bench/shared/bench.ts ROUNDS ROWS [--write]
import { ServicesLab } from '../../lab/acceptance/lab.ts'
import { untilLeasing, untilSafe } from '../../lab/shared.ts'
import { runRows } from '../ratios.ts'
import { dataSetRows } from './data-sets.ts'
import { homeRows, withHomes } from './homes.ts'

const lab = new ServicesLab()
try {
  await lab.start('users,shared,environments,tools')
  await untilSafe(lab.cluster, ...lab.nodes)
  await untilLeasing(lab.nodes)
  const rows = [...homeRows(lab.node, lab.nodes[1]), ...dataSetRows(lab.cluster)]
  await withHomes(lab.node, () => runRows('## Small files', rows))
} finally {
  await lab.cluster.started.remove()
}
