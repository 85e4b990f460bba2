// Goal: a tunnel goes to the address of a member that this machine has a network for, and stays
// there while nothing changes. Method: the program behind cos0.service, with test files and stubs
// for `ip` and `wg`.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { suite } from '../../../harness.ts'

const test = suite('cluster/services/mesh/cos0mesh')

const SOURCE = resolve(import.meta.dirname, '../../../../tasks/wireguard/cos0-mesh')

const folder = mkdtempSync(join(tmpdir(), 'cos0mesh-'))
const at = (name: string): string => join(folder, name)
test.after(() => rmSync(folder, { recursive: true }))

function program(name: string, script: string): void {
  writeFileSync(at(name), `#!/bin/sh\n${script}\n`)
  chmodSync(at(name), 0o755)
}

program(
  'cos0-mesh',
  readFileSync(SOURCE, 'utf8')
    .replace('/etc/cluster-os/wireguard', folder)
    .replace('/run/cos0.endpoints', at('told'))
    .replace('/run/cos0.lock', at('lock'))
    .replace('/run/cos0.stepped', at('stepped'))
    .replaceAll('/sys/class/net', at('net')),
)
writeFileSync(at('cos0.key'), 'secret\n')
program('systemd-run', `echo "$*" >${at('timer')}`)

function setInterface(name: string, mtu: number, state = 'up'): void {
  mkdirSync(at(`net/${name}`), { recursive: true })
  writeFileSync(at(`net/${name}/mtu`), `${mtu}\n`)
  writeFileSync(at(`net/${name}/operstate`), `${state}\n`)
}
setInterface('lo', 65_536)
// One tunnel has a recent handshake and the right addresses.
program(
  'wg',
  `case "$*" in
  *latest-handshakes) echo "A $(($(date +%s) + 1))"; tail -n +2 ${at('dump')} 2>&- | cut -f 1,5;;
  *transfer) tail -n +2 ${at('dump')} 2>&- | cut -f 1,6,7;;
  *dump) cat ${at('dump')};;
  *allowed-ips) printf 'A\\t10.77.0.1/32\\nB\\t10.77.0.2/32\\n';;
  *listen-port) echo 51820;;
  *endpoint' 'unknown*) exit 1;;
  *private-key*) echo "$*" >${at('set')}; cat >${at('piped')};;
  set*) echo "$*" >>${at('set')};;
esac`,
)

/** What the system says of a way to an address, and of its neighbours on a link. */
function setNetwork(routes: Readonly<Record<string, string>>, neighbours = ''): void {
  const cases = Object.entries(routes).map(([host, way]) => `*' ${host}') echo "${host} ${way}";;`)
  const answers = `while read -r asked; do case "$asked" in ${cases.join(' ')} esac; done`
  const others = `*neigh*) printf "${neighbours}";; *address*) cat ${at('addresses')};;`
  const link = `link*) echo "$*" >${at('link')};;`
  program('ip', `case "$*" in *batch*) ${answers};; ${others} ${link} esac`)
  writeFileSync(at('addresses'), '3: cos0 inet 10.77.0.9/32\n3: cos0 inet6 fd00::9/128\n')
}

/** Members by their keys, with their places. */
function setPeers(peers: Readonly<Record<string, readonly string[]>>): void {
  const stanzas = Object.entries(peers).map(([key, places], at) => {
    const lines = places.map((place, at) => {
      const host = place.includes(':') ? `[${place}]` : place
      return `${at === 0 ? '' : '# '}Endpoint = ${host}:51820`
    })
    return `[Peer]\nPublicKey = ${key}\n${lines.join('\n')}\nAllowedIPs = 10.77.0.${at + 1}/32\n`
  })
  writeFileSync(at('cos0.conf'), `[Interface]\nListenPort = 51820\n\n${stanzas.join('\n')}`)
}

function call(word: string): string {
  const env = { ...process.env, PATH: `${folder}:${process.env['PATH']}` }
  const { status, stdout, stderr } = spawnSync(at('cos0-mesh'), [word], { env, encoding: 'utf8' })
  assert.equal(status, 0, stderr)
  return stdout
}

/** The endpoints that are set for the peers. */
function placesTold(): string[] {
  call('reload')
  return readFileSync(at('told'), 'utf8').trim().split('\n')
}

const ROUTED = 'via 10.0.0.1 dev eth0 src 10.0.0.9'
const NEAR = 'dev eth1 src 10.2.0.9'

