// The manual's table of the pool, from the roles' own variables and the hub's own placement.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../../lab/site.ts'
import { runLocal } from '../../engine/playbook/local.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/services/pool')

const read = (name: string): string => readFileSync(join(ROOT, name), 'utf8')
const ROLES = ['environments', 'jupyterhub', 'kubernetes', 'slurm']
const SHOWN = {
  kubernetes: `{'kubernetes': {'has_budget': true, 'left_out': kubernetes_left_out, ${['kept_cpus', 'reserved_cpus', 'jobs_mb', 'reserved_mb'].map((key) => `'${key}': kubernetes_settings.${key} | int`).join()}}}`,
  slurm:
    "{'jobs_mb': slurm_memory_mb | int, 'whole_mb': slurm_whole_mb | int, 'kept_cores': slurm_kept_cores | int}",
}

/** What the role's playbook makes of this hardware. */
async function shown(role: keyof typeof SHOWN, host: object, vars: object) {
  const files = {
    'vars.yml': read(`tasks/${role}/vars.yml`),
    'share.yml': read('tasks/lib/node-share.yml'),
    'meta/argument_specs.yml': read(`tasks/${role}/meta/argument_specs.yml`),
    'lib/meta/argument_specs.yml': read('tasks/lib/meta/argument_specs.yml'),
    'k3s/release.json': read('tasks/kubernetes/k3s/release.json'),
  }
  const probe = { stdout: ` ${JSON.stringify({ container: false, overlaps: false, ...host })}` }
  const given = { cluster_os_artifact_folder: '/', cluster_os_secrets: { join: '' } }
  const play = {
    hosts: 'all',
    gather_facts: false,
    vars: { cluster_os_roles: ROLES, [`${role}_probe`]: probe, ...given, ...vars },
    vars_files: ['share.yml', 'vars.yml'],
    tasks: [
      { role_settings: { role, others: ['lib'] } },
      { debug: { msg: `<{{ ${SHOWN[role]} | to_json | b64encode }}>` } },
    ],
  }
  const { stdout } = await runLocal({ files, plays: [play] })
  return JSON.parse(atob(/<([\w+/=]+)>/.exec(stdout)?.[1] ?? assert.fail(stdout)))
}

async function pcs(count: number, cores: number, mb: number, vars = {}, cpus = cores) {
  const host = { cpus, cores, memory_mb: mb, total_mb: mb }
  const pc = {
    ...host,
    ...(await shown('kubernetes', host, vars)),
    ...(await shown('slurm', host, vars)),
  }
  return Array.from({ length: count }, () => pc)
}

test("the manual's table is what the placement gives", async () => {
  const rooms = [
    await pcs(10, 4, 15_800),
    await pcs(10, 4, 15_800, { kubernetes_share: 25 }),
    await pcs(10, 2, 7800),
    [
      ...(await pcs(2, 8, 64_000, {}, 16)),
      ...(await pcs(4, 4, 15_800)),
      ...(await pcs(4, 2, 7800)),
    ],
  ]
  const input = JSON.stringify(rooms.map((each) => ({ pcs: each, servers: 5 })))
  const program = join(ROOT, 'tasks/jupyterhub/tests/room.py')
  const printed = execFileSync('python3', ['-B', program], { input, encoding: 'utf8' })
  const figures: number[][] = JSON.parse(printed)
  const rows = read('docs/operate/pool.md').matchAll(/^\| [^|]*PCs[^|]* \| ([\d |]+) \|$/gm)
  assert.deepEqual(
    figures,
    [...rows].map(([, cells = '']) => cells.split(' | ').map(Number)),
  )
  const [notebooks = 0, , idle = 0, beside = 0] = figures[0] ?? []
  assert.ok(notebooks >= 100 && idle === 35 && beside >= 28)
})

test('the share is fixed with kubernetes_share, with apps, and without the hub', async () => {
  const roles = [[...ROLES, 'apps'], ROLES.filter((each) => each !== 'jupyterhub')]
  for (const vars of [
    { kubernetes_share: 25 },
    ...roles.map((cluster_os_roles) => ({ cluster_os_roles })),
  ]) {
    const [{ kubernetes }] = await pcs(1, 8, 64_000, vars)
    assert.deepEqual(
      [kubernetes.reserved_cpus, kubernetes.reserved_mb, kubernetes.jobs_mb],
      [6, 48_000, 0],
    )
  }
})

test("kubelet of a live PC offers the pods' share of the memory that programs have", async () => {
  const host = { cpus: 4, cores: 4, memory_mb: 4535, total_mb: 7800 }
  const { kubernetes } = await shown('kubernetes', host, { kubernetes_share: 25 })
  assert.equal(host.total_mb - kubernetes.reserved_mb, 1792)
})

test.run()
