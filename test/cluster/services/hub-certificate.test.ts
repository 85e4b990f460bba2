// A site's certificate in the forms that IT desks send, and what an upgrade says about the hub.
import assert from 'node:assert/strict'
import { execSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { upgradeNotices } from '../../../agent/src/cli/operate/migrate.ts'
import { parseDesired, withServices } from '../../../agent/src/cluster/config/document.ts'
import { orderOf } from '../../../tasks/jupyterhub/commands/acme-order.ts'
import {
  assemble,
  checkCertificate,
  readCertificateFile,
} from '../../../tasks/jupyterhub/commands/certificate-files.ts'
import { hubOf } from '../../../tasks/jupyterhub/commands/hub-settings.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/services/hub-certificate')
const folder = mkdtempSync(join(tmpdir(), 'certificate-'))
const at = (name: string): string => join(folder, name)
const DAY_MS = 86_400_000

const MAKE = `set -e; new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
$new -keyout root.key -out root.crt -subj /CN=root -days 99
$new -keyout mid.key -out mid.crt -subj /CN=mid -days 99 -CA root.crt -CAkey root.key
leaf="$new -CA mid.crt -CAkey mid.key -subj /CN=hub -days 30 -addext subjectAltName=DNS:hub.test"
$leaf -keyout hub.key -out hub.crt
$leaf -keyout mail.key -out mail.crt -addext extendedKeyUsage=emailProtection
cat mid.crt root.crt >chain.crt; cat chain.crt hub.crt >reversed.crt
cat hub.key reversed.crt >all.pem
openssl x509 -in hub.crt -outform der -out hub.cer
openssl pkey -in hub.key -outform der -out key.der
openssl crl2pkcs7 -nocrl -certfile reversed.crt -out hub.p7b
openssl pkcs7 -in hub.p7b -outform der -out binary.p7b
openssl pkey -in hub.key -aes256 -passout pass:secret -out locked.key
openssl ec -in hub.key -aes256 -passout pass:secret -out old-locked.key
pfx='openssl pkcs12 -export -in hub.crt -inkey hub.key -certfile chain.crt'
$pfx -passout pass:secret -out hub.pfx; $pfx -passout pass: -out open.pfx
$pfx -legacy -passout pass:secret -out rc2.pfx
openssl req -new -key hub.key -subj /CN=hub -out hub.csr; head -n 5 hub.crt >cut.crt; : >empty`

test.before(() => {
  execSync(MAKE, { cwd: folder, stdio: 'pipe' })
  const text = readFileSync(at('all.pem'), 'utf8')
  writeFileSync(at('notepad.txt'), `\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')
  writeFileSync(at('mail.txt'), `Grüße,\n${text.replaceAll(/^/gm, '    ')}`, 'latin1')
})
test.after(() => rmSync(folder, { recursive: true }))

async function install(files: string, { password = 'secret', name = 'hub.test', days = 0 } = {}) {
  const read = (file: string) => readCertificateFile(at(file), () => Promise.resolve(password))
  const site = assemble(await Promise.all(files.split(' ').map(read)))
  checkCertificate(site, [name], Date.now() + days * DAY_MS)
  return site.chain.map(({ subject }) => subject.slice(3)).join(' ')
}

test('each form gives the same chain, in order', async () => {
  const forms = `all.pem, reversed.crt hub.key, hub.key hub.crt chain.crt, hub.cer key.der chain.crt,
    hub.p7b hub.key, binary.p7b locked.key, reversed.crt old-locked.key, hub.pfx, open.pfx, rc2.pfx,
    notepad.txt, mail.txt`
  for (const files of forms.split(/,\s+/)) assert.equal(await install(files), 'hub mid root', files)
  assert.equal(await install('hub.crt hub.key'), 'hub')
})

test('a wrong file, key, name or date is refused with its cause', async () => {
  const refusals: [string, object, RegExp][] = [
    ['hub.crt mail.key', {}, /key does not belong to the certificate/],
    ['hub.crt', {}, /no private key/],
    ['hub.key', {}, /no certificate/],
    ['hub.csr hub.key', {}, /is a request/],
    ['cut.crt hub.key', {}, /damaged/],
    ['empty', {}, /no certificate and no key/],
    ['hub.pfx', { password: 'guess' }, /password does not open/],
    ['hub.crt locked.key', { password: 'guess' }, /password does not open/],
    ['all.pem', { name: 'other.test' }, /is for hub\.test, and not for other\.test/],
    ['all.pem', { name: '*.hub.test' }, /not for \*\.hub\.test/],
    ['all.pem', { days: 31 }, /expired on \d{4}-/],
    ['all.pem', { days: -1 }, /not valid before/],
    ['mail.crt mail.key', {}, /not for a web server/],
  ]
  for (const [files, options, cause] of refusals)
    await assert.rejects(install(files, options), cause)
})

test('an order for ACME takes its plugin from the file, however that was saved', async () => {
  const hub = hubOf(parseDesired('vars: {hub_name: hub.test}', 'cluster.yml'))
  writeFileSync(at('dns'), '\ufeff# key\r\n dns_rfc2136_secret="a=="\r\n', 'utf16le')
  const { setting, secrets } = await orderOf('https://acme.test', { dns: at('dns') }, hub)
  assert.deepEqual([setting['dns'], secrets?.acme_dns], ['rfc2136', 'dns_rfc2136_secret = a=='])
  await assert.rejects(orderOf('https://acme.test', { account: at('dns') }, hub), /no eab-kid/)
  await assert.rejects(orderOf('https://acme.test', { dns: at('hub.crt') }, hub), /DNS plugin/)
  await assert.rejects(orderOf('acme.test', {}, hub), /not an https URL/)
})

const notice = async (text: string) => (await upgradeNotices(text, ['jupyterhub'])).join('\n')

test("an upgrade says what to register at the site's login, until the hub has its name", async () => {
  const vars = 'jupyterhub_oidc: {issuer: "https://a", client_id: b}, jupyterhub_names: [hub.test]'
  assert.match(await notice(`vars: {${vars}}`), /https:\/\/hub\.test\/hub\/oauth_callback/)
  assert.equal(await notice(`vars: {${vars}, hub_name: hub.test}`), '')
  assert.equal(await notice(''), '')
})

test('a cluster of release 1.1 with Kubernetes gets the role that holds its address', () => {
  const written = parseDesired('roles: {apps: {}}\nvars: {lan_address: 10.0.0.240}', 'cluster.yml')
  assert.equal(withServices(written, ['kubernetes']).roles.get('address')?.isOff, false)
})

test.run()