test('a tunnel goes to the first address on a network of this machine, or else to the first', () => {
  setPeers({ A: ['10.1.0.5', '10.2.0.5'], B: ['10.1.0.6', '10.3.0.6'] })
  setNetwork({ '10.1.0.5': ROUTED, '10.2.0.5': NEAR, '10.1.0.6': ROUTED })
  assert.deepEqual(placesTold(), ['A 10.2.0.5:51820', 'B 10.1.0.6:51820'])
  assert.match(readFileSync(at('set'), 'utf8'), /peer A .*endpoint 10\.2\.0\.5:51820.* peer B /)
  assert.equal(call('differences'), '')
  setNetwork({ '10.1.0.5': NEAR, '10.2.0.5': NEAR })
  assert.equal(call('differences'), 'A 10.1.0.5:51820\nA 10.2.0.5:51820\n')
  assert.deepEqual(placesTold(), ['A 10.1.0.5:51820', 'B 10.1.0.6:51820'])
})

test('a peer that only the file has, or only the interface, is a difference', () => {
  setPeers({ A: ['10.1.0.5'], C: ['10.1.0.7'] })
  setNetwork({})
  placesTold()
  const differences = call('differences').trim().split('\n')
  assert.deepEqual(differences.toSorted(), ['B 10.77.0.2/32', 'C 10.77.0.2/32'])
})

test('an interface that is gone, or lacks one of its addresses, is a difference', () => {
  setPeers({ A: ['10.1.0.5'], B: ['10.1.0.6'] })
  setNetwork({})
  placesTold()
  for (const left of ['', '3: cos0 inet 10.77.0.9/32\n', '3: cos0 inet6 fd00::9/128\n']) {
    writeFileSync(at('addresses'), left)
    assert.equal(call('differences'), 'cos0 is gone, down or without its addresses\n')
  }
})

test('an address of one link has the interface by which it was heard, and keeps it', () => {
  setPeers({ A: ['fe80::5'], B: ['fd00::6', 'fe80::6'] })
  // The system names some interface for such an address, whether it is there or not.
  setNetwork({ 'fe80::5': 'from :: dev eth0 proto kernel' })
  assert.deepEqual(placesTold(), ['B [fd00::6]:51820'])
  setNetwork({ 'fd00::6': 'from :: dev eth0 proto kernel' }, 'fe80::5 dev lo lladdr 02:00 STALE\\n')
  assert.deepEqual(placesTold(), ['A [fe80::5%lo]:51820', 'B [fd00::6]:51820'])
  setNetwork({ 'fd00::6': 'from :: dev eth0 proto kernel' })
  assert.equal(call('differences'), '')
  // One that was unplugged is no way any more.
  writeFileSync(at('told'), 'A [fe80::5%gone0]:51820\nB [fd00::6]:51820\n')
  assert.deepEqual(placesTold(), ['B [fd00::6]:51820'])
})

test('who was heard stays where it spoke until its place is another', () => {
  setPeers({ A: ['10.1.0.5'], B: ['node-b'] })
  setNetwork({})
  assert.deepEqual(placesTold(), ['A 10.1.0.5:51820', 'B node-b:51820'])
  call('reload')
  const words = readFileSync(at('set'), 'utf8')
  assert.doesNotMatch(words, /endpoint 10\.1/)
  assert.match(words, /endpoint node-b:51820/)
})

test('the key reaches wg through a pipe, as AppArmor on Ubuntu demands', () => {
  call('reload')
  assert.match(readFileSync(at('set'), 'utf8'), /private-key \/dev\/stdin /)
  assert.equal(readFileSync(at('piped'), 'utf8'), 'secret\n')
})

test('a name that does not resolve costs only its own tunnel, and is tried again', () => {
  setPeers({ C: ['unknown'], D: ['10.1.0.6'], E: ['node-e'] })
  setNetwork({})
  call('reload')
  const words = readFileSync(at('set'), 'utf8')
  assert.match(words, /peer C .*allowed-ips.* peer D .*endpoint 10\.1\.0\.6:51820/)
  assert.match(words, /^set cos0 peer E endpoint node-e:51820$/m)
  assert.match(readFileSync(at('timer'), 'utf8'), /--on-active=60 .*cos0\.service/)
})

const second = (state: string): string => `10.2.0.5 dev eth1 lladdr 02:00 ${state}\\n`

test('a near address on the wrong wire gives way to one that answers, which then stays', () => {
  const routes = { '10.1.0.5': 'dev eth0 src 10.1.0.9', '10.2.0.5': NEAR }
  const failed = '10.1.0.5 dev eth0 FAILED\\n'
  setPeers({ A: ['10.1.0.5', '10.2.0.5'] })
  setNetwork(routes, failed + second('STALE'))
  assert.deepEqual(placesTold(), ['A 10.1.0.5:51820'])
  setNetwork(routes, failed + second('REACHABLE'))
  assert.match(call('differences'), /^A 10\.2\.0\.5:51820$/m)
  assert.deepEqual(placesTold(), ['A 10.2.0.5:51820'])
  setNetwork(routes, second('STALE'))
  assert.deepEqual(placesTold(), ['A 10.2.0.5:51820'])
  setNetwork(routes, `10.1.0.5 dev eth0 lladdr 02:01 REACHABLE\\n${second('STALE')}`)
  assert.deepEqual(placesTold(), ['A 10.1.0.5:51820'])
})

