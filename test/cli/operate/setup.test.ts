// setup's questions, checks and saved answers, with a stick in a file. test/lab/setup has machines.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import type { HostFacts } from '../../../agent/src/cli/setup/conflicts.ts'
import type { Dialog } from '../../../agent/src/cli/setup/dialog.ts'
import { firstUseSteps } from '../../../agent/src/cli/setup/first-use.ts'
import { problemsOf } from '../../../agent/src/cli/setup/hosts.ts'
import { checkSpace } from '../../../agent/src/cli/setup/workstation.ts'
import { parseSeed } from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { requestLines } from '../../../tasks/address/commands/address.ts'
import { ensurePrograms } from '../../../tooling/programs.ts'
import { suite } from '../../harness.ts'
import { callCli } from '../call.ts'
import { SMALL_RELEASE, STICK_TOOLS } from '../image/small-release.ts'
import { at, call, done, failed, home, listing, PASSWORD, WITH, withHome } from '../operator.ts'

const test = suite('cli/operate/setup')
withHome(test)

const STICK = 'setup --name room --image HOME/release/n.img.zst -o HOME/stick --user ada'
const STATE = at('.cluster-os/setup.json')
const WIFI = "it's #1: {wifi}"
const sh = (script: string): string =>
  execFileSync('sh', ['-c', script], { cwd: home, encoding: 'utf8' })
const seedOnStick = () => parseSeed(sh('mtype -i stick@@3M ::seed.yml'), 'seed.yml')
const environment = (name: string): string | undefined => (name === 'HOME' ? home : undefined)

test.before(() => ensurePrograms(STICK_TOOLS))
test.before.each(() => {
  sh(`${SMALL_RELEASE}; mkdir .ssh; echo ssh-ed25519 AAAA > .ssh/id_ed25519.pub`)
})

test('with flags alone it writes a stick for the tested combination, then wants a node', async () => {
  const said = await done(`${STICK} ${WITH}`)
  assert.match(said, /^\$ cluster-os cluster init --name room --kubernetes upstream/m)
  assert.doesNotMatch(said, /To add nodes|Copy it to/)
  const { services, wifi, sshKeys } = seedOnStick()
  assert.ok(services?.includes('kubernetes-upstream'))
  assert.deepEqual([wifi, sshKeys], ['off', ['ssh-ed25519 AAAA']])
  assert.ok(!existsSync(/--seed (\S+)/.exec(said)?.[1] ?? '/'), 'the seed was left behind')
  assert.match((await failed('setup')).message, /setup needs --node/)
})

test('a new cluster gets science from its stick or by a step, unless it is left out', async () => {
  await done(`${STICK} ${WITH}`)
  const { services = [] } = seedOnStick()
  assert.ok(services.includes('environment-science'))
  const target = { name: 'room', clusterId: undefined, services, distribution: '', words: [] }
  const adds = (method: string): boolean =>
    firstUseSteps(target, 'node', { flags: {}, state: { answers: { method } } } as Dialog).some(
      ({ argv }) => argv.join(' ').includes('env add science'),
    )
  assert.deepEqual([adds('ssh'), adds('stick')], [true, false])
  await done(`${STICK} ${WITH} --restart --name bare --no-science --force`)
  assert.equal(seedOnStick().services?.includes('environment-science'), false)
})

test('it sets the title of a cluster that it has created, and of no other', async () => {
  for (const [name, count] of [
    ['room', 1],
    ['lab', 0],
  ] as const) {
    await done(`${STICK} ${WITH} --restart --name ${name} -o HOME/${name}.img`)
    const state = { ...(JSON.parse(readFileSync(STATE, 'utf8')) as object), answers: {} }
    const target = { name, clusterId: 'id', services: ['jupyterhub'], distribution: '', words: [] }
    const steps = firstUseSteps(target, 'node', { state } as Dialog)
    assert.equal(steps.filter(({ argv }) => argv.includes(`"${name}"`)).length, count)
  }
})

test('what the site gives becomes the settings, and the lines for its IT desk', async () => {
  const services = ['address']
  const settings = (name: string, address: string): string[] => {
    const target = { name, clusterId: undefined, services, distribution: '', words: [] }
    const dialog = { flags: {}, state: { answers: { address } } } as Dialog
    const steps = firstUseSteps(target, 'node', dialog).map(({ argv }) =>
      argv.slice(1, -2).join(' '),
    )
    assert.equal(steps.at(-1), 'address')
    return steps.flatMap((step) => step.split('config set vars.').slice(1))
  }
  assert.deepEqual(settings('physics', 'nothing'), ['hub_name physics.local'])
  assert.deepEqual(settings('cluster', 'nothing'), [])
  assert.deepEqual(settings('cluster', 'https://Hub.Example.edu/, 10.0.0.9'), [
    'lan_address 10.0.0.9',
    'hub_name hub.example.edu',
  ])
  const { error } = await call(`${STICK} ${WITH} --address 10.0.0.256`)
  assert.match(String(error), /10\.0\.0\.256 is not/)
  const site = { name: 'hub.test', address: '10.0.0.9', nodes: ['10.0.0.1'] }
  assert.match(requestLines(site).join(), /Reserve 10\.0\.0\.9 .*hub\.test\. A 10\.0\.0\.9/)
})

