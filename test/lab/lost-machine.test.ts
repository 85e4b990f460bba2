// (Campaign.) A server is stolen and revoked. The commands that `revoke` lists are run as printed,
// and what the thief has then opens nothing.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { runCell, untilServers } from './kubernetes.ts'
import { LAB_LIMIT_MS, type TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/lost-machine', { timeoutMs: LAB_LIMIT_MS, campaign: true })

const lab = new ServicesLab()
const STATE = '/var/lib/cluster-os-kubernetes'
const SIGNED = 'export CLUSTER_OS_PASSWORD_FILE=/root/password'
const SITE_ROLE = `mkdir -p /root/site; cd /root/site
  echo '{name: site, version: 1.0.0, secrets: {lasting: {kind: base64, rotate: never}}}' > role.yml
  echo '[{hosts: all, gather_facts: false, tasks: [{copy: {dest: /root/secrets, mode: "0600",
    content: "{{ cluster_os_secrets | to_json }}"}}]}]' > site.yml`

const operate = (script: string): Promise<string> =>
  lab.node.read(`set -e; cd /root; ${SIGNED}; ${script}`)
const survivor = (): TestNode => lab.nodes[1]
const target = (): string => `sftp://ops@${survivor().ipv4}/var/tmp/backup`
const open = (text: string) =>
  survivor().sh(`RESTIC_PASSWORD=${text} restic -r /var/tmp/backup --no-cache --no-lock snapshots`)
const secrets = async () =>
  JSON.parse(await survivor().read('cat /root/secrets')) as Record<string, string>

/** The listed command that has these words. */
async function listed(words: string): Promise<string> {
  const lines = (await operate('cluster-os revoke --secrets')).split('\n')
  return lines.find((line) => /^ {4}/.test(line) && line.includes(words)) ?? assert.fail(words)
}

/** Creates a key that the SFTP server accepts, in place of the one before. */
async function newKey(name: string): Promise<void> {
  const key = await operate(`rm -f ${name}; ssh-keygen -qN '' -f ${name}; cat ${name}.pub`)
  await survivor().read(`mkdir -p ~ops/.ssh; echo '${key}' > ~ops/.ssh/authorized_keys`)
}

test.before(() => lab.start('users,shared,environments,kubernetes,jupyterhub'))
test.after(() => lab.cluster.started.remove())

test('revoke lists the secrets that stay, and none that the cluster replaces', async () => {
  await newKey('first-key')
  await operate(`mkdir -p .ssh; ssh-keyscan ${survivor().ipv4} > .ssh/known_hosts
    cluster-os backup setup ${target()} --ssh-key first-key
    (${SITE_ROLE}); cluster-os deploy site --no-wait; echo first > token`)
  await untilThere(lab.node, 'test -e /root/secrets')
  await operate('cluster-os config set roles.site.secrets.token $(cluster-os config seal token)')
  await untilServers(lab.cluster, 3)
  await lab.cluster.kill(lab.nodes[2])
  const commands = (await operate('cluster-os revoke node3')).match(
    /(?<=^ {4}cluster-os )\S+ \S+/gm,
  )
  assert.deepEqual(commands, [
    'seed revoke',
    'backup setup',
    'backup rotate-password',
    'kubernetes rotate-keys',
    'config set',
    'config set',
    'user invite',
  ])
})

test('the seed is revoked, and its other nodes stay', async () => {
  assert.match(await operate(await listed('seed revoke')), /^accepted/m)
  assert.doesNotMatch(await operate('cluster-os revoke --secrets'), /seed/)
  await lab.cluster.ready('users')
})

test('the backups get a new key and password, and the old password opens nothing', async () => {
  const recovery = '.cluster-os/*/recovery.json'
  const password = (): Promise<string> => operate(`grep -oP '"password": "\\K\\w+' ${recovery}`)
  const stolen = await password()
  await operate(`cp ${recovery} stale.json`)
  await newKey('second-key')
  await operate(
    (await listed('--ssh-key')).replace('TARGET', target()).replace('FILE', 'second-key'),
  )
  await operate(await listed('rotate-password'))
  assert.match((await open(stolen)).stderr, /wrong password/)
  assert.match((await open(await password())).stdout, /^2 snapshots/m)
  // Another operator still has the old file. A new target must not get its password.
  await operate(`cluster-os backup setup ${target()}2 --ssh-key second-key --out stale.json`)
  await operate(`grep -q ${await password()} stale.json; grep -q ${stolen} stale.json-*`)
})

test("Kubernetes and the hub get new keys, and keep the cluster's objects", async () => {
  const keys = `cd ${STATE}/server; sha256sum ca.key etcd.key proxy.key accounts.key
    kubectl -n jupyter get secret hub -o jsonpath='{.data.cookie}'; echo
    kubectl -n jupyter get secret hub-authority -o jsonpath='{.data.authorities}'`
  const token = `{"apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/service-account-token",
    "metadata": {"name": "token", "annotations": {"kubernetes.io/service-account.name": "default"}}}`
  const asThief = `curl -sk -o /dev/null -w '%{http_code}' --cert /root/stolen.pem https://127.0.0.1:6443/api`
  await lab.cluster.ready('jupyterhub')
  await operate(`cp ${STATE}/kubectl.pem stolen.pem; echo '${token}' | kubectl apply -f -
    kubectl get secret own || kubectl create secret generic own`)
  assert.equal(await operate(asThief), '200')
  const before = (await survivor().read(keys)).split('\n')
  const [, words = ''] = /cluster-os (.*) --via/.exec(await listed('rotate-keys')) ?? []
  await lab.fromOutside(...words.split(' '))
  const hub = `curl -sfk -m 5 ${lab.hubUrl}/hub/cluster.crt -o /root/hub.crt &&
    curl -sf -m 5 --cacert /root/hub.crt ${lab.hubUrl}/hub/health`
  await untilThere(lab.node, hub)
  await untilThere(survivor(), hub)
  await lab.cluster.ready('kubernetes')
  await lab.cluster.ready('jupyterhub')
  const after = await lab.node.read(keys)
  assert.deepEqual(
    before.filter((line) => after.includes(line)),
    [],
  )
  assert.equal(await operate(asThief), '401')
  assert.equal(await operate('kubectl get secrets -o name'), 'secret/own')
  assert.match(await runCell(lab.node, 'kubernetes', 'print(6 * 7)', false), /42/)
})

test("a site role's sealed and generated secrets are replaced", async () => {
  const { lasting } = await secrets()
  await operate(`echo second > token; ${(await listed('secrets.token')).replace('FILE', 'token')}`)
  await operate(await listed('secrets.lasting'))
  const now = await secrets()
  assert.equal(now['token'], 'second')
  assert.match(now['lasting'] ?? '', /^[\w+/]{43}=$/)
  assert.notEqual(now['lasting'], lasting)
})

test("users' passwords end", async () => {
  const hasHash = "getent shadow demo | grep -q ':\\$'"
  await survivor().read(hasHash)
  assert.match(await operate(await listed('user invite')), /^invitations: /m)
  await untilThere(survivor(), `! ${hasHash}`)
})

test.run()
