// Charts, volumes, load balancers and ingress, as a user and from outside the cluster.
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { ROOT } from '../../../lab/site.ts'
import { $ } from '../../../tooling/command.ts'
import { type Cluster } from '../cluster.ts'
import type { Environments } from '../environments.ts'
import { podNodes, runCell } from '../kubernetes.ts'
import type { TestNode } from '../nodes.ts'
import { scenario } from '../scenario.ts'
import { until, untilThere } from '../wait.ts'

/** The version of the environment `db`, which has redis. */
export const DATABASE = '0123456789'

export interface AppsLab {
  /** Three nodes, with demo and other in the role's group. */
  cluster: Cluster
  /** On the first node. */
  operator: Environments
  /** The variable lan_address. */
  address: string
}

let cluster: Cluster
let operator: Environments
let address: string

const asUser = (user: string, script: string, node = cluster.first) =>
  node.sh(`runuser -l ${user} -c ${quoteWord(`set -e\n${script}`)}`)

async function demo(script: string, node = cluster.first): Promise<string> {
  const { exitCode, stdout, stderr } = await asUser('demo', script, node)
  assert.equal(exitCode, 0, `${script}\n${stdout}\n${stderr}`)
  return stdout.trim()
}

const apply = (manifest: object): string =>
  `kubectl apply -f - <<'END'\n${JSON.stringify(manifest)}\nEND`
const object = (apiVersion: string, kind: string, name: string, spec: object) => ({
  apiVersion,
  kind,
  metadata: { name },
  spec,
})
const claim = (name: string, more = {}) =>
  object('v1', 'PersistentVolumeClaim', name, {
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: '1Gi' } },
    ...more,
  })
const container = (script: string, more = {}) => ({
  name: 'main',
  image: 'localhost/base:1',
  command: ['sh', '-c', script],
  ...more,
})
const workload = (kind: string, app: string, pod: object, more = {}) =>
  object('apps/v1', kind, app, {
    selector: { matchLabels: { app } },
    template: { metadata: { labels: { app } }, spec: { terminationGracePeriodSeconds: 1, ...pod } },
    ...more,
  })
const balancer = (name: string, port: number, more = {}) =>
  object('v1', 'Service', name, {
    type: 'LoadBalancer',
    selector: { app: 'db' },
    ports: [{ port }],
    ...more,
  })

/** From this machine, which is on the nodes' LAN. */
async function untilOutside(script: string, pattern: RegExp): Promise<void> {
  const ask = async () => (await $({ nothrow: true })`bash -c ${script}`).stdout
  await until(`${script} gives ${pattern}`, async () => pattern.test(await ask()), ask)
}
const curl = (words: string): string => `curl --noproxy '*' -sm 5 ${words}`

const redis = (host: string, words: string) =>
  `timeout 5 bash -c 'exec 3<>/dev/tcp/${host}/6379; printf "${words}\\r\\nQUIT\\r\\n" >&3; cat <&3'`

async function deploy(words: string): Promise<void> {
  const { exitCode, stdout, stderr } = await operator.operate(`deploy /root/${words}`)
  assert.equal(exitCode, 0, stdout + stderr)
}

const test = scenario<AppsLab>('apps', (lab) => {
  ;({ cluster, operator, address } = lab)
})

test.after(async () => {
  await untilThere(cluster.first, 'kubectl -n user-demo delete deployments --all')
})

test("demo installs helm's own chart, and it answers through the ingress", async () => {
  await demo(`helm create web
    sed -i 's|^\\( *\\)imagePullPolicy:.*|&\\n\\1command: [sh, -c, "id -u >/tmp/index.html; exec httpd -f -h /tmp"]|' web/templates/deployment.yaml
    helm install web ./web --wait --set image.repository=localhost/base --set-string image.tag=1 --set ingress.enabled=true`)
  const uid = new RegExp(`^${await demo('id -u')}$`, 'm')
  for (const node of cluster.up)
    await untilOutside(curl(`-H 'Host: chart-example.local' ${node.ipv4}`), uid)
  await untilOutside(
    curl(`-k --resolve chart-example.local:443:${address} https://chart-example.local`),
    uid,
  )
})

