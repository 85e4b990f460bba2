// The settings of tasks/slurm for the release that no lab runs, and the refusal of values that must
// not become configuration. The role's own variables and templates, rendered by the engine.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { ensurePrograms } from '../../../tooling/programs.ts'
import { runLocal } from '../../engine/playbook/local.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/services/slurm')

const read = (name: string): string =>
  readFileSync(resolve(import.meta.dirname, '../../../tasks/slurm', name), 'utf8')

const HOST = {
  hostname: 'one',
  cpus: '8',
  memory_mb: '16000',
  gpus: [],
  container: false,
  cgroups: true,
  lacks_avx: false,
}
const TEMPLATES = [
  'slurm.conf.j2',
  'node.conf.j2',
  'node-cgroup.conf.j2',
  'node.env.j2',
  'job_submit.lua.j2',
]
const CHECK = /^- name: Check the values[^]*?\n\n/m.exec(read('install.yml'))?.[0] ?? ''

/** Checks the host's values and renders the templates, as on a host that answered so. */
async function render(version: string, host: object = {}, vars: object = {}, more: object[] = []) {
  const files = {
    'vars.yml': read('vars.yml'),
    'share.yml': read('../lib/node-share.yml'),
    'meta/argument_specs.yml': read('meta/argument_specs.yml'),
    'lib/meta/argument_specs.yml': read('../lib/meta/argument_specs.yml'),
    'check.yml': CHECK,
    'task-prolog.j2': read('templates/task-prolog.j2'),
    ...Object.fromEntries(TEMPLATES.map((name) => [name, read(`templates/${name}`)])),
  }
  const own = {
    cluster_os_leader: 'one',
    cluster_os_address: '10.7.0.9',
    cluster_os_groups: { all: [], big: [] },
    cluster_os_group_names: ['all', 'big'],
    slurm_available: { stdout: version },
    slurm_probe: { stdout: ` ${JSON.stringify({ ...HOST, ...host })}` },
    ...vars,
  }
  const show = TEMPLATES.map((name) => ({ debug: { msg: `{{ lookup('template', '${name}') }}` } }))
  const tasks = [
    { role_settings: { role: 'slurm', others: ['lib'] } },
    { import_tasks: 'check.yml' },
    ...show,
    ...more,
  ]
  const { exitCode, stdout } = await runLocal({
    files,
    plays: [
      {
        hosts: 'all',
        gather_facts: false,
        vars: own,
        vars_files: ['share.yml', 'vars.yml'],
        tasks,
      },
    ],
  })
  return { exitCode, text: stdout }
}

/** Gives a function that runs the task prolog with some variables. */
async function renderProlog(host: object): Promise<(env: Record<string, string>) => string> {
  const msg = "prolog={{ lookup('template', 'task-prolog.j2') | b64encode }}"
  const { text } = await render('24.11.5-4', host, {}, [{ debug: { msg } }])
  const script = atob(/prolog=([\w+/=]+)/.exec(text)?.[1] ?? '')
  return (env) =>
    execFileSync('/bin/sh', ['-c', script], { env: { TMPDIR: '/own', ...env }, encoding: 'utf8' })
}

test('a machine with cgroups confines its jobs, in every release', async () => {
  for (const version of ['23.11.4-1.2ubuntu5', '24.11.5-4', '25.11.2-1']) {
    const { exitCode, text } = await render(version)
    assert.equal(exitCode, 0, text)
    for (const line of [
      'ProctrackType=proctrack/cgroup',
      'ConstrainRAMSpace=yes',
      'RealMemory=12610',
      'PartitionName=big Nodes=set_big',
    ]) {
      assert.ok(text.includes(line), `${version}: ${line}`)
    }
  }
})

test("Kubernetes' share is left out, unless the node is too small for it", async () => {
  const both = { cluster_os_roles: ['kubernetes', 'slurm'], memory_budget: false }
  assert.match((await render('24.11.5-4', { cores: '8' }, both)).text, /=11200 CoreSpecCount=2/)
  const small = await render('24.11.5-4', { cores: '8', memory_mb: '3000' }, both)
  assert.match(small.text, /RealMemory=2744(?! CoreSpec)/)
})

const BUDGET = { cluster_os_roles: ['kubernetes', 'slurm'] }
const POOL = { cluster_os_roles: ['jupyterhub', 'kubernetes', 'slurm'] }

