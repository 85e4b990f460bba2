// (Campaign.) A cluster of one node whose only way out is the site's proxy. The second machine is the
// site: it runs tinyproxy, a time server and a web server with a certificate of its own.
import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { copyPacked, packedFor } from '../../lab/packed.ts'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { put } from './agents.ts'
import { Cluster } from './cluster.ts'
import { assertNothingPending } from './costs.ts'
import { Environments } from './environments.ts'
import type { TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/campus', { timeoutMs: 900_000, campaign: true })

const SERVICES = ['users', 'system', 'environments', 'tools']
/** This machine may itself be behind a proxy with an authority of its own. */
const LOCAL_AUTHORITIES = globSync('/usr/local/share/ca-certificates/*.crt').flatMap(
  (file) => readFileSync(file, 'utf8').match(/-+BEGIN CERT[^]*?END CERTIFICATE-+/g) ?? [],
)

const lab = new ServicesLab()
let site: TestNode

const fetchOf = (url: string): string =>
  `python3 -c 'import urllib.request as web; print(web.urlopen("${url}", timeout=60).status)'`
const check = () => lab.operate('upgrade --system --check')
const configure = (values: object): Promise<void> =>
  lab.operator.configure(['roles', 'system', 'vars'], JSON.stringify(values))
/** With -x it leaves the clock, which is this machine's, alone. */
const chronyd = (words = ''): string => `systemd-run -qG -u time chronyd -n -x ${words}`

test.before(async () => {
  const packed = await packedFor(SERVICES)
  lab.cluster = await Cluster.start(2, SERVICES.join(','))
  site = lab.nodes[1]
  await site.read(`set -e; cd /root; apt-get -qq update; apt-get -qqy install tinyproxy-bin
    printf 'Port 3128\\nTimeout 600\\nAllow ${lab.node.ipv4}\\nLogFile "/root/proxy.log"\\n' >proxy.conf
    systemd-run -qG tinyproxy -d -c /root/proxy.conf
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=site \
      -addext subjectAltName=IP:${site.ipv4} -keyout key -out crt
    systemd-run -qG openssl s_server -www -key /root/key -cert /root/crt -accept 443
    ${chronyd("'local stratum 2' 'allow all'")}`)
  await lab.node.read(`ip route flush default; ip -6 route flush default; : >/etc/resolv.conf
    sed -i /^pool/d /etc/chrony/chrony.conf; sed -i /-security/d /etc/apt/sources.list`)
  await copyPacked(lab.node, packed)
  await lab.cluster.join(lab.node)
  lab.operator = await Environments.on(lab.node, lab.cluster)
  await lab.cluster.ready('mesh')
  await lab.operator.operated('user add demo')
})

test.after(() => lab.cluster.started.remove())

test('without the settings, no archive is reached, and doctor misses a time source', async () => {
  assert.notEqual(
    (await lab.node.sh('apt-get --error-on=any -o Acquire::Retries=0 update')).exitCode,
    0,
  )
  assert.match((await lab.tryAs('demo', fetchOf(`https://${site.ipv4}`))).stderr, /VERIFY_FAILED/)
  await lab.node.read(chronyd())
  await untilThere(lab.node, "cluster-os doctor | grep 'no time server answers'")
})

test('a proxy with a password, and a private key as an authority, are refused', async () => {
  const wrong = { proxy: 'http://me:secret@proxy:3128', authorities: '"x PRIVATE KEY"' }
  for (const [name, value] of Object.entries(wrong)) {
    const set = await lab.operator.operate(`config set roles.system.vars.system_${name} ${value}`)
    assert.notEqual(set.exitCode, 0)
    assert.ok(set.stderr.includes(`system_${name}`), set.stderr)
  }
})

test("with them, the site's certificate is trusted, and its hosts are reached directly", async () => {
  await configure({
    system_proxy: `http://${site.ipv4}:3128`,
    system_no_proxy: [site.ipv4],
    system_time_servers: [site.ipv4],
    system_authorities: [await site.read('cat /root/crt'), ...LOCAL_AUTHORITIES].join('\n'),
  })
  assert.equal(await lab.as('demo', fetchOf(`https://${site.ipv4}`)), '200')
  await lab.node.read('systemd-run -qG python3 -m http.server -d /srv 8099')
  await untilThere(lab.node, fetchOf('http://node1:8099'))
  assert.equal(await lab.as('demo', fetchOf('http://node1:8099')), '200')
  await site.read(`! grep -e node1:8099 -e ${site.ipv4}:443 /root/proxy.log`)
})

test("chrony follows the site's time server, and steps a wrong clock at any time", async () => {
  assert.equal(await lab.node.read('chronyd -p | grep ^makestep | tail -n 1'), 'makestep 30 -1')
  await lab.node.read('systemctl restart time; chronyc waitsync 300 0 0 1')
  await untilThere(lab.node, `chronyc -c tracking | grep ,${site.ipv4},3,`)
  assert.doesNotMatch((await lab.node.sh('cluster-os doctor')).stdout, /time server/)
})

test('upgrade --system --check reaches the archive, and misses a source of security updates', async () => {
  await until('the check', async () => (await check()).includes('no source of security'), check)
  assert.doesNotMatch(await check(), /unknown/)
  await site.read('grep InRelease /root/proxy.log')
})

test("a user's pip and conda install", async () => {
  await untilThere(lab.node, 'micromamba --version')
  await lab.as('demo', 'pip install -q --user six; test -e .local/lib/*/*/six.py')
  await lab.as('demo', 'micromamba create -qy -n zones tzdata; test -d .conda/envs/zones/share')
})

test('env add builds, for the operator and for a user', async () => {
  await put(lab.node, Buffer.from('dependencies: [jq]\n'), '/srv/small.yml')
  await lab.node.read('chmod 644 /srv/small.yml')
  await lab.operator.operated('env add small /srv/small.yml')
  await lab.as('demo', 'cluster-os env add mine /srv/small.yml')
  for (const name of ['small', 'demo/mine'])
    assert.match(await lab.as('demo', `module load ${name}; jq -n 1; which jq`), /^1\n\/opt\//)
})

test("doctor names another machine that has the node's address", async () => {
  const doctor = async () => (await lab.node.sh('cluster-os doctor')).stdout
  assert.doesNotMatch(await doctor(), /address conflict:/)
  const mac = await site.read(
    `ip address add ${lab.node.ipv4}/32 dev eth0; cat /sys/class/net/eth0/address`,
  )
  assert.match(await doctor(), new RegExp(`address conflict: the machine ${mac} `))
  await site.read(`ip address del ${lab.node.ipv4}/32 dev eth0`)
})

test('removing the settings removes the proxy and the trust', async () => {
  await assertNothingPending(lab.node)
  await configure({})
  assert.doesNotMatch(await lab.as('demo', 'env; apt-config dump'), /3128/)
  assert.match((await lab.tryAs('demo', fetchOf(`https://${site.ipv4}`))).stderr, /VERIFY_FAILED/)
})

test.run()