test("demo's load balancer answers at the nodes' addresses, and not at the hub's address", async () => {
  const { ipv4 } = cluster.first
  await demo(
    'kubectl expose deployment web --name out --type LoadBalancer --port 8443 --target-port 80',
  )
  const nodePort = await demo("kubectl get service out -o 'jsonpath={.spec.ports[0].nodePort}'")
  const ports = [8443, Number(nodePort)]
  for (const port of ports) await untilOutside(curl(`${ipv4}:${port}`), /^\d+$/m)
  await untilOutside(curl(`-ki https://${address}:30443/hub/health`), / 200/)
  for (const port of ports)
    assert.equal((await $({ nothrow: true })`bash -c ${curl(`${address}:${port}`)}`).stdout, '')
  await demo('kubectl delete service out')
})

test('demo has no privileges, and nothing of another user', async () => {
  assert.equal((await asUser('other', apply(claim('mine')))).exitCode, 0)
  const bound = 'kubectl -n user-other get pvc mine -o jsonpath={.spec.volumeName}'
  await untilThere(cluster.first, `${bound} | grep pvc`)
  const volumeName = await cluster.first.read(bound)
  const pod = (spec: object) =>
    apply(object('v1', 'Pod', 'bad', { containers: [container('true')], ...spec }))
  const privileged = { securityContext: { privileged: true, allowPrivilegeEscalation: true } }
  const refusals: [string, RegExp][] = [
    [pod({ containers: [container('true', privileged)] }), /PodSecurity.*privileged/],
    [pod({ volumes: [{ name: 'root', hostPath: { path: '/' } }] }), /PodSecurity.*hostPath/],
    [apply(claim('theirs', { volumeName })), /a claim names no volume/],
    ['kubectl -n user-other get pods', /Forbidden/],
    ['kubectl get namespaces', /Forbidden/],
    ['cat /shared/kubernetes/access/other', /Permission denied/],
    [`ls /shared/kubernetes/volumes/${volumeName}`, /Permission denied/],
    [apply(balancer('low', 22)), /ports from 1024 on/],
    [apply(balancer('any', 2000, { externalIPs: [address] })), /no externalIPs/],
    ["kubectl create ingress hub --rule 'room.local/*=web:80'", /a host of its own/],
  ]
  const stolen = await asUser(
    'other',
    "kubectl create ingress web --rule 'chart-example.local/*=web:80'",
  )
  assert.match(stolen.stderr, /no other namespace uses/)
  await demo(apply(balancer('moved', 2000)))
  refusals.push([apply(balancer('moved', 2001)), /stay as they are/])
  for (const [script, message] of refusals)
    assert.match((await asUser('demo', script)).stderr, message, script)
})

