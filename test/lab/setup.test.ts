// (Campaign.) The first hour, on a terminal and from the installed package: `setup` takes three fresh
// Debian machines to a first job, and `report` packs their logs without the secrets planted there.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import { ensurePackage } from '../../lab/agents.ts'
import { SERVICES_BASE } from '../../lab/image.ts'
import { SMALL_RELEASE } from '../cli/image/small-release.ts'
import { labSuite } from '../harness.ts'
import { put } from './agents.ts'
import { LAB_LIMIT_MS, type Started, startNodes, type TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'
import { CTRL_C, type Reply, reply, Workstation } from './workstation.ts'

const test = labSuite('lab/setup', { timeoutMs: 2 * LAB_LIMIT_MS, campaign: true })

const SIGNED = '--password-file /root/password'
/** Plain words, which no pattern for keys would find. */
const CHOSEN = {
  operator: 'correct horse',
  login: 'mellow walrus',
  user: 'purple giraffe',
  wifi: 'quiet harbour',
  sealed: 'sleepy badger',
  replaced: 'former ferret',
  variable: 'plain penguin',
  proxy: 'tunnelotter',
  fileName: 'thesisdraft',
  fileText: 'dear diary',
  fullName: 'Augusta King',
  email: 'augusta@example.edu',
}

const LOGIN = [reply('SSH password', CHOSEN.login), reply('sudo password', CHOSEN.login)]
const KEY = reply('Password of the operator key', CHOSEN.operator)
const USER = [reply('New password of the user', CHOSEN.user), reply('Confirm', CHOSEN.user)]

let started: Started
let desk: Workstation
let [one, two, three, outsider] = [] as unknown as [TestNode, TestNode, TestNode, TestNode]
const secrets: Record<string, string> = { ...CHOSEN }

const interrupted = (...replies: Reply[]): Promise<string> =>
  desk.converse('cluster-os setup', replies, 130)

const ctrlCInDpkg = async (): Promise<string> => {
  await one.read("timeout 300 sh -c 'until test -e /usr/lib/cluster-os; do sleep 0.02; done'")
  return CTRL_C
}

const seedField = (name: string): string =>
  `mtype -i stick@@3M ::seed.yml | grep -oP '^${name}: \\K\\S+'`

/** Each line of the archive after its file's name. Fails if a secret is among them. */
async function readReport(on: Pick<TestNode, 'read'>, file: string): Promise<string> {
  const text = await on.read(`set -e; test $(stat -c %a ${file}) = 600; rm -rf cluster-os-report
    tar -xzf ${file}; rm ${file}; cd cluster-os-report; grep -ra ''`)
  const lines = Object.entries(secrets).flatMap(([kind, value]) =>
    value.split('\n').map((line) => ({ kind, line })),
  )
  assert.deepEqual(
    lines.filter(({ line }) => text.includes(line)),
    [],
  )
  return text
}

function assertHas(text: string, ...patterns: readonly RegExp[]): void {
  assert.deepEqual(
    patterns.filter((pattern) => !pattern.test(text)),
    [],
  )
}

/** Writes values to the log of a unit that a report reads, as a careless program would. */
async function leak(node: TestNode, values: readonly string[]): Promise<void> {
  await node.read(`printf 'leaked %s\\n' ${values.map(quoteWord).join(' ')} everything > /run/leak
    systemd-run -q --unit cluster-os-leak tail -f -n +1 /run/leak`)
  await untilThere(node, "journalctl -u cluster-os-leak | grep 'leaked everything'")
}

test.before(async () => {
  started = await startNodes(4, { base: SERVICES_BASE })
  ;[one, two, three, outsider] = started.nodes as [TestNode, TestNode, TestNode, TestNode]
  desk = await Workstation.start(started.lab)
  await desk.installTarball()
  await desk.read('rm .ssh/known_hosts; cp /mnt/lab/id_ed25519.pub .ssh')
  // As on a workstation that runs no Debian.
  await desk.read('mv /usr/bin/dpkg-deb /root')
  // As Debian's installer leaves a machine: one account, with a password for SSH and sudo.
  await three.read(`useradd -m -G sudo owner && echo 'owner:${CHOSEN.login}' | chpasswd
    printf 'Match User owner\\nPasswordAuthentication yes\\nPubkeyAuthentication no\\n' >> /etc/ssh/sshd_config
    systemctl restart ssh`)
})

test.after(async () => {
  await desk.remove()
  await started.remove()
})

test('unknown host keys and a machine that does not answer stop it before any change', async () => {
  const setup = `cluster-os setup --name lab --user alice --check --hosts root@${outsider.ipv4}`
  assert.match((await desk.sh(setup)).stderr, /the host keys were not accepted/)
  const { exitCode, stdout } = await desk.sh(`${setup},root@${one.ipv4}:23 --accept-host-keys`)
  assert.match(stdout, /^ +ok .*debian 13 on amd64, .*\n +FAILED .*ECONNREFUSED/m)
  assert.equal(exitCode, 2)
  const said = await desk.converse(setup, [
    reply('SSH key', 'none'),
    reply('Time zone', 'keep'),
    reply('What your site gives'),
  ])
  assert.match(said, /^\$ cluster-os join root@/m)
  await desk.read('test ! -e .cluster-os')
})

test('it checks the machines while it asks, and keeps the answers at Ctrl-C', async () => {
  await two.read("echo 'deb cdrom:[Debian]/ trixie main' > /etc/apt/sources.list.d/cd.list")
  const fix = (): Promise<string> => two.read('rm /etc/apt/sources.list.d/cd.list').then(() => '\r')
  const replies: Reply[] = [
    reply('Name of the cluster', 'room'),
    reply('ssh, stick or live', 'ssh'),
    reply('Machines', `root@${one.ipv4} ops@${two.ipv4}, owner@${three.ipv4}`),
    reply('Trust them', 'yes'),
    ...LOGIN,
    [/Machines.*: \n$/, fix],
    reply('first user', 'owner'),
    reply('first user', 'ada'),
    reply('SSH key'),
    [/Time zone.*: \n$/, CTRL_C],
  ]
  const said = await desk.converse('cluster-os setup --services users,slurm,system', replies, 130)
  const [, fingerprint = '?'] = (await one.read('ssh-keygen -lf /etc/ssh/*ed25519_key')).split(' ')
  assert.ok(said.includes(fingerprint), said)
  assert.match(said, /FAILED .*apt-get update fails: .*cdrom[^]*local account or group owner/)
})

test('it is interrupted while it creates the keys', async () => {
  const keys = [reply('password of the keys', CHOSEN.operator), reply('Confirm', CHOSEN.operator)]
  const zone = reply('Time zone', 'Asia/Kolkata')
  const said = await interrupted(...LOGIN, zone, ...keys, ...USER, [/cluster init/, CTRL_C])
  assert.match(said, /To continue: cluster-os setup/)
})

test('it is interrupted while dpkg installs the package', async () => {
  const said = await interrupted(...LOGIN, KEY, ...USER, [/building the package/, ctrlCInDpkg])
  assert.doesNotMatch(said, /cluster init/)
})

test('it is interrupted while the services start, and in each later step', async () => {
  for (const moment of [
    /slurm: applying/,
    /version 1 is propagating/,
    /version 2 is propagating/,
  ]) {
    await interrupted(...LOGIN, KEY, ...USER, [moment, CTRL_C])
  }
  await interrupted(...LOGIN, KEY, ...USER, [/^ok +membership/m, CTRL_C])
})

test('it ends with a first job, and the login that it names works', async () => {
  const said = await desk.converse('cluster-os setup', [...LOGIN, KEY])
  assert.match(said, /^Step 1 of 1: [^]*^ok +MPI job +allreduce of 3 ranks .* as ada$/m)
  const login = /Log in with (ssh \S+),/.exec(said)?.[1] ?? assert.fail(said)
  assert.equal(await desk.read(`${login} srun -N3 date +%z`), '+0530\n'.repeat(3))
  const hash = await two.read('getent shadow ada | cut -d : -f 2')
  assert.equal(
    await two.read(`perl -e 'print crypt shift, shift' '${CHOSEN.user}' '${hash}'`),
    hash,
  )
  await desk.read('test ! -e .cluster-os/setup.json')
})

test('it writes a stick, and finishes once it has the address of a member', async () => {
  await desk.read(`set -e; mv /root/dpkg-deb /usr/bin
    apt-get -qq update; apt-get -qy install fdisk dosfstools mtools
    ${SMALL_RELEASE}`)
  const flags = '--name room --image release/n.img.zst -o stick --wifi-ssid campus --user bob'
  const wifi = [reply('Wifi password', CHOSEN.wifi), reply('Confirm', CHOSEN.wifi)]
  const zone = reply('Time zone', 'UTC')
  await desk.converse(`cluster-os setup ${flags}`, [
    reply('SSH key'),
    zone,
    reply('What your site gives'),
    KEY,
    ...wifi,
  ])
  const addresses = [reply('Address', outsider.ipv4), reply('Address', one.ipv4)]
  const said = await desk.converse('cluster-os setup', [...addresses, KEY, ...USER])
  assert.match(said, /it has not joined[^]*^ok +MPI job .* as bob$/m)
  assert.equal(await three.read('date +%z'), '+0000')
})

test('a report has every member, and a machine without the package', async () => {
  await desk.converse(`cluster-os report -o report.tar.gz root@${outsider.ipv4}`, [KEY])
  assert.match((await desk.sh('cluster-os report -o report.tar.gz')).stderr, /already exists/)
  assertHas(
    await readReport(desk, 'report.tar.gz'),
    /^summary.txt:4 of 4 machines$/m,
    /^runs.txt:.*up to date on node/m,
    /^nodes\/node1\/status.txt:.*3 of 3 nodes up/m,
    /^nodes\/node1\/config.txt:.*"system_timezone"/m,
    /^nodes\/node2\/versions.txt:slurmd\s+\d/m,
    /^nodes\/node2\/logs\/slurmd.txt:.*slurmd version/m,
    /^nodes\/node3\/logs\/cluster-os.txt:.*is alive id=ed25519:\w{64}/m,
    /^nodes\/[\d.]+\/hardware.txt:MemTotal/m,
  )
})

test('secrets of every kind are planted in files, logs and a failed task', async () => {
  const task = `{ name: Break, shell: "echo boom {{ phrase }} ${CHOSEN.replaced} >&2; exit 3" }`
  const set = `cluster-os config set --no-wait ${SIGNED}`
  await desk.read(`set -e; mkdir -p bad/tasks; echo '- ${task}' > bad/tasks/main.yml
    cluster-os deploy bad --no-wait -e 'phrase=${CHOSEN.variable}' ${SIGNED}`)
  const change = (command: string): Promise<string> =>
    desk.read(`for try in $(seq 60); do ${command} && exit; sleep 1; done; exit 1`)
  for (const value of [CHOSEN.replaced, CHOSEN.sealed]) {
    await desk.read(`echo ${value} > value`)
    await change(`${set} roles.bad.secrets.word $(cluster-os config seal value)`)
  }
  const person = `--comment '${CHOSEN.fullName}' --email ${CHOSEN.email}`
  await change(`cluster-os user add bob ${person} ${SIGNED}`)
  await change(`cluster-os user invite bob --url https://hub.invalid --out links ${SIGNED}`)
  const sources: [string, Pick<TestNode, 'read'>, string][] = [
    ['admission', desk, seedField('admission')],
    ['discovery', desk, seedField('discovery')],
    ['invitation', desk, "grep -oP 'invite#\\K\\w+' links"],
    ['operator key', desk, "grep -ohP '^ciphertext: \\K.+' .cluster-os/room/*.key"],
    ['sealed text', one, "cluster-os config show | grep -oP 'sealed:1:\\K[\\w-]+'"],
    ['identity', one, 'head -c 32 /var/lib/cluster-os/identity/seed | base64'],
    ['WireGuard', one, 'cluster-os key wireguard'],
    ['munge', one, 'cat /etc/munge/munge.key'],
    ['generated', one, `grep -rhoP '"value":"\\K\\w{64}' /var/lib/cluster-os/state`],
    ['host key', one, 'cat /etc/ssh/ssh_host_ed25519_key'],
    ['hash', one, 'getent shadow ada | cut -d : -f 2'],
  ]
  for (const [kind, on, script] of sources) secrets[kind] = (await on.read(script)).trim()
  const { sealed, replaced, variable, fullName, email, proxy, fileName, fileText } = CHOSEN
  const inContext = [`http://me:${proxy}@proxy.invalid`, `password=${CHOSEN.user}`]
  const found = sources.map(([kind]) => secrets[kind] ?? '')
  for (const node of [one, three]) {
    await leak(node, [sealed, replaced, variable, fullName, email, ...inContext, ...found])
  }
  // A job logs under slurmd's unit.
  await one.read(`su - ada -c "echo ${fileText} > ${fileName}
    srun -w node1 sh -c '(cat ${fileName}; sleep 1) | logger'"`)
  await untilThere(one, `journalctl -u slurmd | grep '${fileText}'`)
  await untilThere(one, `cluster-os logs bad | grep '${variable}'`)
})

test('a node that cannot join reports why, without its seed', async () => {
  const seed = (await desk.read('mtype -i stick@@3M ::seed.yml')).replace('ipv4:', 'ipv5:')
  await put(outsider, Buffer.from(seed), '/root/seed.yml')
  await put(outsider, readFileSync(await ensurePackage()), '/root/node.deb')
  await outsider.read(`set -e; cd /root; dpkg -i *.deb
    install -m 600 seed.yml /etc/cluster-os/seed.yml`)
  await untilThere(outsider, 'journalctl -u cluster-os | grep ipv5')
  await leak(outsider, [CHOSEN.wifi, seed])
  assert.match((await outsider.sh("su - ops -c 'cluster-os report'")).stderr, /only root can/)
  await outsider.read('cluster-os report')
  assertHas(
    await readReport(outsider, 'cluster-os-report-*.tar.gz'),
    /^nodes\/node4\/doctor.txt:.*ipv5/m,
    /^nodes\/node4\/logs\/cluster-os.txt:.*ipv5/m,
    /leaked everything/,
  )
})

test('on a member without the operator key, it reports that node and names the others', async () => {
  await one.read('cluster-os report -o own.tar.gz')
  const text = await readReport(one, 'own.tar.gz')
  assertHas(text, /leaked everything/, /^summary.txt:node2 \(alive\) is missing/m)
})

test('with one node down, the report has the others and none of the secrets', async () => {
  await two.kill()
  await untilThere(one, "cluster-os members | grep '^node2 .*dead'")
  await desk.converse(`cluster-os report root@${outsider.ipv4}`, [KEY])
  const text = await readReport(desk, 'cluster-os-report-*.tar.gz')
  assertHas(text, /^summary.txt:node2 \(dead\) is missing/m, /boom <redacted>/, /ipv5/)
  assert.equal(text.match(/leaked everything/g)?.length, 3)
})

test('with every agent stopped, it reads the machines that it remembers', async () => {
  for (const node of [one, three]) await node.read('systemctl stop cluster-os')
  await desk.read('cluster-os report -o down.tar.gz')
  const text = await readReport(desk, 'down.tar.gz')
  assertHas(text, /the list of members is missing/, /the agent is not running/, /leaked everything/)
})

test.run()
