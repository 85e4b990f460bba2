// Kubernetes and the hub in a lab. KUBERNETES=k3s runs the same tests on k3s, where it can be had.
import { setTimeout as sleep } from 'node:timers/promises'
import type { Status } from '../../agent/src/cluster/agent/control/server.ts'
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import { membersOn } from './agents.ts'
import { type Cluster, statusOn } from './cluster.ts'
import type { TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const HELLO = `apiVersion: apps/v1
kind: Deployment
metadata: {name: hello}
spec:
  replicas: 4
  selector: {matchLabels: {app: hello}}
  template:
    metadata: {labels: {app: hello}}
    spec:
      terminationGracePeriodSeconds: 1
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {app: hello}}
      containers:
        - name: hello
          image: localhost/base:1
          imagePullPolicy: Never
          env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
          command: [sh, -c, 'echo hello from $NODE >/tmp/index.html; exec httpd -f -p 8080 -h /tmp']
---
apiVersion: v1
kind: Service
metadata: {name: hello}
spec: {clusterIP: 10.43.0.99, selector: {app: hello}, ports: [{port: 80, targetPort: 8080}]}
`

export const ASK_HELLO = 'timeout 5 busybox wget -qO- http://10.43.0.99 | grep -q "^hello from"'

export async function deployHello(server: TestNode): Promise<void> {
  await server.read(`printf %s ${quoteWord(HELLO)} | kubectl apply -f -`)
  await server.read('kubectl rollout status deployment/hello --timeout=5m')
}

/** The nodes of the pods that run and are not being deleted. */
export async function podNodes(node: TestNode, selector: string): Promise<string[]> {
  const template =
    '{{range .items}}{{if and (not .metadata.deletionTimestamp) (eq .status.phase "Running")}}{{.spec.nodeName}} {{end}}{{end}}'
  const listed = await node.sh(`kubectl get pods -A -l ${selector} -o go-template='${template}'`)
  return listed.stdout.split(' ').filter((name) => name.trim() !== '')
}

export async function untilMovedFrom(dead: TestNode, node: TestNode): Promise<void> {
  await until('the pods run elsewhere', async () => {
    const nodes = await podNodes(node, 'app=hello')
    return nodes.length === 4 && !nodes.includes(dead.name)
  })
}

export const untilWritable = (server: TestNode, name: string): Promise<void> =>
  untilThere(
    server,
    `kubectl --request-timeout=10s create configmap ${name} || kubectl get configmap ${name}`,
  )

/** Those that are up, by their records. */
export async function serversOf(cluster: Cluster): Promise<TestNode[]> {
  const members = await membersOn(cluster.first)
  const names = members.filter(({ roles }) => roles.includes('k8s-server')).map(({ name }) => name)
  return cluster.up.filter(({ name }) => names.includes(name))
}

export async function untilServers(cluster: Cluster, count: number): Promise<TestNode[]> {
  await until(`${count} servers`, async () => (await serversOf(cluster)).length === count)
  await cluster.ready('kubernetes')
  return serversOf(cluster)
}

/** Waits until every service is healthy. */
export async function converge(node: TestNode): Promise<void> {
  let services: Status['services']
  const isReady = async (): Promise<boolean> => {
    await sleep(2000)
    services = (await statusOn(node))?.services
    return services?.every(({ health }) => health === 'ok') === true
  }
  await until('all services', isReady, async () => JSON.stringify(services))
}

/** In the user's server `selftest`, which stays if it `isKept`. */
export const runCell = (
  node: TestNode,
  where: string,
  code: string,
  isKept = true,
): Promise<string> => node.read(cellCommand(where, code, isKept))

export function cellCommand(where: string, code: string, isKept = true): string {
  const python = '$(ls /opt/cluster-os/envs/role.jupyter/*/bin/python | head -1)'
  const script = '/usr/share/cluster-os/tasks/jupyterhub/hub/run_cell.py'
  return `${python} -IB ${script} demo ${where} ${quoteWord(code)} ${isKept ? '--keep' : ''}`
}