test('a wrong answer is asked for again, and no password is shown or saved', async () => {
  const answers = [
    ['My Room', '', 'usb', ' Stick ', '~/pw', '~/release/n.img.zst', '~/pw', '~/stick'],
    ['wifi', '-campus net', 'Ada', 'ada', '', 'Europe/Berlim', 'europe/berlin'],
    ['wrong horse', PASSWORD, 'short', WIFI, WIFI],
  ].flat()
  const ask = async (): Promise<string> => answers.shift() ?? assert.fail('one question too many')
  const { exitCode, stdout, stderr } = await callCli(['setup'], {
    environment,
    ask,
    askSecret: ask,
  })
  assert.deepEqual([exitCode, answers], [0, []], stderr)
  assert.equal(stderr.match(/^error: /gm)?.length, 8)
  assert.match(stderr, /write it like Europe\/Berlin/)
  assert.deepEqual(seedOnStick().wifi, { ssid: '-campus net', password: WIFI })
  assert.doesNotMatch(stdout + stderr + readFileSync(STATE, 'utf8'), /horse|#1/)
})

test('interrupted at each step, it continues with the same keys', async () => {
  for (const [index, step] of ['cluster init', 'seed create', 'usb'].entries()) {
    const abort = new AbortController()
    const words = `${index === 0 ? STICK : 'setup'} ${WITH}`.replaceAll('HOME', home).split(' ')
    const onWrite = (text: string): void => {
      if (text.includes(`$ cluster-os ${step}`)) abort.abort(130)
    }
    const { stdout } = await callCli(words, { environment, signal: abort.signal, onWrite })
    assert.equal(stdout.includes('cluster init'), index === 0)
    assert.match(stdout, step === 'usb' ? /The stick is written/ : /To continue: cluster-os setup/)
  }
  assert.equal(seedOnStick().wifi, 'off')
})

test('a failed step sets the exit code, and is repeated', async () => {
  writeFileSync(at('release/n.img.zst'), 'imago\n')
  const { exitCode, stderr } = await call(`${STICK} --name lab ${WITH}`)
  assert.equal(exitCode, 1)
  assert.match(stderr, /is damaged/)
  writeFileSync(at('release/n.img.zst'), 'image\n')
  assert.match(await done(`setup ${WITH}`), /The stick is written/)
})

test('--check prints the commands, and changes nothing', async () => {
  const before = listing()
  assert.equal((await done(`${STICK} --check`)).match(/^\$ cluster-os /gm)?.length, 3)
  assert.deepEqual(listing(), before)
})

test('bad flags are refused before the first step', async () => {
  const refusals: [string, RegExp][] = [
    ['--name Room', /not a valid cluster name/],
    ['--method ssh', /--image is not for the method ssh/],
    ['--services slrum', /no service "slrum"/],
    ['--kubernetes k8s', /no distribution/],
    ['--image HOME/other.img.zst', /there is no file/],
    ['-o HOME/pw', /already exists/],
    ['--network wired --wifi-ssid a', /exclude each other/],
    ['--network wifi', /needs --wifi-ssid/],
    ['--wifi-ssid a', /needs --wifi-password-file/],
    ['--user root', /local account/],
    ['--ssh-key HOME/pw', /no public SSH key/],
    ['--timezone ../../etc/passwd', /no time zone/],
    ['--services users --timezone UTC', /needs the service system/],
  ]
  for (const [words, message] of refusals) {
    const { error, stderr } = await call(`${STICK} ${WITH} --restart ${words}`)
    assert.match(String(error) + stderr, message)
    assert.ok(!existsSync(at('.cluster-os/room')), words)
  }
  assert.throws(() => checkSpace(home, 2 ** 60, 'the stick'), /GiB free, and the stick needs/)
})

test('damaged or newer saved answers are refused until --restart', async () => {
  for (const text of ['{', '{"version": 2, "answers": {}, "done": []}']) {
    writeFileSync(STATE, text)
    assert.match((await failed('setup')).hint ?? '', /--restart/)
  }
  await done(`${STICK} --restart --check`)
})

test('each fault of a machine is named', () => {
  const time = String(Date.now() / 1000)
  const bare = { system: 'debian 13', architecture: 'amd64', free: '9000000', time }
  const good = { ...bare, ipv6: 'yes' }
  const cases: [HostFacts, RegExp][] = [
    [good, /^$/],
    [{ ...good, cluster: 'ours', free: '1' }, /^$/],
    [{ ...good, cluster: 'theirs' }, /another cluster/],
    [bare, /no IPv6/],
    [{ ...good, system: 'debian 12' }, /needs Debian 13/],
    [{ ...good, architecture: 'i386' }, /x86-64 or arm64/],
    [{ ...good, free: '1048576' }, /1\.0 GiB free/],
    [{ ...good, time: '1000' }, /clock/],
    [{ ...good, removes: '', replaces: 'ntpsec' }, /^$/],
    [{ ...good, removes: 'mysql-client' }, /conflict with mysql-client; .* remove mysql-client$/],
    [{ ...good, uninstallable: 'E: held' }, /cannot install .*: E: held/],
    [{ ...good, desktop: 'yes' }, /suspends it when idle; add system to --services/],
    [{ ...good, ufw: '', network: '10.1.0.0/24' }, /from 10.1.0.0\/24; ufw allow in on cos0$/],
    [{ ...good, ufw: "ufw allow from 10.1.0.7;ufw allow in on cos0 comment 'mesh';" }, /^$/],
  ]
  for (const [facts, message] of cases) {
    assert.match(problemsOf(facts, { clusterId: 'ours', services: ['slurm'] }).join(), message)
  }
})

test.run()
