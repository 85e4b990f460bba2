// The system of the ready stick, as installed PCs that are containers. The fourth is the
// operator's laptop, and runs only ssh and scp. SERVICES= chooses fewer services.
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { choicesOf } from '../../../agent/src/cli/operator/cluster.ts'
import { newerPackage } from '../../../lab/agents.ts'
import { ensureDaemon } from '../../../lab/daemon.ts'
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { addDisk } from '../disks.ts'
import { attachNodes, nodesAt, type Started, startNodes, type TestNode } from '../nodes.ts'
import { untilThere } from '../wait.ts'
import {
  answer,
  answerSetup,
  askToJoin,
  choose,
  KEYS_PASSWORD,
  Laptop,
  runFirstCell,
  Terminal,
  typePasswords,
  USER_PASSWORD,
} from './keyboard.ts'
import { VM_LIMIT_MS } from './machine.ts'
import { addPacked, importRoot, pathIn } from './root-image.ts'
import { IMAGE, Workshop } from './workshop.ts'

const test = labSuite('lab/vm/ready-root', { timeoutMs: VM_LIMIT_MS })

const TAG = `cluster-os-lab:ready-root-${process.pid}`
const SERVICES = process.env['SERVICES'] || 'all'
const NEW_PASSWORD = 'the keys after a theft'
const LIVE_TERMS = '/var/lib/cluster-os-live/live.txt'
/** A backup holds the environments: 1.2 GiB with all services. */
const BACKUP_MIB = 3000

let shop: Workshop
let started: Started
let laptop: Laptop

const at = (position: number): TestNode => nodesAt(started, position)[0] as TestNode
const operate = (position: number, words: string, keys?: string) =>
  laptop.operate(at(position).ipv4, words, keys)
const welcome = (node: TestNode): Terminal =>
  new Terminal(node, `/usr/lib/cluster-os-image/welcome --services ${SERVICES}`)

async function cutPower(node: TestNode, screen: Terminal): Promise<Terminal> {
  await node.kill()
  await screen.exitCode
  await node.start()
  return welcome(node)
}

async function startPcs(): Promise<Started> {
  await ensureDaemon()
  const [root, added] = [shop.at('root'), shop.at('added')]
  addPacked(added, choicesOf({ services: SERVICES, verbosity: 0 }))
  writeFileSync(pathIn(added, 'var/lib/cluster-os-image/ready'), '')
  // As cloud-init does on an installed PC.
  writeFileSync(
    pathIn(added, 'etc/ssh/sshd_config.d/50-cloud-init.conf'),
    'PasswordAuthentication no\n',
  )
  await $`mount -o ro,loop,X-mount.mkdir ${IMAGE.live.root} ${root}`
  await importRoot(root, added, TAG)
  return startNodes(6, { image: TAG, isOffline: true })
}

test.before(async () => {
  shop = await Workshop.open(SERVICES)
  started = (await attachNodes(6)) ?? (await startPcs())
  laptop = new Laptop(at(4))
})

test.after(async () => {
  await started.remove()
  await $({ nothrow: true })`docker image rm ${TAG}`
  await shop.close()
})

test('wrong answers and two power cuts end in a cluster, whose root key is taken away', async () => {
  let screen = welcome(at(1))
  for (const wrong of ['klingon', 'de;reboot', 'nodeadkeys']) {
    await answer(screen, /Layout of the keyboard.*: /, wrong)
    await screen.expect(/There is no such layout/)
  }
  await answer(screen, /Layout of the keyboard.*: /, 'ch fr')
  await answer(screen, /Type yes to keep this layout: /, 'yes')
  await answer(screen, /Your choice: /, '1')
  assert.match(await at(1).read('cat /etc/default/keyboard'), /LAYOUT="ch"\nXKBVARIANT="fr"/)
  await answer(screen, /Name of the cluster[^\n]*\n/, 'a-slip')
  await screen.expect(/Login name/)
  screen = await cutPower(at(1), screen)
  await choose(screen, '1')
  await answerSetup(screen, false)
  await answer(screen, /New password of the keys of room: /, KEYS_PASSWORD)
  await answer(screen, /Confirm password: /, 'a slip')
  await screen.expect(/the passwords do not match/)
  await typePasswords(screen)
  await screen.expect(/Step \d+ of \d+: set the time zone/)
  screen = await cutPower(at(1), screen)
  await answer(screen, /Layout of the keyboard.*: /, '')
  await answer(screen, /Enter continues it: /, '')
  await answer(screen, /Password of the operator key: /, 'a wrong password')
  await screen.expect(/the password does not open/)
  await answer(screen, /Password of the operator key: /, KEYS_PASSWORD)
  await answer(screen, /New password of the user ada: /, USER_PASSWORD)
  await answer(screen, /Confirm password: /, USER_PASSWORD)
  const { shown } = await laptop.takeKeys(screen)
  assert.match(shown, /The root key is erased here[^]*room is set up, and ada can log in/)
  if (SERVICES === 'all') assert.match(shown, /hub: https:\/\/room\.local/)
  assert.equal(await screen.exitCode, 0)
  const search =
    "grep -rlsx 'kind: root' /root /etc /run/cluster-os* /var/lib/cluster-os-[ks]* /tmp"
  assert.equal((await at(1).sh(search)).stdout, '')
})