/** The MiB of the system, jobs, pods and logins. */
async function partsOf(memoryMb: number, vars: object = {}): Promise<number[]> {
  const names = ['share_system_mb', 'slurm_memory_mb', 'share_kubernetes_mb', 'share_logins_mb']
  const msg = `Parts=${names.map((name) => `{{ ${name} }}`).join(',')}`
  const host = { cores: '4', memory_mb: String(memoryMb) }
  const { text } = await render('24.11.5-4', host, { ...BUDGET, ...vars }, [{ debug: { msg } }])
  return (/Parts=([\d,]+)/.exec(text)?.[1] ?? assert.fail(text)).split(',').map(Number)
}

test("the budget's parts are those of the manual", async () => {
  const manual = read('../../docs/operate/limits.md')
  const rows = [...manual.matchAll(/^\| \d+ GiB \| (\d+) \| ([\d |]+) \|$/gm)]
  assert.equal(rows.length, 4)
  for (const [, memoryMb, parts = ''] of rows) {
    assert.deepEqual(await partsOf(Number(memoryMb), POOL), parts.split(' | ').map(Number))
  }
})

test('the parts add up on every node, and leave room for a job of the default size', async () => {
  const settings = [
    {},
    { cluster_os_roles: ['slurm'] },
    POOL,
    { kubernetes_share: 90 },
    { memory_for_logins: 100_000 },
  ]
  for (const memoryMb of [1900, 3500, 7800, 64_000]) {
    for (const vars of settings) {
      const parts = await partsOf(memoryMb, vars)
      const [system = 0, jobs = 0, pods = 0, logins = 0] = parts
      assert.equal(system + jobs + pods + logins, memoryMb, parts.join())
      assert.ok(jobs >= 512 && logins > 200 && (pods === 0 || pods >= 1536), parts.join())
    }
  }
})

const counted = (cpus: number) => ({
  ...BUDGET,
  slurm_hardware: { stdout: `NodeName=a CPUs=${cpus} Boards=1 ThreadsPerCore=2 RealMemory=1` },
})

test("efficiency cores, which slurmd leaves out, count towards Kubernetes' share", async () => {
  const hybrid = await render('24.11.5-4', { cpus: '20', cores: '14' }, counted(12))
  assert.match(hybrid.text, /NODE_CPUS=12\b/)
  assert.doesNotMatch(hybrid.text, /CoreSpecCount/)
  const uniform = await render('24.11.5-4', { cpus: '16', cores: '8' }, counted(16))
  assert.match(uniform.text, /CoreSpecCount=2\b/)
})

test("a job on AMD's GPUs gets HIP's numbers for them", async () => {
  const prolog = await renderProlog({ gpus: ['/dev/dri/renderD128:gfx1100'] })
  assert.match(prolog({ ROCR_VISIBLE_DEVICES: '1,3' }), /^export HIP_VISIBLE_DEVICES=0,1$/m)
  assert.doesNotMatch(prolog({}), /HIP/)
})

test("a job loses the thread count of a notebook's pod, but not its user's own", async () => {
  const prolog = await renderProlog({})
  const inPod = (threads: string) =>
    prolog({ CLUSTER_OS_POD_THREADS: '1', OMP_NUM_THREADS: threads })
  assert.match(inPod('1'), /^unset OMP_NUM_THREADS$/m)
  assert.doesNotMatch(inPod('8') + prolog({ OMP_NUM_THREADS: '1' }), /OMP_NUM_THREADS/)
})

test('Ray in a job sends no report, not even that its statistics are off', async () => {
  const prolog = await renderProlog({})
  assert.deepEqual(prolog({}).match(/(?<=^export RAY_USAGE_STATS_).*/gm), [
    'ENABLED=0',
    'REPORT_URL=off',
  ])
})

test('a job gets UTF-8 in place of no locale or of a missing one, and keeps one that its user chose', async () => {
  const prolog = await renderProlog({})
  const changes = (env: Record<string, string>) => prolog(env).match(/^\w+ L(?:ANG|C_).*/gm)
  assert.deepEqual(changes({}), ['export LANG=C.UTF-8'])
  assert.deepEqual(changes({ LANG: 'xx_XX.UTF-8', LC_CTYPE: 'UTF-8', LC_TIME: 'xx_XX' }), [
    'export LANG=C.UTF-8',
    'export LC_CTYPE=C.UTF-8',
    'unset LC_TIME',
  ])
  assert.equal(changes({ LANG: 'C.utf8', LC_ALL: 'C' }), null)
})

