// Goal: the parts of the image build that need no virtual machine. Method: Packer validates the
// template; a local web server with a key of the test's own stands for Ubuntu's.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { componentsOf, licenceTexts } from '../../agent/licences.ts'
import { CLOUD_IMAGE, type CloudRelease, ubuntuBase } from '../../images/base/ubuntu.ts'
import { privateFiles } from '../../images/contents.ts'
import { type Manifest, packageDifferences, pinsOf } from '../../images/manifest.ts'
import { PACKER_ENV, prepareBuild } from '../../images/packer.ts'
import { billOfMaterials } from '../../images/sbom.ts'
import { ROOT } from '../../lab/site.ts'
import { ensurePrograms } from '../../tooling/programs.ts'
import { suite } from '../harness.ts'

const test = suite('images/build', { timeoutMs: 480_000 })

const folder = mkdtempSync(join(tmpdir(), 'image-build-'))
const at = (name: string): string => join(folder, name)
const server = createServer((request, response) => {
  const file = at(`served${request.url}`)
  response.writeHead(existsSync(file) ? 200 : 404).end(existsSync(file) ? readFileSync(file) : '')
})
const SUM = createHash('sha256').update('disk').digest('hex')

function put(name: string, text: string): void {
  mkdirSync(dirname(at(name)), { recursive: true })
  writeFileSync(at(name), text)
}

const gpg = (...words: string[]): string =>
  execFileSync('gpg', ['--homedir', folder, '--batch', '--yes', '--quiet', ...words], {
    encoding: 'utf8',
    stdio: 'pipe',
  })

let release: CloudRelease

test.before(async () => {
  await ensurePrograms({ packer: 'packer', gpg: 'gpg', 'gpg-agent': 'gpg-agent' })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  for (const name of ['publisher', 'other'])
    gpg('--passphrase', '', '--quick-gen-key', name, 'ed25519')
  gpg('--output', at('keyring.gpg'), '--export')
  release = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    fingerprint: /^fpr:+(\w+)/m.exec(gpg('--with-colons', '--list-keys', 'publisher'))?.[1] ?? '',
    keyring: () => Promise.resolve(at('keyring.gpg')),
    cache: at('cache'),
  }
})

test.after(() => {
  server.close()
  execFileSync('gpgconf', ['--homedir', folder, '--kill', 'gpg-agent'])
  rmSync(folder, { recursive: true, force: true })
})

function publish(signer: string, image: string): void {
  rmSync(at('cache'), { recursive: true, force: true })
  put(`served/${CLOUD_IMAGE}`, image)
  put('served/SHA256SUMS', `${SUM} *${CLOUD_IMAGE}\n`)
  gpg('-u', signer, '-o', at('served/SHA256SUMS.gpg'), '--detach-sign', at('served/SHA256SUMS'))
}

test("a cloud image is accepted by its publisher's signed checksum", async () => {
  publish('publisher', 'disk')
  const { file, sha256 } = await ubuntuBase(release)
  assert.deepEqual([readFileSync(file, 'utf8'), sha256], ['disk', SUM])
})

test('a changed image, changed checksums and another key are refused', async () => {
  publish('publisher', 'dusk')
  await assert.rejects(ubuntuBase(release), /does not match its signed checksum/)
  put('served/SHA256SUMS', `${'0'.repeat(64)} *${CLOUD_IMAGE}\n`)
  await assert.rejects(ubuntuBase(release), /is not signed by the key/)
  publish('other', 'disk')
  await assert.rejects(ubuntuBase(release), /is not signed by the key/)
})

test('where the cloud image cannot be had, the error names BASE=debian13', async () => {
  await assert.rejects(ubuntuBase({ ...release, url: `${release.url}/gone` }), {
    message: /cloud image cannot be fetched/,
    hint: /make image BASE=debian13/,
  })
})

test('Packer accepts the template with the variables of both bases', async () => {
  put('base.img', 'disk')
  for (const hasPackages of [true, false]) {
    const work = mkdtempSync(at('work-'))
    const base = { file: at('base.img'), sha256: SUM, source: 'a test', hasPackages }
    const words = await prepareBuild(work, base, { deb: 'node.deb', packages: [], pins: '' })
    assert.ok(words.includes(`-var=restrict=${hasPackages ? 'on' : 'off'}`))
    execFileSync('packer', ['validate', ...words], { env: { ...process.env, ...PACKER_ENV } })
  }
})

test('keys, ids and the build user in an image are found', () => {
  put('root/etc/machine-id', '')
  put('root/etc/passwd', 'root:x:0:0::/root:/bin/sh\n')
  put('root/etc/ssh/sshd_config', '')
  assert.deepEqual(privateFiles(at('root')), [])
  const left = ['etc/cluster-os/seed.yml', 'etc/machine-id', 'etc/passwd', 'etc/ssh/ssh_host_x_key']
  for (const path of left) put(`root/${path}`, 'packer:x\n')
  assert.deepEqual(privateFiles(at('root')), left)
})

const installed = (name: string, version: string) => ({ name, version, architecture: 'amd64' })
const PACKAGES = [installed('cluster-os', '0.1.0'), installed('libstdc++6', '1:14-2')]

test("a manifest pins the archive's packages, and names what differs from it", () => {
  assert.equal(pinsOf(PACKAGES), 'Package: libstdc++6\nPin: version 1:14-2\nPin-Priority: 1001\n')
  const later = [installed('cluster-os', '0.2.0'), installed('libstdc++6', '1:14-3')]
  assert.deepEqual(packageDifferences(PACKAGES, later), [
    '-libstdc++6=1:14-2',
    '+libstdc++6=1:14-3',
  ])
})

test('the bill of materials and the licences cover each bundled package once', () => {
  const files = ['ssh2/lib/index.js', 'ssh2/lib/client.js', '@noble/ed25519/index.js']
  const bundled = componentsOf(ROOT, ['agent/a.ts', ...files.map((file) => `node_modules/${file}`)])
  assert.equal(bundled.length, 2)
  const manifest = { name: 'n', base: { name: 'debian13' }, agent: {}, packages: PACKAGES }
  const helm = { name: 'helm', version: '4', purl: 'pkg:conda/helm@4', licence: 'Apache 2' }
  const packed = [{ name: 'role.apps', version: '0', packages: [helm] }]
  const bill = JSON.stringify(
    billOfMaterials(manifest as unknown as Manifest, bundled, '24', packed),
  )
  assert.ok(bill.includes('"pkg:conda/helm@4","licenses":[{"license":{"name":"Apache 2"}}]'))
  assert.ok(bill.includes('"pkg:deb/debian/libstdc%2B%2B6@1%3A14-2?arch=amd64"'))
  assert.match(bill, /"pkg:npm\/%40noble\/ed25519@/)
  assert.match(licenceTexts(bundled), /==== ssh2 \S+ ====\n\nCopyright/)
})

test.run()
