// An editor on a laptop: this machine's plain ssh, with the lines of the hub's page, lands in a job.
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { $ } from '../../../tooling/command.ts'
import type { Suite } from '../../harness.ts'
import { inBrowser, logIn } from '../browser.ts'
import { untilState } from '../jobs.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

const USERS = ['demo', 'other'] as const
const MARK = 'editor-test'
const SIZE = '--cpus-per-task=1 --mem=2G --time=4:00:00'
const LINES = `Host cluster-job
  User demo
  ProxyCommand ssh -T -p 22 -l demo HOST cluster-os-job-ssh ${SIZE}
  HostKeyAlias job.demo.HOST
  StrictHostKeyChecking accept-new`

interface Laptop {
  /** Has each user's key under that user's name. */
  readonly folder: string
  /** A command for the shell that logs in to the job with demo's key. */
  readonly ssh: string
}

/** `lines` are the page's. `options` are added to the job's, and replace them. */
async function withLaptop(
  lab: ServicesLab,
  lines: string,
  options: string,
  body: (laptop: Laptop) => Promise<void>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-laptop-'))
  const own = `-o UserKnownHostsFile=${folder}/known_hosts -o BatchMode=yes -o IdentitiesOnly=yes`
  const first = `ssh -F none ${own} -i ${folder}/demo -o StrictHostKeyChecking=accept-new`
  const config = lines.replace(/ProxyCommand ssh(.*)/, `ProxyCommand ${first}$1 ${options}`)
  writeFileSync(join(folder, 'config'), `${config}\n`)
  try {
    for (const user of USERS) {
      await $`ssh-keygen -q -t ed25519 -N ${''} -C ${MARK} -f ${join(folder, user)}`
      const key = readFileSync(join(folder, `${user}.pub`), 'utf8').trim()
      await lab.as(user, `mkdir -p .ssh; echo '${key}' >>.ssh/authorized_keys`)
    }
    await body({ folder, ssh: `ssh -F ${folder}/config ${own}` })
  } finally {
    for (const user of USERS) await lab.tryAs(user, `sed -i /${MARK}/d .ssh/authorized_keys`)
    await lab.tryAs('demo', 'scancel --me --name=editor')
    rmSync(folder, { recursive: true })
  }
}

const here = (script: string) => $({ nothrow: true })`bash -c ${script}`

async function inJob({ folder, ssh }: Laptop, command: string): Promise<string> {
  const ended = await here(`${ssh} -n -i ${folder}/demo cluster-job '${command}'`)
  assert.equal(ended.exitCode, 0, ended.stderr)
  return ended.stdout.trim()
}

const editorJobs = (lab: ServicesLab): Promise<string> =>
  lab.as('demo', 'squeue --me --name=editor --states=PD,R --noheader --format=%i')

/**
 * The session is in the job's cgroup on that node, a second one reuses the job, and another user's
 * key is refused. It logs in through node1, and needs the users demo and other, with shared homes.
 */
export function assertEditorInJob(lab: ServicesLab, nodeName: string): Promise<void> {
  const lines = LINES.replaceAll('HOST', lab.node.ipv4)
  return withLaptop(lab, lines, `--nodelist=${nodeName} --mem=200M`, async (laptop) => {
    const where = 'echo $CLUSTER_OS_JOB $(hostname)'
    const both = await Promise.all([inJob(laptop, where), inJob(laptop, where)])
    const job = await editorJobs(lab)
    assert.match(job, /^\d+$/)
    assert.deepEqual(both, [`${job} ${nodeName}`, `${job} ${nodeName}`])
    assert.equal(await inJob(laptop, where), `${job} ${nodeName}`)
    assert.equal(await editorJobs(lab), job)

    // A container has no cgroups for jobs, but SLURM still knows the job's processes.
    assert.match(await inJob(laptop, 'scontrol pidinfo $$'), new RegExp(`JobId=${job} `))
    const cgroup = await inJob(laptop, 'systemd-detect-virt -qc || cat /proc/self/cgroup')
    if (cgroup !== '') assert.match(cgroup, new RegExp(`/job_${job}/step_batch/`))

    for (const user of USERS) {
      const refused = await here(`${laptop.ssh} -i ${laptop.folder}/other ${user}@cluster-job true`)
      assert.match(refused.stderr, /@cluster-job: Permission denied \(publickey\)/)
    }
  })
}

async function linesOfPage(lab: ServicesLab): Promise<string> {
  let lines = ''
  await inBrowser(async (browser) => {
    const page = await logIn(browser, lab.hubUrl, 'demo', lab.password)
    await page.goto('/hub/cluster')
    await page.locator('a[href$="/hub/editor"]').click()
    lines = await page.innerText('#ssh-config')
  })
  const [, host = ''] = /-l demo (\S+)/.exec(lines) ?? []
  assert.equal(lines.replaceAll(host, 'HOST'), LINES.replace('-p 22', '-p 222'))
  // This machine does not resolve the cluster's name.
  return lines.replaceAll(host, lab.node.ipv4)
}

export function editorTests(test: Suite, lab: ServicesLab): void {
  test("editor: connections share one job, and another user's key is refused", () =>
    assertEditorInJob(lab, lab.nodes[1].name))

  test("editor: with the page's lines, programs outlive a connection, and an idle job ends", async () =>
    withLaptop(lab, await linesOfPage(lab), '--idle-minutes=0.3', async (laptop) => {
      const { folder, ssh } = laptop
      const connect = `${ssh} -i ${folder}/demo`
      // This one keeps the job until the test ends it.
      const held = here(`${connect} -n cluster-job 'until rm done 2>/dev/null; do sleep 1; done'`)
      const server = await inJob(laptop, 'nohup sleep 900 >/dev/null 2>&1 & echo $!')
      assert.equal(await inJob(laptop, `ps -o comm= ${server}; ! env | grep ^SLURM_`), 'sleep')
      const copied = await here(`set -e; cd ${folder}; head -c 5M /dev/urandom >bytes
        ${connect} cluster-job cat <bytes | cmp - bytes
        ${connect.replace('ssh', 'scp')} bytes cluster-job:/dev/null
        ${connect} -tt cluster-job tty </dev/null`)
      assert.match(copied.stdout, /^\/dev\/pts\/\d+/, copied.stderr)
      const job = await editorJobs(lab)
      await lab.as('demo', 'touch done')
      assert.equal((await held).exitCode, 0)
      await untilState(lab.node, job, 'COMPLETED')
      await untilThere(lab.node, 'grep -q "nobody was connected" ~demo/.editor-job.log')
    }))

  test('editor: an option that SLURM refuses ends the connection with the cause', async () => {
    const { exitCode, stderr } = await lab.tryAs('demo', 'cluster-os-job-ssh --mem=lots')
    assert.notEqual(exitCode, 0)
    assert.match(stderr, /Invalid --mem/)
  })
}
