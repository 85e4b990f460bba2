// The check of /shared: a file that a user writes here is read on the other nodes, by a job.
import { newUnitName } from '../../cluster/node/transient-unit.ts'
import { runProgram } from '../../shared/sys/process.ts'
import { type Check, failed, ok, type Subject, skipped, type Verdict } from './check.ts'
import { configured, job, nodeCount, withSlurm } from './job-checks.ts'

const LIMIT_MS = 60_000

/** In the user's home if that is shared. Prints the path. */
const WRITE = `set -e
mountpoint -q /shared || { echo '/shared is not mounted on this node' >&2; exit 1; }
case $HOME in /shared/*) folder=$HOME ;; *) folder=/shared/public ;; esac
file=$(mktemp "$folder/.selftest-XXXXXX")
printf %s "$1" | dd of="$file" conv=fsync status=none
test "$(cat "$file")" = "$1"
echo "$file"`

const reader = (path: string): string => `
import os
os.write(1, (os.environ["SLURMD_NODENAME"] + " " + open(${JSON.stringify(path)}).read() + "\\n").encode())
`

async function asUser(user: string, ...argv: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runProgram(['runuser', '-u', user, '--', ...argv], {
    timeoutMs: LIMIT_MS,
    folder: '/',
  })
  if (code === 0) return stdout.trim()
  throw new Error(stderr.trim().split('\n').at(-1) || `exit code ${code}`)
}

async function sharedFolder(subject: Subject): Promise<Verdict> {
  const { isBuiltIn, user } = await configured(subject)
  if (!isBuiltIn('shared')) return skipped('the built-in role shared is off')
  const text = newUnitName('selftest')
  const path = await asUser(user, 'sh', '-c', WRITE, 'selftest', text)
  const readByJob = withSlurm(async (slurm) => {
    const nodes = nodeCount(slurm)
    const printed = await job(slurm, [`--nodes=${nodes}`, '--ntasks-per-node=1'], reader(path))
    const lines = printed.split('\n').map((line) => line.split(' '))
    const names = lines.flatMap(([name = '', read]) => (read === text ? [name] : []))
    if (names.length !== nodes) return failed(`the nodes read something else: ${printed}`)
    return ok(`a file written here was read on ${names.toSorted().join(', ')}, as ${user}`)
  })
  try {
    const verdict = await readByJob(subject)
    if (verdict.result !== 'skipped') return verdict
    return ok(`a file was written and read on this node, as ${user}; other nodes need slurm`)
  } finally {
    await asUser(user, 'rm', '-f', path)
  }
}

export const SHARED_CHECK: Check = { name: 'shared folder', run: sharedFolder }