test("a member's features are its labels, and its groups that are partitions", async () => {
  const cluster_os_labels = { room: 'b-2.1', os: 'new' }
  const vars = { cluster_os_labels, cluster_os_group_names: ['all', 'big', 'ungrouped'] }
  const { text } = await render('24.11.5-4', {}, vars)
  assert.match(text, / Feature=label_os_new,label_room_b_2_1,ungrouped Weight/)
  assert.doesNotMatch((await render('24.11.5-4')).text, /RealMemory=\d+ Feature/)
})

test('only releases before 24.11 get the package with the link to PMIx', async () => {
  const shown = { slurm_settings: { Link: '{{ slurm_needs_pmix_link }}' } }
  assert.match((await render('23.11.4-1.2ubuntu5', {}, shown)).text, /Link=True/)
  assert.match((await render('24.11.5-4', {}, shown)).text, /Link=False/)
})

test('a GPU weighs more than memory, and memory more than CPUs; similar nodes weigh the same', async () => {
  const rows: [object, number][] = [
    [{}, 404],
    [{ memory_mb: '15300' }, 404],
    [{ memory_mb: '1900', cpus: '64' }, 107],
    [{ memory_mb: '1900', gpus: ['/dev/nvidia0'] }, 10_104],
  ]
  for (const [host, weight] of rows) {
    assert.match((await render('24.11.5-4', host)).text, new RegExp(` Weight=${weight}\\b`))
  }
})

test('GPUs are counted by model', async () => {
  const gpus = ['/dev/nvidia0:t4', '/dev/nvidia1:a100', '/dev/nvidia2:t4']
  assert.match((await render('24.11.5-4', { gpus })).text, / Gres=gpu:t4:2,gpu:a100:1\b/)
})

test('CgroupPlugin=disabled is written only for releases that have it', async () => {
  assert.match(
    (await render('23.11.4-1.2ubuntu5', { cgroups: false })).text,
    /CgroupPlugin=autodetect/,
  )
  assert.match((await render('24.11.5-4', { cgroups: false })).text, /CgroupPlugin=disabled/)
})

for (const [host, vars] of [
  [{ hostname: 'one\nProlog=/tmp/x' }, {}],
  [{ hostname: 'one)\nInclude /etc/shadow' }, {}],
  [{ cpus: '8 Prolog=/tmp/x' }, {}],
  [{ cpus: '99999' }, {}],
  [{ memory_mb: '99999999999' }, {}],
  [{ memory_mb: '0' }, {}],
  [{ gpus: ['/dev/nvidia0\nInclude /etc/shadow'] }, {}],
  [{}, { slurm_mail_relay: 'mail.example.org' }],
  [{}, { slurm_compute_group: 'no_such_group' }],
  [{}, { slurm_mpi_network: '192.168.1.0/42' }],
  [{}, { slurm_settings: { MailProg: '/bin/true\nProlog=/tmp/x' } }],
] as const) {
  test(`left out, by name: ${JSON.stringify({ ...host, ...vars })}`, async () => {
    const { exitCode, text } = await render('24.11.5-4', host, vars)
    assert.equal(exitCode, 2)
    assert.match(text, /is left out of SLURM/)
    assert.doesNotMatch(text, /SlurmctldHost/)
  })
}

test("MPI's network may be written with a node's address", async () => {
  for (const slurm_mpi_network of ['lan', '192.168.1.0/24', '192.168.1.7/24']) {
    assert.equal((await render('24.11.5-4', {}, { slurm_mpi_network })).exitCode, 0)
  }
})

test('a wake timeout of 1h becomes seconds', async () => {
  const vars = { slurm_sleep_after: '30m', slurm_wake_timeout: '1h' }
  assert.match((await render('24.11.5-4', {}, vars)).text, /ResumeTimeout=3600\b/)
})

test("a user's jobs are limited, unless user_limits or the setting lifts that", async () => {
  const rows: [object, RegExp][] = [
    [{ user_limits: false }, /MAX_USER_JOBS = nil/],
    [{}, /MAX_USER_JOBS = 5000\b/],
    [{ slurm_settings: { MaxJobCount: 30_000 } }, /MAX_USER_JOBS = 15000\b/],
    [{ slurm_user_jobs: 'unlimited' }, /MAX_USER_JOBS = nil/],
    [{ slurm_user_jobs: 20 }, /MAX_USER_JOBS = 20\b/],
    [{ slurm_user_jobs: 'many' }, /slurm_user_jobs takes/],
  ]
  for (const [vars, line] of rows) assert.match((await render('24.11.5-4', {}, vars)).text, line)
})