test('an interface without a cable is not near', () => {
  setInterface('eth2', 1500, 'down')
  setPeers({ A: ['10.1.0.5', '10.2.0.5'] })
  setNetwork({ '10.1.0.5': 'dev eth2 src 10.1.0.9', '10.2.0.5': NEAR })
  assert.deepEqual(placesTold(), ['A 10.2.0.5:51820'])
})

const mtuWith = (routes: Record<string, string>): string => {
  setNetwork(routes)
  call('reload')
  return readFileSync(at('link'), 'utf8')
}

test('the MTU follows the narrowest interface that a tunnel leaves by, at each reload', () => {
  setInterface('eth0', 9000)
  setInterface('eth1', 1400)
  setPeers({ A: ['10.1.0.5'], B: ['10.2.0.5'] })
  assert.equal(mtuWith({ '10.1.0.5': ROUTED, '10.2.0.5': NEAR }), 'link set cos0 mtu 1320\n')
  assert.equal(mtuWith({ '10.1.0.5': ROUTED, '10.2.0.5': ROUTED }), 'link set cos0 mtu 8920\n')
  assert.equal(mtuWith({}), 'link set cos0 mtu 1420\n')
})

test('routes that lack or are too many are told in one go, and the others not at all', () => {
  setPeers({ A: ['10.1.0.5'], B: ['10.1.0.6'] })
  program(
    'ip',
    `case "$*" in
  '-4 route show'*) printf '10.77.0.1 scope link\\n10.77.0.9 scope link\\n';;
  '-6 route show'*) echo 'fd00::9 metric 1024';;
  '-batch -') sort >>${at('routed')};;
esac`,
  )
  writeFileSync(at('routed'), '')
  call('reload')
  const told = ['del 10.77.0.9', 'del fd00::9', 'replace 10.77.0.2']
  const lines = told.map((words) => `route ${words} dev cos0 proto static\n`)
  lines.push('route replace unreachable 10.77.0.2 metric 4665000\n')
  assert.equal(readFileSync(at('routed'), 'utf8'), lines.join(''))
})

/** A line of `wg show cos0 dump`. */
const peer = (key: string, shakenAt: number, heardBytes: number): string =>
  `${key} (none) 10.1.0.5:7 10.77.0.1/32,fd00::1/128 ${shakenAt} ${heardBytes} 148 25`

test('of two whose greetings have crossed the one with the lesser key greets again at once', () => {
  setPeers({})
  setNetwork({})
  // This machine is B. C has crossed it, and so has A; D is not there, and E is well.
  const peers = [peer('A', 0, 148), peer('C', 0, 148), peer('D', 0, 0), peer('E', 9, 180)]
  writeFileSync(at('dump'), ['secret B 51820 off', ...peers, ''].join('\n').replaceAll(' ', '\t'))
  call('reload')
  rmSync(at('dump'))
  assert.equal(
    readFileSync(at('set'), 'utf8').replace(/.*\n/, ''),
    'set cos0 peer C remove peer C endpoint 10.1.0.5:7 allowed-ips 10.77.0.1/32,fd00::1/128 ' +
      'persistent-keepalive 25\n',
  )
})

test('a peer from which both handshake messages and no data have arrived is reset', () => {
  setPeers({})
  setNetwork({})
  const peers = [peer('A', 9, 240), peer('C', 9, 272)]
  writeFileSync(at('dump'), ['secret B 51820 off', ...peers, ''].join('\n').replaceAll(' ', '\t'))
  call('reload')
  rmSync(at('dump'))
  const [, reset = ''] = readFileSync(at('set'), 'utf8').split('\n')
  assert.deepEqual(reset.match(/\w remove/g), ['A remove'])
})

test('a peer whose last handshake stays in the future is a difference after three minutes', () => {
  setPeers({ A: ['10.1.0.5'], B: ['10.1.0.6'] })
  setNetwork({})
  const nowS = Math.floor(Date.now() / 1000)
  writeFileSync(at('dump'), `own\nB\t-\t-\t-\t${nowS + 3600}\t999\t999\n`)
  placesTold()
  assert.equal(call('differences'), '')
  utimesSync(at('stepped'), nowS - 300, nowS - 300)
  assert.equal(call('differences'), 'B\n')
  rmSync(at('dump'))
  assert.equal(call('differences'), '')
})

test.run()
