// (Campaign.) Each setting that passes free text to a service gets a wrong value while a job runs.
// The service goes on, `status` names the setting, and `config revert` clears the problem.
import assert from 'node:assert/strict'
import { withSetting } from '../../agent/src/cli/config/config-edit.ts'
import { copyPacked, packedFor } from '../../lab/packed.ts'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { sbatch, withVariables } from './acceptance/slurm.ts'
import { untilPrinted } from './health.ts'
import { untilState } from './jobs.ts'
import { converge } from './kubernetes.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/slips', { timeoutMs: 1_700_000, campaign: true })
const lab = new ServicesLab()

/** By role: the variables, and what `status` says. */
type Slips = Record<string, [object, RegExp]>

const PEM = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n'
const OIDC = { issuer: 'https://localhost/site', client_id: 'hub' }
const inSlurm = (slurm_settings: object, key: string): Slips['slurm'] => [
  { slurm_settings },
  new RegExp(`refuses slurm_settings.${key}:`),
]

/** The slips of a round are applied together. */
const ROUNDS: Slips[] = [
  {
    slurm: inSlurm({ MinJobAge: 200, MaxArraySise: 4000 }, 'MaxArraySise'),
    monitoring: [{ monitoring_webhook: 'http://[alerts.invalid/' }, /refuses monitoring_webhook/],
    system: [{ system_timezone: 'Europe/Berln' }, /system_timezone: /],
    jupyterhub: [{ jupyterhub_admins: ['ada/'] }, /cannot use jupyterhub_admins/],
  },
  {
    slurm: inSlurm({ MinJobAge: 200, Licenses: 'matlab:many' }, 'Licenses'),
    system: [{ system_authorities: PEM }, /refuses system_authorities/],
    jupyterhub: [{ jupyterhub_names: ['10.0.0.256'] }, /cannot use jupyterhub_names/],
    tools: [{ tools_extra_packages: ['gbd-typo'] }, /tools_extra_packages: /],
  },
  {
    slurm: inSlurm({ Prolog: '/usr/local/bin/prolgo' }, 'Prolog'),
    system: [{ system_dns_servers: ['10.0.0.256'] }, /system_dns_servers: /],
    shared: [{ shared_nfs: 'localhost:/srv/typo' }, /shared_nfs cannot be mounted/],
    jupyterhub: [{ jupyterhub_oidc: OIDC }, /jupyterhub_oidc needs/],
  },
  {
    slurm: [{ slurm_mpi_network: '192.168.1.0/42' }, /slurm_mpi_network cannot be/],
    system: [{ system_proxy: 'http://localhost:80800' }, /system_proxy: /],
  },
]
const FILES = `cat /etc/slurm/slurm.conf /etc/slurm/task-prolog /etc/cluster-os-monitoring/*.yml \
  /etc/localtime /etc/ssl/certs/ca-certificates.crt | sha256sum`
const STATUS = 'status -v'

let job = ''

test.before(async () => {
  await lab.start()
  job = await sbatch(lab, 'demo', 'sleep infinity', '-o /dev/null --no-requeue')
  await untilState(lab.node, job, 'RUNNING')
})
test.after(async () => {
  await lab.node.read(`scancel ${job}`)
  await lab.cluster.started.remove()
})

async function apply(slips: Slips): Promise<void> {
  let text = `${await lab.node.read('cluster-os config show')}\n`
  for (const [role, [vars]] of Object.entries(slips)) {
    text = withSetting(text, ['roles', role, 'vars'], JSON.stringify(vars))
  }
  await lab.operate(`config apply --force ${await lab.operator.write(text)}`)
  for (const [, said] of Object.values(slips)) await untilPrinted(lab.node, STATUS, said)
}

async function revert(): Promise<void> {
  await lab.operate('config revert')
  await converge(lab.node)
}

async function assertAnswering(): Promise<void> {
  for (const node of lab.nodes) {
    assert.equal(await lab.as('demo', `squeue -h -j ${job} -o %T`, node), 'RUNNING')
  }
  await lab.as('demo', 'srun -t 2 touch /shared/home/demo/.slips; rm .slips')
  await lab.node.read(`curl -fsk ${lab.hubUrl}/hub/health && cluster-os monitoring alerts`)
}

const readFiles = () => Promise.all(lab.nodes.map((node) => node.read(FILES)))

for (const slips of ROUNDS) {
  const names = Object.values(slips).flatMap(([vars]) => Object.keys(vars))
  test(`the services outlast wrong values of ${names.join(', ')}`, async () => {
    const before = await readFiles()
    await apply(slips)
    assert.deepEqual(await readFiles(), before)
    await assertAnswering()
    await revert()
  })
}

test('right values of slurm_settings pass the trial', async () => {
  const slurm_settings = {
    Licenses: 'matlab:4',
    PreemptType: 'preempt/qos',
    PreemptMode: 'REQUEUE',
    PriorityWeightTRES: 'gres/gpu=1000',
  }
  await withVariables(lab, 'slurm', { slurm_settings }, async () => {
    await untilThere(lab.node, 'scontrol show licenses | grep matlab')
    await assertAnswering()
  })
})

test("a wrong key of apps_quota leaves the users' quota", async () => {
  const packed = await packedFor(['apps'])
  for (const node of lab.nodes) await copyPacked(node, packed)
  await lab.operate('user add pia --groups pods')
  await lab.operator.operated("config set roles.apps '{state: on, vars: {apps_group: pods}}'")
  const quota = "kubectl -n user-pia get quota -o 'jsonpath={..spec.hard.pods}' | grep -x 20"
  await untilThere(lab.node, quota)
  await apply({ apps: [{ apps_group: 'pods', apps_quota: { pod: 50 } }, /apps_quota cannot be/] })
  await lab.node.read(quota)
  await assertAnswering()
  await revert()
})

test.run()
