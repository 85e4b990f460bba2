// What every job gets: its $TMPDIR, its output, bash under --wrap, mail, and SSH into it.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { put } from '../agents.ts'
import { untilState } from '../jobs.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'
import { sbatch, withVariables } from './slurm.ts'

const array = (word: string) =>
  `sbatch --wait --quiet --array 1-2%1 --output task-%a.out --wrap 'srun echo ${word}'`

export function jobTests(test: Suite, lab: ServicesLab): void {
  const outputOf = async (command: string, options = ''): Promise<string> => {
    const id = await sbatch(lab, 'demo', command, `--output job.out ${options}`)
    await untilState(lab.node, id, 'COMPLETED')
    return lab.as('demo', 'cat job.out')
  }

  test('sbatch --wrap has module and source, and echo as in sh', async () => {
    const command = 'module load demo; source /dev/null && echo "$CONDA_DEFAULT_ENV\\tloaded"'
    const submit = `cd && sbatch --wait --quiet --output wrap.out --wrap '${command}' && cat wrap.out`
    const printed = await lab.node.read(`runuser -u demo -- sh -s <<'END'\n${submit}\nEND`)
    assert.equal(printed, 'demo\tloaded')
  })

  test('each job has a private $TMPDIR on the local disk, which is removed at its end', async () => {
    const each = 'mkdir $TMPDIR/a; touch $TMPDIR/a/b; chmod 0 $TMPDIR/a; stat -c "%U %a %n" $TMPDIR'
    const lines = (await outputOf(`srun sh -c '${each}'`, '--nodes 3')).split('\n')
    const [, folder] = /^demo 700 (\/var\/lib\/slurm\/job-tmp\/\d+)$/.exec(lines[0] ?? '') ?? []
    assert.deepEqual(lines, Array(3).fill(`demo 700 ${folder}`))
    for (const node of lab.nodes) await untilThere(node, `test ! -e ${folder}`)
    assert.equal(await lab.as('demo', 'TMPDIR=/var/tmp srun printenv TMPDIR'), '/var/tmp')
  })

  test('a requeued job appends to its output, and a new job replaces it', async () => {
    assert.equal(await outputOf('echo an earlier job'), 'an earlier job')
    const command =
      'echo start ${SLURM_RESTART_COUNT:-0}; test -n "$SLURM_RESTART_COUNT" || sleep 600'
    const id = await sbatch(lab, 'demo', command, '--output job.out')
    await untilThere(lab.node, "grep -q 'start 0' ~demo/job.out")
    await lab.as('demo', `scontrol requeue ${id}`)
    await untilState(lab.node, id, 'PENDING')
    // slurmd refuses a launch in the second of the requeue, and SLURM then holds the job.
    await lab.node.read(`sleep 2; scontrol update JobId=${id} StartTime=now`)
    await untilState(lab.node, id, 'COMPLETED')
    assert.match(await lab.as('demo', 'cat job.out'), /^start 0\n.*REQUEUE.*\nstart 1$/)
    assert.match(await outputOf('echo more', '--open-mode append'), /start 1\nmore$/)
    const twice = `${array('old')}; ${array('new')}; cat task-?.out`
    assert.equal(await lab.as('demo', twice), 'new\nnew')
  })

  test('a controller that runs past its deadline accepts no job', async () => {
    const leader = await lab.cluster.leaderOf('slurm')
    const guard = 'systemctl kill --kill-whom=main cluster-os-leader-slurm --signal'
    const file = '/run/cluster-os-leader/slurm/until'
    const { stderr } = await leader.sh(`${guard} STOP; cp ${file} /root/until; echo 1 >${file}
      sbatch --test-only --wrap true; cp /root/until ${file}; ${guard} CONT`)
    assert.match(stderr, /the controller is moving to another node/)
  })

  test('without a relay, sbatch --mail-type warns and the job is accepted', async () => {
    const { exitCode, stdout, stderr } = await lab.tryAs(
      'demo',
      'sbatch --mail-type END --wrap true',
    )
    assert.equal(exitCode, 0)
    assert.match(stdout, /^Submitted batch job \d+\n$/)
    assert.match(stderr, /^sbatch: warning: no mail will be sent: this cluster has no mail relay/)
  })

  userLimitTests(test, lab)
}