test('other PCs find the first, and join only when they are accepted', async () => {
  await operate(1, 'netboot start')
  await at(3).read(`install -D /dev/null ${LIVE_TERMS}`)
  const [second, borrowed] = [welcome(at(2)), welcome(at(3))]
  const fingerprints = [await askToJoin(second), await askToJoin(borrowed)]
  const listed = await operate(1, 'netboot list')
  for (const each of fingerprints) assert.match(listed, new RegExp(`${each} +waiting`))
  assert.equal(await at(2).read('ls /etc/cluster-os'), '')
  assert.match(
    await operate(1, 'netboot accept --all'),
    /is live, and this cluster takes only installed/,
  )
  await answer(second, /Enter shows the state of this PC: /, '')
  await at(3).read(`rm -r ${dirname(LIVE_TERMS)}`)
  const third = await cutPower(at(3), borrowed)
  await operate(1, `netboot accept ${await askToJoin(third)}`)
  await answer(third, /Enter shows the state of this PC: /, '')
  await untilThere(at(1), "cluster-os status | grep '3 of 3 nodes up'")
  await operate(1, 'status --wait')
})

test('with ssh and scp, the operator adds a class, sets up a backup, and upgrades', async () => {
  await laptop.node.read("printf 'Name,Email\\nLise Meitner,lise@example.edu\\n' >~/class.csv")
  await $`docker cp ${await newerPackage(IMAGE.deb, shop.folder)} ${laptop.node.container}:/root`
  await laptop.scp(`class.csv newer.deb ada@${at(2).ipv4}:`)
  const invitations = SERVICES === 'all' ? '' : '--url https://hub.example.edu'
  await operate(2, `course add physics class.csv --teachers ada --out links.csv ${invitations}`)
  await laptop.run(laptop.ssh(at(2).ipv4, 'sudo chown ada links.csv'))
  await laptop.scp(`ada@${at(2).ipv4}:links.csv .`)
  assert.match(await laptop.node.read('cat ~/links.csv'), /^"lise","Lise Meitner",.*#\S+/m)
  await untilThere(at(3), 'id lise')
  await addDisk(at(2), 'usb', BACKUP_MIB)
  assert.match(await operate(2, 'backup setup node2:/srv/usb/backup'), /backed up \d+ files/)
  await operate(2, 'upgrade newer.deb')
  for (const each of [1, 2, 3])
    assert.match(await at(each).read('dpkg-query -W cluster-os'), /\+newer$/)
})

test('the first PC dies, and a node that has run no command signs changes', async () => {
  await operate(1, 'seed create spare -o /run/spare.yml')
  await untilThere(at(3), 'cluster-os seed list | grep spare')
  await at(3).read('rm -r /root/.cluster-os')
  await at(1).kill()
  await untilThere(at(3), 'mountpoint /shared && ls /shared/home')
  const wrong = await laptop.try(laptop.ssh(at(3).ipv4, 'sudo cluster-os user add emmy'), 'wrong')
  assert.match(wrong.output, /the password does not open/)
  await operate(3, 'user add emmy')
  await untilThere(at(2), 'id emmy')
  assert.match(await operate(3, 'seed revoke spare'), /^accepted/m)
})

test("a configuration without the nodes' key does not remove it", async () => {
  await at(3).read('cluster-os config show | grep -v ^operator_key >/root/cluster.yml')
  await at(3).read("echo '# edited' >>/root/cluster.yml")
  await operate(3, 'config apply /root/cluster.yml')
  await untilThere(at(2), "cluster-os config show | grep '# edited'")
  assert.match(await at(2).read('cluster-os config show'), /^operator_key: /m)
})

test('the root key renews and replaces that key from a node, and status warns while it is there', async () => {
  await laptop.scp(`room/root.key ada@${at(3).ipv4}:/tmp`)
  const root = '--root-key /tmp/root.key'
  const [, day] =
    /valid until (\S+)/.exec(await operate(3, `operator renew --expires 700d ${root}`)) ?? []
  await untilThere(at(2), `cluster-os operator list | grep 'nodes-1: valid, until ${day}'`)
  assert.match((await at(3).sh('cluster-os status')).stdout, /the root key is on this member/)
  await at(3).read(`echo '${NEW_PASSWORD}' | install -m 600 /dev/stdin /run/new`)
  await operate(3, `operator store --new-password-file /run/new ${root}`)
  await untilThere(at(2), "cluster-os operator list | grep 'nodes-1: revoked'")
  await operate(2, 'user add marie', NEW_PASSWORD)
  await untilThere(at(3), 'id marie')
})

test("the operator's copy makes a workstation, which takes the nodes' key back", async () => {
  await laptop.node.read('mkdir -m 700 ~/.cluster-os; cp -a ~/room ~/.cluster-os')
  const via = `--via ada@${at(2).ipv4} --via-options=-oStrictHostKeyChecking=accept-new`
  assert.match(
    await laptop.run(`cluster-os operator withdraw ${via}`),
    /revoking the operator nodes-2/,
  )
  await untilThere(at(2), "cluster-os operator list 2>&1 | grep 'there is no cluster'")
  await laptop.run(`cluster-os user add rosalind ${via}`)
  await untilThere(at(3), 'id rosalind')
})

test('after all PCs are lost, a new cluster recovers the backup with the copy of the keys', async () => {
  await at(2).read('runuser -l lise -c "echo last words >thesis"')
  await operate(2, 'backup now', NEW_PASSWORD)
  await $`docker cp ${at(2).container}:/root/.cluster-os/room/recovery.json - | docker cp - ${at(4).container}:/root/room`
  await addDisk(at(5), 'usb', BACKUP_MIB)
  await $`docker exec ${at(2).container} tar -c /srv/usb/backup | docker exec -i ${at(5).container} tar -x -C /`
  for (const each of [2, 3]) await at(each).kill()
  const screen = welcome(at(5))
  await choose(screen, '1')
  await answerSetup(screen, false)
  await typePasswords(screen)
  await laptop.node.read('mv ~/room ~/old')
  await laptop.takeKeys(screen)
  await laptop.scp(`-r old ada@${at(5).ipv4}:/tmp`)
  await laptop.run(
    laptop.ssh(
      at(5).ipv4,
      'sudo install -D -t /root/.cluster-os/old /tmp/old/cluster.yml && sudo chmod 700 /root/.cluster-os/old',
    ),
  )
  await operate(
    5,
    'backup recover /tmp/old/recovery.json --cluster room --force --target node5:/srv/usb/backup',
  )
  assert.equal(await at(5).read('runuser -l lise -c "cat thesis"'), 'last words')
  await operate(5, 'user add dorothy --cluster room')
})

test('a live PC starts a cluster, whose root key is taken away later', async () => {
  await at(5).kill()
  await at(6).read(`install -D /dev/null ${LIVE_TERMS}`)
  const screen = welcome(at(6))
  await choose(screen, '1')
  await answerSetup(screen, true)
  await typePasswords(screen)
  await answer(screen, /The code in the file[^\n]*\n/, 'later')
  const shown = await answer(screen, /Enter shows the state of this PC: /, '')
  assert.match(shown, /The root key stays[^]*room is set up, and ada can log in/)
  const { stdout } = await at(6).sh('cluster-os status')
  assert.match(stdout, /the root key is on this member/)
  assert.match(stdout, /switching off loses all users/)
  await laptop.node.read('rm -rf ~/room')
  await laptop.takeKeys(
    new Terminal(at(6), 'cluster-os setup --here; read -p "Enter shows the state of this PC: " _'),
  )
  assert.doesNotMatch((await at(6).sh('cluster-os status')).stdout, /root key/)
  assert.match((await at(6).sh('cluster-os setup --here')).stderr, /a member of a cluster already/)
  if (SERVICES !== 'all') return
  assert.match(shown, /hub: https:/)
  await runFirstCell(at(6).ipv4)
})

test.run()