test("demo's pod runs under demo's ids whichever it names, and gets the files of its volumes", async () => {
  const server = cluster.first
  const [own, other] = (await server.read('id -u demo; id -u other')).split('\n').map(Number)
  const ids = { runAsUser: other, runAsGroup: 999 }
  const classes = ['shared', 'local']
  const volumeMounts = classes.map((name) => ({ name, mountPath: `/mnt/${name}` }))
  const show = 'echo $(id -u) $(id -G)'
  const pod = object('v1', 'Pod', 'ids', {
    terminationGracePeriodSeconds: 1,
    nodeSelector: { 'kubernetes.io/hostname': server.name },
    securityContext: { ...ids, fsGroup: other, supplementalGroups: [0, other] },
    initContainers: [container(show, { name: 'init', securityContext: ids })],
    containers: [container('sleep inf', { securityContext: ids, volumeMounts })],
    volumes: classes.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })),
  })
  for (const name of classes) await demo(apply(claim(name, { storageClassName: name })))
  await demo(`${apply(pod)}\nkubectl wait --timeout 5m --for condition=Ready pod/ids`)
  const shown = await demo(`kubectl logs ids -c init; kubectl exec ids -- sh -c '${show}'`)
  assert.equal(shown, `${own} ${own}\n${own} ${own}`)
  const debug = await server.sh(`echo '${JSON.stringify({ securityContext: ids })}' >/root/ids.json
    kubectl -n user-demo debug ids --image localhost/base:1 --profile restricted --custom /root/ids.json`)
  assert.match(debug.stderr, /only under the uid and group of its user/)
  // As a database under uid 999 left them. The annotation wakes the controllers.
  for (const name of classes) {
    const volume = await demo(`kubectl get pvc ${name} -o jsonpath={.spec.volumeName}`)
    const parent = name === 'local' ? '/var/lib/cluster-os-apps' : '/shared/kubernetes'
    const folder = `${parent}/volumes/${volume}`
    await untilThere(server, `test $(stat -c %u ${folder}) = ${own}`)
    await server.read(`cd ${folder} && install -d -m 700 -o 999 old && ln -s /root/ids.json link &&
      chown 0:0 . && kubectl annotate pv ${volume} test=old`)
    await untilThere(server, `test $(stat -c %u ${folder}) = ${own}`)
    await demo(`kubectl exec ids -- touch /mnt/${name}/old/new`)
  }
  assert.equal(await server.read('stat -c %u /root/ids.json'), '0')
  await demo('kubectl delete pod/ids pvc/shared pvc/local')
})

test('a database on a local volume answers through a load balancer, and keeps its data', async () => {
  const prefix = `/opt/cluster-os/envs/db/${DATABASE}`
  const volumeMounts = [
    { name: 'data', mountPath: '/data' },
    { name: 'env', mountPath: prefix },
  ]
  const script = `exec ${prefix}/bin/redis-server --dir /data --protected-mode no --appendonly yes --appendfsync always`
  const pod = {
    securityContext: { runAsUser: 5000 },
    containers: [container(script, { volumeMounts })],
    volumes: [{ name: 'env', hostPath: { path: prefix } }],
  }
  const volumeClaimTemplates = [claim('data', { storageClassName: 'local' })]
  const server = cluster.first
  await server.read(apply(workload('StatefulSet', 'db', pod, { volumeClaimTemplates })))
  await server.read(apply(balancer('db', 6379)))
  await untilOutside(redis(server.ipv4, 'SET answer 42'), /^\+OK/)
  await server.read('kubectl delete pod db-0')
  for (const host of [address, ...cluster.up.map(({ ipv4 }) => ipv4)])
    await untilOutside(redis(host, 'GET answer'), /^42/m)
})

test('a port that is taken gives an event, and SSH still answers', async () => {
  const server = cluster.first
  await server.read(apply(balancer('second', 6379)))
  await server.read(apply(balancer('ssh', 22)))
  await untilThere(server, "kubectl describe service second | grep 'taken by another Service'")
  await untilThere(
    server,
    "kubectl describe service ssh | grep 'port 22/TCP is taken on node1, node2, node3'",
  )
  await untilOutside(`timeout 5 bash -c 'head -n 1 </dev/tcp/${server.ipv4}/22'`, /^SSH-2/)
})

test('the data of a deleted claim is set aside', async () => {
  const [name] = await podNodes(cluster.first, 'app=db')
  await cluster.first.read('kubectl delete statefulset db; kubectl delete pvc data-db-0')
  const holder = cluster.up.find((node) => node.name === name) as TestNode
  await untilThere(
    holder,
    'ls /var/lib/cluster-os-apps/volumes/deleted/*_default_data-db-0_*/appendonlydir',
  )
  await asUser('other', 'kubectl delete pvc mine')
  await untilThere(holder, 'ls -d /shared/kubernetes/volumes/deleted/*_user-other_mine_*')
  await untilThere(cluster.first, 'test -z "$(kubectl get pv -o name 2>&1)"')
})

