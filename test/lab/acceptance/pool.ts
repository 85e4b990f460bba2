// Notebooks through the hub's API, and what SLURM and Kubernetes have booked for them and for jobs.
import assert from 'node:assert/strict'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { TestNode } from '../nodes.ts'
import { until, untilThere } from '../wait.ts'

const CALL = `import json, ssl, sys, urllib.error, urllib.request
own = json.load(open("/var/lib/cluster-os-jupyterhub/settings.json"))
method, path, body = sys.argv[1:]
url, headers = f"https://{own['mesh_address']}:{own['port']}/hub/api/{path}", {"Authorization": f"token {own['token']}"}
request = urllib.request.Request(url, body.encode() or None, headers, method=method)
try:
    answer = urllib.request.urlopen(request, timeout=40, context=ssl._create_unverified_context())
    # The events of a start's progress go on until it ends.
    print(next((line.decode() for line in answer if b"Server requested" not in line and line.strip()), ""))
except urllib.error.HTTPError as error:
    sys.exit(f"{error} {error.read()}")`

const askHub = (node: TestNode, method: string, path: string, body?: object) =>
  node.sh(`python3 -c ${quoteWord(CALL)} ${method} ${path} '${body ? JSON.stringify(body) : ''}'`)

/** `id`: USER/NAME. */
const pathOf = (id: string): string => `users/${id.replace('/', '/servers/')}`

/** It does not wait. */
export async function askForNotebook(node: TestNode, id: string, size: object) {
  await askHub(node, 'POST', `users/${id.split('/')[0]}`, {})
  return askHub(node, 'POST', pathOf(id), { cpus: 1, hours: 1, ...size })
}

export const progressOf = async (node: TestNode, id: string): Promise<string> =>
  (await askHub(node, 'GET', `${pathOf(id)}/progress`)).stdout

export const stopNotebook = (node: TestNode, id: string) =>
  askHub(node, 'DELETE', pathOf(id), { remove: true })

/** By USER/NAME, whether it is ready. Undefined while the hub does not answer. */
export async function notebooks(node: TestNode): Promise<Map<string, boolean> | undefined> {
  const { exitCode, stdout } = await askHub(node, 'GET', 'users')
  if (exitCode !== 0) return undefined
  const users: { name: string; servers: Record<string, { ready: boolean }> }[] = JSON.parse(stdout)
  return new Map(
    users.flatMap(({ name, servers }) =>
      Object.entries(servers).map(([each, { ready }]) => [`${name}/${each}`, ready] as const),
    ),
  )
}

export const untilReady = (node: TestNode, id: string) =>
  until(`the notebook ${id} runs`, async () => (await notebooks(node))?.get(id) === true)

export async function startNotebook(node: TestNode, id: string, size: object): Promise<void> {
  const { exitCode, stderr } = await askForNotebook(node, id, size)
  assert.equal(exitCode, 0, stderr)
  await untilReady(node, id)
}

export async function stopAllNotebooks(node: TestNode): Promise<void> {
  await until('no notebook is left', async () => {
    const left = await notebooks(node)
    await Promise.all([...(left?.keys() ?? [])].map((id) => stopNotebook(node, id)))
    return left?.size === 0
  })
}

export const HOLDERS = 'squeue -h -u root -n notebooks'

export const untilNoHolder = (node: TestNode) =>
  untilThere(node, `left=$(${HOLDERS}) && test -z "$left" || ! sleep 2`)

/** A job that both readings have was there together with the pods that were read between them. */
const EXCESS = `import json, re, subprocess
def read(*argv):
    return subprocess.run(argv, check=True, capture_output=True, text=True, timeout=20).stdout
def jobs():
    return set(read("squeue", "-h", "-u", "demo,other", "-t", "R", "-O", "NodeList,JobID,StartTime,NumCPUs,tres-alloc:80").splitlines())
def number(text):
    value, unit = re.fullmatch(r"([\\d.]+)(\\D*)", text).groups()
    return float(value) * {"": 1, "m": 1e-3, "M": 1e6, "Ki": 2**10, "Mi": 2**20, "Gi": 2**30}[unit]
before = jobs()
items = json.loads(read("kubectl", "get", "nodes,pods", "-A", "-o", "json"))["items"]
used = {}
def add(node, cpus, memory):
    used[node] = [a + b for a, b in zip(used.get(node, [0, 0]), (cpus, memory))]
for node, _, _, cpus, tres in map(str.split, before & jobs()):
    add(node, int(cpus), number(re.search("mem=([\\\\d.]+[MG])", tres)[1] + "i"))
pods = [e for e in items if e["metadata"].get("labels", {}).get("component") == "singleuser-server"]
for pod in (each for each in pods if each["status"]["phase"] in ("Pending", "Running")):
    asked = pod["spec"]["containers"][0]["resources"]["requests"]
    add(pod["spec"]["nodeName"], number(asked["cpu"]), number(asked["memory"]))
sizes = {e["metadata"]["name"]: e["status"]["allocatable"] for e in items if e["kind"] == "Node"}
# kubelet keeps 100 MiB, which jobs may have.
print(json.dumps([f"{node}: {cpus} CPUs, {memory} bytes of {sizes[node]}" for node, (cpus, memory) in used.items()
    if cpus > number(sizes[node]["cpu"]) or memory > number(sizes[node]["memory"]) + 100 * 2**20]))`

/** The nodes whose jobs and notebooks exceed their size. Undefined while a scheduler is silent. */
export async function overbooked(node: TestNode): Promise<string[] | undefined> {
  const { exitCode, stdout, stderr } = await node.sh(`python3 -c ${quoteWord(EXCESS)}`)
  if (exitCode === 0) return JSON.parse(stdout)
  assert.match(stderr, /CalledProcessError|TimeoutExpired/)
  return undefined
}