test("salloc's shell is on the reserved node unless that is switched off, and a site's own key wins in any case", async () => {
  assert.match((await render('24.11.5-4')).text, /LaunchParameters=use_interactive_step/)
  const { text } = await render('24.11.5-4', {}, { slurm_salloc_shell: false })
  assert.match(text, /MaxArraySize=100001/)
  assert.doesNotMatch(text, /LaunchParameters/)
  const slurm_settings = { maxarraysize: 50, LAUNCHPARAMETERS: 'test_exec' }
  const own = await render('24.11.5-4', {}, { slurm_settings })
  assert.deepEqual(
    [...new Set(own.text.match(/(?:maxarraysize|launchparameters)=\w+/gi))].toSorted(),
    ['LAUNCHPARAMETERS=test_exec', 'maxarraysize=50'],
  )
})

/** What job_submit.lua prints when these Lua statements follow it. */
async function runSubmitScript(vars: object, statements: string): Promise<string> {
  await ensurePrograms({ 'lua5.1': 'lua5.1' })
  const slurm = `slurm = {SUCCESS = 0, NO_VAL = 2^32 - 2, jobs = {},
    log_user = function(_, text) print(text) end}`
  const msg = "lua={{ lookup('template', 'job_submit.lua.j2') | b64encode }}"
  const { text } = await render('24.11.5-4', {}, vars, [{ debug: { msg } }])
  const script = atob(/lua=([\w+/=]+)/.exec(text)?.[1] ?? assert.fail(text))
  const input = [slurm, script, statements].join('\n')
  return execFileSync('lua5.1', ['-'], { input, encoding: 'utf8' })
}

test('before a lesson, only an interactive job without --time is shortened to start now', async () => {
  const rows: [job: string, freeMinutes: number, said: RegExp][] = [
    [
      'time_limit = slurm.NO_VAL',
      600,
      /limited to 599 minutes, so that it can start now.*\n599\n$/,
    ],
    ['time_limit = slurm.NO_VAL', 3, /waits until noon.*\n4294967294\n$/],
    ['time_limit = slurm.NO_VAL', 2000, /^4294967294\n$/],
    ['time_limit = slurm.NO_VAL, script = ""', 600, /waits until noon.*\n4294967294\n$/],
    ['time_limit = 700', 600, /waits until noon.*below 600 minutes fits now\n700\n$/],
  ]
  for (const [job, free, said] of rows) {
    const gaps = `all 0 ${free * 60} * now\\nall ${(free + 120) * 60} 999999 * noon\\n`
    const statements = `local gaps = io.tmpfile(); gaps:write("${gaps}"); gaps:seek("set")
      io.open = function(path) return path:find("gaps") and gaps end
      os.time = function() return 0 end
      local job = {${job}, time_min = slurm.NO_VAL, user_id = 1, mail_type = 0, environment = {}}
      slurm_job_submit(job, {all = {default_time = 1440}})
      print(job.time_limit)`
    assert.match(await runSubmitScript({}, statements), said)
  }
})

test('an array that is refused is told its limit', async () => {
  const rows: [object, string, RegExp][] = [
    [{}, '1-2000,2020-2024,100000%4', /^$/],
    [{}, '7,100001', /highest index of an array is 100000 /],
    [{ user_limits: false }, '1-20000', /holds 10000 jobs/],
    [{}, '1-20000', /may have 5000 jobs/],
    [{ slurm_settings: { maxarraysize: 50 } }, '[1-50:7]', /highest index of an array is 49 /],
    [{ slurm_settings: { MaxArraySize: '200k' } }, '150000', /^$/],
    [{ slurm_settings: { SchedulerParameters: 'max_array_tasks=9' } }, '1-10', /have 9 tasks/],
  ]
  for (const [vars, array, said] of rows) {
    const job = `{array_inx = "${array}", user_id = 20001, mail_type = 0, time_limit = 1}`
    assert.match(await runSubmitScript(vars, `slurm_job_submit(${job}, {})`), said)
  }
})

test('a mistake in the timetable is refused', async () => {
  const rows: [object, RegExp][] = [
    [{ hours: 'Mon-Wed, Fri 8:00-24:00', course: 'physics-1' }, /SlurmctldHost/],
    [{ hours: 'tuesday 10:00 – 12:00' }, /SlurmctldHost/],
    [{ hours: 'Tue 10:00' }, /takes days and hours/],
    [{ hours: 'Tue 10:00-12:00', curse: 'physics' }, /curse/],
  ]
  for (const [entry, line] of rows) {
    const vars = { slurm_timetable: [{ nodes: 'big', ...entry }] }
    assert.match((await render('24.11.5-4', {}, vars)).text, line)
  }
})

test.run()
