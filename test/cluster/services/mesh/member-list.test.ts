// The agent's list of members, and what agent/package/mesh-members makes of it on copies of a
// node's files. test/lab/mesh-members.test.ts has the tunnels and the kernel's sets.
import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type LiveMember, peersOf } from '../../../../agent/src/cluster/node/live-inventory.ts'
import { ListFile, memberList } from '../../../../agent/src/cluster/services/mesh/member-list.ts'
import { ROOT } from '../../../../lab/site.ts'
import { callCli } from '../../../cli/call.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/services/mesh/member-list')

const folder = fs.mkdtempSync(join(tmpdir(), 'member-list-'))
test.after(() => fs.rmSync(folder, { recursive: true }))
const at = (name: string): string => join(folder, name)
const read = (name: string): string => fs.readFileSync(at(name), 'utf8')

const PROGRAM = fs
  .readFileSync(join(ROOT, 'agent/package/mesh-members'), 'utf8')
  .replaceAll(/^(\w+)=\/(?:etc|run)\/(?:.*\/)?/gm, `$1=${folder}/`)
  // The machine that runs the test may be a member.
  .replaceAll('inet cluster_os', 'inet cluster_os_test')
fs.writeFileSync(at('program'), PROGRAM)

const call = (words: string, input = '') =>
  spawnSync('sh', [at('program'), ...words.split(' ')], { input, encoding: 'utf8' })

function done(words: string, input = ''): string {
  const { status, stdout, stderr } = call(words, input)
  assert.equal(status, 0, stderr)
  return stdout
}

const APPLY = '--port 51820 --diff peers firewall names'
const keyOf = (index: number): string => Buffer.alloc(32, index).toString('base64')

const member = (index: number, more: Partial<LiveMember> = {}): LiveMember => ({
  id: `ed25519:${String(index).repeat(64)}`,
  state: 'alive',
  hostname: `pc${index}`,
  roles: [],
  isSelf: index === 1,
  addresses: [`192.0.2.${index}:4665`, `[fe80::${index}]:4665`, `[2001:db8::${index}]:4665`],
  wireguardKey: keyOf(index),
  overlayIpv4: `10.9.0.${index}`,
  overlayIpv6: `fd00::${index}`,
  overlayNetwork: '10.9.0.0/16',
  ...more,
})

const NAMES = ['10.9.0.1 pc1', '10.9.0.2 pc2']
const HOSTS = '127.0.0.1 localhost\n127.0.1.1\tpc1.school.edu PC1 pc1\n10.0.0.2 pc2 pc22\n'
const HOSTS_OF_MEMBER = `# BEGIN cluster-os
10.9.0.1 pc1
10.9.0.2 pc2
10.9.0.1 pc1.school.edu
# END cluster-os
127.0.0.1 localhost
127.0.1.1\tpc1.school.edu.outside-mesh PC1.outside-mesh pc1.outside-mesh
10.0.0.2 pc2.outside-mesh pc22
`

function list(members: readonly LiveMember[], names: readonly string[] = NAMES): void {
  assert.ok(new ListFile(at('mesh.members')).save(memberList(members, names)))
}

function fresh(hosts = HOSTS): void {
  for (const name of fs.readdirSync(folder)) if (name !== 'program') fs.rmSync(at(name))
  fs.writeFileSync(at('hostname'), 'pc1.school.edu\n')
  fs.writeFileSync(at('hosts'), hosts, { mode: 0o644 })
  list([member(1), member(2)])
}

test('the peers are, to the byte, those that the playbook writes for a host without a list', async () => {
  fresh()
  const leader = member(2, { serviceAddresses: ['10.9.7.7', '10.9.8.8'] })
  const members = [member(4, { state: 'left' }), member(3, { state: 'dead' }), leader, member(1)]
  list(members)
  done(APPLY)
  const src = join(ROOT, 'tasks/wireguard/cos0.conf.j2')
  const tasks = [{ template: { src, dest: at('played') } }]
  const vars = {
    mesh_port: 51820,
    cluster_os_node: member(1).id,
    cluster_os_peers: peersOf(members),
    mesh_services: { [leader.id]: leader.serviceAddresses },
  }
  fs.writeFileSync(
    at('p.yml'),
    JSON.stringify([{ hosts: 'all', gather_facts: false, vars, tasks }]),
  )
  const { exitCode, stdout } = await callCli([
    'run',
    at('p.yml'),
    '-i',
    'localhost,',
    '-c',
    'local',
  ])
  assert.equal(exitCode, 0, stdout)
  assert.equal(read('cos0.conf'), read('played'))
  const elements = [1, 2, 3].flatMap((n) => [`ip { 192.0.2.${n} }`, `ip6 { fe80::${n} }`])
  assert.deepEqual(read('members.nft').match(/(?<=members_).*/g), elements)
})

test('members lose their other addresses, and get them back when no service is on', () => {
  fresh()
  const mode = fs.statSync(at('hosts')).mode
  done(APPLY)
  assert.equal(read('hosts'), HOSTS_OF_MEMBER)
  assert.equal(fs.statSync(at('hosts')).mode, mode)
  assert.equal(done(APPLY), '')
  list([member(1)], [])
  done(APPLY)
  assert.equal(read('hosts'), HOSTS)
})