test('deploy keeps manifests and a chart applied, and uninstalls them', async () => {
  const node = cluster.first
  const value = 'kubectl -n notes get configmap notes -o jsonpath={.data.text}'
  await node.read(`cd /root; mkdir notes; helm create shop; sed -i 's/^replicaCount.*/replicaCount: 0/' shop/values.yaml
    kubectl create configmap notes --from-literal 'text={{ first }}' --dry-run=client -o yaml >notes/map.yaml`)
  for (const name of ['notes', 'shop']) await deploy(name)
  assert.equal(await node.read(value), '{{ first }}')
  await node.read('kubectl -n shop get deployment shop; kubectl -n notes delete configmap notes')
  // A round with the same files, as the 15-minute check makes one.
  for (const name of ['notes', 'shop']) await deploy(`${name} --force`)
  assert.equal(await node.read(value), '{{ first }}')
  assert.equal(
    await node.read(
      'helm -n shop history shop | grep -c deployed; helm -n shop history shop | wc -l',
    ),
    '1\n2',
  )
  await operator.operated('config set roles.notes.state off')
  await operator.operated('config set roles.shop.state off')
  assert.doesNotMatch(
    await node.read('helm list -Aq; kubectl -n notes get configmaps -o name'),
    /notes|shop/,
  )
})

test('selftest has its rows, and kubectl works in a notebook', async () => {
  const { stdout } = await cluster.first.sh('cluster-os selftest')
  assert.match(stdout, /^ok +Kubernetes volume .*class shared/m)
  assert.match(stdout, /^ok +ingress /m)
  const cell = "import subprocess; print(subprocess.getoutput('helm list -q'))"
  assert.equal(await runCell(cluster.first, 'kubernetes', cell, false), 'web')
})

test('demo loads an image of their own, which cannot take the name of another', async () => {
  await demo(`mkdir -p image/root; cd image; cp /bin/busybox root/; echo mine >root/note; tar -cf layer.tar -C root .
    printf '{"os": "linux", "architecture": "%s", "rootfs": {"type": "layers", "diff_ids": ["sha256:%s"]}}' \\
      $(dpkg --print-architecture) $(sha256sum <layer.tar | cut -c 1-64) >config.json
    echo '[{"Config": "config.json", "RepoTags": ["localhost/base:1"], "Layers": ["layer.tar"]}]' >manifest.json
    tar -czf '../my app.tgz' layer.tar *.json`)
  assert.match(
    (await asUser('demo', 'kubectl image load image/config.json app:1')).stderr,
    /not an OCI/,
  )
  assert.match(
    await demo("kubectl image load 'my app.tgz' app:1"),
    /node1 has.*node2 has.*node3 has/s,
  )
  const read = async (name: string, image: string, words: string): Promise<string> => {
    await demo(`kubectl run ${name} --restart Never --image ${image} --command -- ${words}
      kubectl wait --timeout 5m --for jsonpath={.status.phase}=Succeeded pod/${name}`)
    return demo(`kubectl logs ${name}`)
  }
  assert.equal(await read('own', 'localhost/user-demo/app:1', '/busybox cat /note'), 'mine')
  assert.equal(await read('base', 'localhost/base:1', 'echo base'), 'base')
  assert.match(await demo('kubectl image list'), /^localhost\/user-demo\/app:1 .*my app.tgz$/)
  await demo('kubectl delete pod own base; kubectl image remove app:1')
  await untilThere(cluster.first, 'test "$(ls /shared/kubernetes/images)" = nodes')
})

