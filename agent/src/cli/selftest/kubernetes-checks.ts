// The checks of Kubernetes and of notebooks: a pod on each node, a Service by its name, and a cell
// by each spawner.
import { join } from 'node:path'
import { isPresent } from '../../cluster/node/member-view.ts'
import { SHARED_FOLDER } from '../../cluster/services/builtin-roles.ts'
import { fileKind, readTextIfThere } from '../../shared/sys/files.ts'
import { runProgram } from '../../shared/sys/process.ts'
import { randomToken } from '../../shared/sys/random.ts'
import { STATE } from '../kubernetes/kubernetes.ts'
import {
  type Check,
  counted,
  failed,
  isOn,
  ok,
  type Subject,
  skipped,
  type Verdict,
} from './check.ts'

const LIMIT_S = 300
const KUBECONFIG = `${STATE}/kubectl.conf`
const NAMESPACE = 'cluster-os-selftest'
const NOT_HERE = 'this node is not in Kubernetes; run the test on one that is'

async function run(argv: readonly [string, ...string[]], input = ''): Promise<string> {
  const { code, stdout, stderr } = await runProgram(argv, { input, timeoutMs: 3000 * LIMIT_S })
  if (code === 0) return stdout.trim()
  throw new Error(stderr.trim().split('\n').at(-1) || `exit code ${code}`)
}

const kubectl = (words: readonly string[], input = ''): Promise<string> =>
  run(['/usr/local/bin/kubectl', `--kubeconfig=${KUBECONFIG}`, `-n=${NAMESPACE}`, ...words], input)

function manifest(name: string): string {
  const [metadata, labels] = [{ name, labels: { app: name } }, { app: name }]
  const container = {
    name: 'web',
    image: 'localhost/base:1',
    imagePullPolicy: 'Never',
    command: ['sh', '-c', 'echo $NODE >/tmp/index.html; exec httpd -f -p 8080 -h /tmp'],
    env: [{ name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }],
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 65_534,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    },
  }
  const pod = { terminationGracePeriodSeconds: 0, containers: [container] }
  const template = { metadata: { labels }, spec: pod }
  const daemons = { selector: { matchLabels: labels }, template }
  const service = { selector: labels, ports: [{ port: 80, targetPort: 8080 }] }
  const items = [
    { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata, spec: daemons },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: service },
  ]
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items })
}

interface Seen {
  readonly nodes: readonly string[]
  /** For each node's pod, who has answered it, or why nobody has. */
  readonly answers: readonly string[]
}

async function deployed(): Promise<Seen> {
  const name = `selftest-${randomToken(3)}`
  await kubectl(['create', '-f', '-'], manifest(name))
  try {
    await kubectl(['rollout', 'status', `daemonset/${name}`, `--timeout=${LIMIT_S}s`])
    const columns = '--output=custom-columns=POD:.metadata.name,NODE:.spec.nodeName'
    const listed = await kubectl(['get', 'pods', `--selector=app=${name}`, '--no-headers', columns])
    const pods = listed.split('\n').map((line) => line.split(/ +/))
    const url = `http://${name}.${NAMESPACE}.svc.cluster.local`
    const ask = `for _ in $(seq 60); do timeout 5 wget -qO- ${url} 2>&- && exit; sleep 1; done`
    const answers = []
    for (const [pod = ''] of pods) answers.push(await kubectl(['exec', pod, '--', 'sh', '-c', ask]))
    return { nodes: pods.map(([, node = '']) => node).toSorted(), answers }
  } finally {
    await kubectl(['delete', 'daemonsets,services', `--selector=app=${name}`, '--wait=false'])
  }
}

/** Both rows come from one deployment. */
const deployments = new WeakMap<Subject, Promise<Seen>>()

function withPods(judge: (seen: Seen, subject: Subject) => Verdict): Check['run'] {
  return async (subject) => {
    if (!isOn(subject, 'kubernetes')) return skipped('the role kubernetes is off')
    if (fileKind(KUBECONFIG) === undefined) return failed(NOT_HERE)
    const seen = deployments.get(subject) ?? deployed()
    deployments.set(subject, seen)
    return judge(await seen, subject)
  }
}

function pods({ nodes }: Seen, { members }: Subject): Verdict {
  const without = members
    .filter((member) => isPresent(member) && member.roles.includes('k8s-node'))
    .map(({ name = '' }) => name)
    .filter((name) => !nodes.includes(name))
  return without.length > 0
    ? failed(`no pod ran on ${without.join(', ')}`)
    : ok(`a pod ran on ${nodes.join(', ')}`)
}

function service({ nodes, answers }: Seen): Verdict {
  const answered = answers.filter((answer) => nodes.includes(answer)).length
  const saw = `${answered} of ${counted(nodes.length, 'pod')} reached a Service by its DNS name`
  return answered === nodes.length ? ok(saw) : failed(saw)
}

const CELL = `import os
print(os.getuid(), 6 * 7, "slurm" if "SLURM_JOB_ID" in os.environ else "kubernetes")`

const jsonOf = <T>(path: string): Partial<T> => JSON.parse(readTextIfThere(path) ?? '{}') as T

function notebook(where: 'kubernetes' | 'slurm'): Check['run'] {
  return async (subject) => {
    const off = ['jupyterhub', where].find((role) => !isOn(subject, role))
    if (off !== undefined) return skipped(`the role ${off} is off`)
    const { users } = jsonOf<{ users: Record<string, number> }>(
      '/var/lib/cluster-os-jupyterhub/settings.json',
    )
    const { jupyter } = jsonOf<{ jupyter: { prefix?: string } }>(
      '/run/cluster-os-environments/roles.json',
    )
    if (users === undefined) return failed(NOT_HERE)
    if (jupyter?.prefix === undefined) return failed("the hub's environment is not on this node")
    const user = subject.flags.user ?? Object.keys(users)[0]
    if (user === undefined) return skipped('the cluster has no user: cluster-os user add NAME')
    const script = join(SHARED_FOLDER, 'tasks/jupyterhub/hub/run_cell.py')
    const printed = await run([`${jupyter.prefix}/bin/python`, '-IB', script, user, where, CELL])
    return printed === `${users[user]} 42 ${where}`
      ? ok(`a cell ran in a ${where === 'slurm' ? 'job' : 'pod'}, as ${user}`)
      : failed(`the cell printed: ${printed}`)
  }
}

export const KUBERNETES_CHECKS: readonly Check[] = [
  { name: 'pods', run: withPods(pods) },
  { name: 'Kubernetes DNS', run: withPods(service) },
  { name: 'notebook in a pod', run: notebook('kubernetes') },
  { name: 'notebook in a job', run: notebook('slurm') },
]
