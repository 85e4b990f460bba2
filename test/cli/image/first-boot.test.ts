// Goal: a seed's wifi and SSH keys reach the files of the node image, also after the seed was edited
// on Windows. Method: the command line, with a folder as the root.
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { readSeed } from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { suite } from '../../harness.ts'
import { at, done, failed, WITH, withHome } from '../operator.ts'

const test = suite('cli/image/first-boot')
withHome(test)

const SEED = 'etc/cluster-os/seed.yml'
const WIFI = 'etc/wpa_supplicant/cluster-os.conf'
const KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5 me@desk'
const [CREATE, APPLY] = [`seed create -o HOME/${SEED} ${WITH}`, 'first-boot --root HOME']
const read = (path: string): string => readFileSync(at(path), 'utf8')
const edit = (lines: string): string => `${read('first.yml')}${lines}\n`

test.before.each(() => void mkdirSync(at('etc/cluster-os'), { recursive: true }))

test('a seed without wifi and keys changes nothing', async () => {
  writeFileSync(at(SEED), edit(''))
  assert.equal(await done(APPLY), '')
  assert.ok(!existsSync(at(WIFI)) && !existsSync(at('root')))
})

test('a network added on Windows gets the key of the test vector of IEEE 802.11', async () => {
  const text = `\ufeff${edit('wifi:\n  ssid: IEEE\n  password: password')}`.replaceAll('\n', '\r\n')
  for (const encoding of ['utf8', 'utf16le'] as const) {
    writeFileSync(at(SEED), text, encoding)
    assert.equal(await done(APPLY), 'wifi: IEEE\n')
    assert.match(read(WIFI), /ssid=49454545\n[^]* psk=f42c6fc52df0ebef9ebb4b90b38a5f902e83fe1b/)
    assert.equal(statSync(at(WIFI)).mode & 0o777, 0o600)
  }
})

test('a password of digits keeps its leading zeros', async () => {
  writeFileSync(at(SEED), edit('wifi: {ssid: 007, password: 00123456}'))
  await done(APPLY)
  assert.match(read(WIFI), /ssid=303037\n[^]*sae_password=3030313233343536\n/)
})

test('--no-wifi leaves the machine without a network to join', async () => {
  await done(`${CREATE} --no-wifi`)
  assert.equal(await done(APPLY), 'wifi: off\n')
  assert.doesNotMatch(read(WIFI), /network=/)
})

test("the operator's key is added to root's, once", async () => {
  mkdirSync(at('root/.ssh'), { recursive: true })
  writeFileSync(at('root/.ssh/authorized_keys'), 'ssh-rsa AAAA earlier')
  writeFileSync(at('key.pub'), `${KEY}\r\n`)
  await done(`${CREATE} --ssh-key HOME/key.pub`)
  await done(APPLY)
  await done(APPLY)
  assert.equal(read('root/.ssh/authorized_keys'), `ssh-rsa AAAA earlier\n${KEY}\n`)
})

test('a key file gives the same keys with any line ends and encoding', async () => {
  const keys = [KEY, 'ssh-rsa AAAA jörg@desk']
  for (const [end, encoding] of [
    ['\r', 'utf8'],
    ['\r\n', 'utf16le'],
  ] as const) {
    writeFileSync(at('key.pub'), `\ufeff${keys.join(end)}${end}`, encoding)
    await done(`${CREATE} --force --ssh-key HOME/key.pub`)
    assert.deepEqual(readSeed(at(SEED)).sshKeys, keys)
  }
})

test('a password that YAML reads as a comment gets the hint to quote it', async () => {
  writeFileSync(at(SEED), edit('wifi:\n  ssid: home\n  password: #1password'))
  assert.match((await failed(APPLY)).hint ?? '', /in single quotes/)
})

test('mistakes in flags and in the seed are named', async () => {
  assert.match((await failed(`${CREATE} --no-wifi --wifi-ssid a`)).message, /exclude each other/)
  assert.match((await failed(`${CREATE} --ssh-key HOME/pw`)).message, /public SSH keys/)
  writeFileSync(at(SEED), edit('wifi: home'))
  assert.match(
    (await failed(APPLY)).message,
    /wifi must be off, or a mapping with ssid and password/,
  )
  writeFileSync(at(SEED), edit(`ssh_keys: ['command="id" ${KEY}']`))
  assert.match((await failed(APPLY)).message, /ssh_keys contains an invalid key/)
})

test('the banner of a machine without a cluster says why it has not joined', async () => {
  const banner = await done('banner --socket HOME/none')
  assert.match(banner, /^name +\S+\naddresses +\S.*\ncluster +not joined\nproblem +\S.*\nfix /)
})

test.run()