test("kubectl works on the operator's machine with the kubeconfig alone", async () => {
  const { folder } = cluster.started.lab
  const [kubectl, config] = [join(folder, 'kubectl'), join(folder, 'kubeconfig')]
  const path = await cluster.first.read('realpath /opt/cluster-os/kubernetes/bin/kubectl')
  await $`docker exec ${cluster.first.container} cat ${path} >${kubectl}; chmod +x ${kubectl}`
  const outside = $({ env: { ...process.env, HOME: join(folder, 'operator'), KUBECONFIG: config } })
  const ssh = `-i ${folder}/id_ed25519 -o UserKnownHostsFile=${folder}/known_hosts`
  const via = ['--via', `root@${cluster.first.ipv4}`, `--via-options=${ssh}`]
  await outside`${process.execPath} ${join(ROOT, 'agent/src/bin/cli.ts')} kubeconfig ${via} >${config}`
  const [, port] = /--tunnel=(\d+)/.exec(readFileSync(config, 'utf8')) ?? []
  try {
    assert.equal((await outside`${kubectl} get nodes -o name`).lines().length, 3)
    const inside = await outside`${kubectl} -n user-demo exec deployment/web -- echo inside`
    assert.equal(inside.stdout, 'inside\n')
  } finally {
    const [, pid] = /pid=(\d+)/.exec((await $`ss -Hltnp sport ${port}`).stdout) ?? []
    if (pid !== undefined) process.kill(Number(pid))
  }
})

test('a user who leaves the group loses the access', async () => {
  await cluster.first.read('cp /shared/kubernetes/access/other /root/kept')
  await cluster.first.read('kubectl --kubeconfig /root/kept get pods')
  assert.equal((await operator.operate("config set users.other.groups '[]'")).exitCode, 0)
  await untilThere(
    cluster.first,
    "kubectl --kubeconfig /root/kept get pods 2>&1 | grep -E 'Unauthorized|logged in'",
  )
})

test("the holder of the address is killed: the hub's URL works, and a pod has its data elsewhere", async () => {
  const holder = await cluster.leaderOf('address')
  const [node] = cluster.up.filter((each) => each !== holder) as [TestNode]
  const authority = join(mkdtempSync(join(tmpdir(), 'apps-')), 'ca.crt')
  await untilOutside(
    curl(`-k -o ${authority} -w '%{http_code}' https://${address}/hub/cluster.crt`),
    /^200$/,
  )
  const hub = async (): Promise<void> => {
    const named = `--resolve room.local:443:${address} https://room.local`
    for (const url of [`https://${address}`, `https://${address}:30443`, named]) {
      await untilOutside(curl(`--cacert ${authority} ${url}/hub/login`), /JupyterHub/)
    }
    await untilOutside(
      curl(`-i --resolve room.local:80:${address} http://room.local`),
      /: https:\/\/room/,
    )
  }
  await hub()
  const preference = {
    matchFields: [{ key: 'metadata.name', operator: 'In', values: [holder.name] }],
  }
  const pod = {
    affinity: {
      nodeAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }],
      },
    },
    containers: [
      container('hostname >>/data/pods; sync /data/pods; sleep inf', {
        volumeMounts: [{ name: 'data', mountPath: '/data' }],
      }),
    ],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
  }
  await demo(`${apply(claim('data'))}\n${apply(workload('Deployment', 'writer', pod))}`)
  const untilLines = (count: number) =>
    until(`${count} pods have written`, async () => {
      const read =
        'kubectl --request-timeout=10s exec "$(kubectl get pod -l app=writer --sort-by .metadata.creationTimestamp -o name | tail -n 1)" -- cat /data/pods'
      return (await asUser('demo', read, node)).stdout.match(/^writer-/gm)?.length === count
    })
  await untilLines(1)
  // A command can run in the pod before the kubelet has reported it as running.
  await until('the pod is reported', async () => (await podNodes(node, 'app=writer')).length > 0)
  assert.deepEqual(await podNodes(node, 'app=writer'), [holder.name])
  await cluster.kill(holder)
  await untilLines(2)
  await hub()
  await cluster.restart(holder)
})

test('switched off, it ends the ingress and the access, and keeps the volumes', async () => {
  await cluster.first.read('cp /shared/kubernetes/access/demo /root/kept')
  await operator.operated('config set roles.apps.state off')
  const refused = "kubectl --kubeconfig /root/kept get pods 2>&1 | grep -E 'Unauthorized|logged in'"
  await untilThere(cluster.first, refused)
  await untilOutside(`${curl(cluster.first.ipv4)}; echo $?`, /^7$/m)
  await cluster.first.read('test -s /shared/kubernetes/volumes/pvc-*/pods')
})

export { test as apps }