/** A new cluster has `user_limits: true`. */
function userLimitTests(test: Suite, lab: ServicesLab): void {
  test('one user cannot fill the queue, and the refusal names the limit', async () => {
    const submit = 'sbatch --hold --job-name flood --output /dev/null --wrap true --array 1-1000'
    const flood = await lab.tryAs('other', `for n in $(seq 7); do ${submit} || break; done`)
    const next = await lab.tryAs('demo', submit)
    // SLURM shows the script no change that falls into the second of the last one.
    await lab.node.read('sleep 1; scancel --name flood')
    assert.match(flood.stdout, /^(Submitted batch job \d+\n){4,6}$/)
    assert.match(flood.stderr, /a user may have 5000 jobs in the queue \(slurm_user_jobs\)/)
    assert.equal(next.exitCode, 0, next.stderr)
    await untilThere(lab.node, "runuser -l other -c 'sbatch --test-only --wrap true'")
  })

  test("a user's logins have limits on memory and processes, and those of root and ops have none", async () => {
    const limits = (user: string) =>
      lab.node.read(`systemctl show -p MemoryMax -p TasksMax user-$(id -u ${user}).slice | sort`)
    assert.match(await limits('demo'), /^MemoryMax=\d+\nTasksMax=4096$/)
    for (const user of ['root', 'ops'])
      assert.match(await limits(user), /^MemoryMax=infinity\nTasksMax=(?!4096$)/)
    assert.match(await lab.node.read('cat /etc/motd.d/cluster-os-limits'), /memory 50%.* 4096/)
  })
}

export function jobOptionTests(test: Suite, lab: ServicesLab): void {
  test.campaign('job mail reaches the relay that the operator names', async () => {
    const [, , relay] = lab.nodes
    await relay.read(`apt-get -q update && apt-get -qy --no-install-recommends install python3-aiosmtpd
      rm -rf /root/mail; systemd-run --unit relay python3 -m aiosmtpd --nosetuid \
        --listen ${relay.ipv4}:2525 --class aiosmtpd.handlers.Mailbox /root/mail`)
    const variables = {
      slurm_mail_relay: `${relay.ipv4}:2525`,
      slurm_mail_from: 'cluster@example.org',
      slurm_mail_domain: 'example.org',
    }
    await withVariables(lab, 'slurm', variables, async () => {
      const submit = "sbatch --mail-type END --job-name $'thesis\\nBcc: x@example.org' --wrap true"
      assert.equal((await lab.tryAs('demo', submit)).stderr, '')
      await untilThere(relay, 'ls /root/mail/new | grep -q .')
    })
    await relay.read('systemctl stop relay')
    const mail = await relay.read('cat /root/mail/new/*')
    assert.match(mail, /^X-RcptTo: demo@example\.org$/m)
    assert.match(mail, /^Subject: Slurm Job_id=\d+ Name=thesis Bcc: /m)
    assert.match(mail, /^State: COMPLETED$/m)
  })

  test.campaign('on a compute node, SSH admits only users with a job there', async () => {
    const [login, compute, open] = lab.nodes
    await lab.as(
      'demo',
      `mkdir -p .ssh; test -e .ssh/adopt || ssh-keygen -qN '' -f .ssh/adopt
      cat .ssh/adopt.pub >> .ssh/authorized_keys`,
    )
    const ssh = ({ name }: { name: string }) =>
      lab.tryAs('demo', `ssh -i .ssh/adopt -o StrictHostKeyChecking=accept-new ${name} hostname`)
    const active = await login.read('cluster-os config show')
    const groups = `groups: {compute: {nodes: [${compute.name}]}}`
    await put(login, Buffer.from(`${active}\n${groups}\n`), '/root/groups.yml')
    assert.equal((await lab.operator.operate('config apply /root/groups.yml')).exitCode, 0)
    await withVariables(lab, 'slurm', { slurm_compute_group: 'compute' }, async () => {
      assert.match((await ssh(compute)).stderr, /pam_slurm_adopt: you have no active jobs/)
      assert.equal((await ssh(open)).stdout, `${open.name}\n`)
      const id = await sbatch(lab, 'demo', 'sleep 600', `--nodelist ${compute.name}`)
      await untilThere(compute, 'pgrep -u demo -x sleep')
      assert.equal((await ssh(compute)).stdout, `${compute.name}\n`)
      await login.read(`scancel ${id}`)
    })
    assert.equal((await ssh(compute)).stdout, `${compute.name}\n`)
    await lab.operator.operated('config unset groups')
  })
}