test("the machine's own lines stay: above the block, after a lone marker, and behind a link", () => {
  fresh(`10.0.0.7 pc2\n${HOSTS_OF_MEMBER}`)
  done(APPLY)
  assert.equal(read('hosts'), `10.0.0.7 pc2\n${HOSTS_OF_MEMBER}`)
  fresh('# BEGIN cluster-os\n10.0.0.7 printer')
  fs.renameSync(at('hosts'), at('real'))
  fs.symlinkSync(at('real'), at('hosts'))
  done(APPLY)
  assert.match(read('real'), /^# END cluster-os\n# BEGIN cluster-os\n10.0.0.7 printer\n/m)
  assert.equal(done(APPLY), '')
})

test('without names, a hosts file that lacks its last newline, or is missing, is left alone', () => {
  fresh('127.0.0.1 localhost')
  list([member(1)], [])
  assert.equal(done('--port 1 --diff names'), '')
  fs.rmSync(at('hosts'))
  assert.equal(done('--port 1 --diff names'), '')
})

test('a dry run prints what the run then changes, and a preview reads its own list', () => {
  fresh()
  const predicted = done('--port 51820 --check')
  assert.match(predicted, /^\+10.9.0.2 pc2$/m)
  assert.deepEqual([read('hosts'), fs.existsSync(at('cos0.conf'))], [HOSTS, false])
  assert.equal(done(APPLY), predicted)
  assert.match(done('--stdin', memberList([member(1), member(2)], [])), /^-10.9.0.2 pc2$/m)
  assert.equal(done('--check'), '')
})

test("another node's invalid values are left out, and the rest is applied", () => {
  fresh()
  const members = [
    member(1),
    member(2, { addresses: ['192.0.2.2:1', '999.0.0.1:1'], serviceAddresses: ['0.0.0.0/0'] }),
    member(3, { wireguardKey: `${keyOf(3)}\nPostUp = id`, addresses: ['192.0.2.2:1'] }),
    member(4, { addresses: ['$(id) }:1'] }),
    member(5, { id: 'x y', addresses: ['192.0.2.2:1'] }),
  ]
  list(members, ['10.9.0.2 pc2', '10.9.0.3 a\n1.1.1.1 b', '10.9.0.4 {{ 1 }}', '10.9 pc5'])
  assert.deepEqual(read('mesh.members').split('\n').slice(2, -1), [
    `peer ${member(2).id} ${keyOf(2)} 192.0.2.2 10.9.0.2/32,fd00::2/128`,
    ...['192.0.2.1', 'fe80::1', '192.0.2.2'].map((host) => `lan ${host}`),
    'name 10.9.0.2 pc2',
  ])
  done(APPLY)
})

test('the program refuses a list of another version or with an invalid line, and writes nothing', () => {
  const lines = [
    'lan 1.1.1.1 }; flush ruleset',
    'name 10.9.0.2 a b',
    'peer ed25519:1 a= :: ::',
    '?',
  ]
  for (const text of ['', 'version 2\n', ...lines.map((line) => `version 1\n${line}\n`)]) {
    fresh()
    fs.writeFileSync(at('mesh.members'), text)
    assert.match(call(APPLY).stderr, /list of members is not valid/, text)
    assert.deepEqual([read('hosts'), fs.existsSync(at('cos0.conf'))], [HOSTS, false])
  }
})

test('a caller that has waited for the lock applies the newest list', async () => {
  fresh()
  const holder = spawn('flock', [at('cos0.lock'), 'sh', '-c', 'echo held; cat'])
  await once(holder.stdout, 'data')
  const waiting = spawn('sh', ['-x', at('program'), ...APPLY.split(' ')])
  const ended = once(waiting, 'close')
  let trace = ''
  await new Promise<void>((resolve) => {
    waiting.stderr.on('data', (chunk) => (trace += chunk).includes('flock 9') && resolve())
  })
  list([member(1), member(3)])
  holder.stdin.end()
  waiting.stdout.resume()
  assert.deepEqual(await ended, [0, null])
  assert.deepEqual(read('cos0.conf').match(/(?<=PublicKey = ).*/g), [keyOf(3)])
})

test('drift is a change of what was applied, and not a newer list or a line of the machine', () => {
  const changes = [
    () => fs.rmSync(at('members.nft')),
    () => fs.chmodSync(at('cos0.conf'), 0o666),
    () => fs.writeFileSync(at('hosts'), HOSTS),
  ]
  for (const change of changes) {
    fresh()
    done(APPLY)
    fs.copyFileSync(at('mesh.members'), at('cos0.members'))
    list([member(1), member(3)])
    fs.appendFileSync(at('hosts'), '10.0.0.7 printer\n')
    assert.equal(done('--drift'), 'port 51820\n')
    change()
    assert.match(done('--drift'), / differs at /)
  }
})

test.run()
