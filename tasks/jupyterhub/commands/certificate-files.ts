// Reads a site's certificate from the files that an IT desk sends, and checks it.
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import {
  ClusterError,
  decodeText,
  fileBytes,
  fileKind,
  readFile,
  runProgram,
} from '../../../agent/src/cli/service-api.ts'

const MAX_FILE_BYTES = 2 ** 20
const OPENSSL_MS = 60_000
const MIN_RSA_BITS = 2048
const SERVER_AUTH = '1.3.6.1.5.5.7.3.1'
/** Mail programs indent and rewrap, so the text between the markers may have any white space. */
const BLOCK = /-----BEGIN ([A-Z\d ]+)-----([^]*?)-----END \1-----/g

export interface Found {
  readonly certificates: readonly X509Certificate[]
  readonly keys: readonly KeyObject[]
}

export interface SiteCertificate {
  /** The hub's own first, and then each one's issuer. */
  readonly chain: readonly [X509Certificate, ...X509Certificate[]]
  readonly key: KeyObject
}

type Password = () => Promise<string>

export function refuse(message: string, hint: string): never {
  throw new ClusterError('USAGE', `${message}; nothing was changed`, { hint })
}

function attempt<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}

async function openssl(words: string, input: string | Buffer, password = '') {
  const env = { PASSWORD: password }
  return runProgram(['openssl', ...words.split(' ')], { input, env, timeoutMs: OPENSSL_MS })
}

const wrongPassword = (file: string): never =>
  refuse(`the password does not open ${file}`, 'use the one that came with the file')

function tidy(label: string, body: string): string {
  const headers = body.match(/(?:Proc-Type|DEK-Info): \S+/g) ?? []
  const data = body.replace(/(?:Proc-Type|DEK-Info): \S+|\s/g, '').match(/.{1,64}/g) ?? []
  const lines = [...headers, ...(headers.length > 0 ? [''] : []), ...data]
  return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----\n`].join('\n')
}

async function fromPem(text: string, file: string, password: Password): Promise<Found> {
  const certificates: X509Certificate[] = []
  const keys: KeyObject[] = []
  const damaged = (): never => refuse(`${file} is damaged`, 'copy it again, whole')
  const blocks = [...text.matchAll(BLOCK)]
  if (blocks.length !== text.split('-----BEGIN ').length - 1) damaged()
  for (const [, label = '', body = ''] of blocks) {
    const pem = tidy(label, body)
    if (label.endsWith('CERTIFICATE REQUEST') && blocks.length === 1) {
      refuse(`${file} is a request for a certificate`, 'use the file that came in answer to it')
    } else if (label === 'CERTIFICATE' || label === 'PKCS7') {
      const one = attempt(() => new X509Certificate(pem))
      certificates.push(...(one ? [one] : ((await fromPkcs7(body)) ?? damaged())))
    } else if (label.endsWith('PRIVATE KEY') && pem.includes('ENCRYPTED')) {
      const passphrase = await password()
      keys.push(attempt(() => createPrivateKey({ key: pem, passphrase })) ?? wrongPassword(file))
    } else if (label.endsWith('PRIVATE KEY')) {
      keys.push(attempt(() => createPrivateKey(pem)) ?? damaged())
    }
  }
  return { certificates, keys }
}

/** Windows also labels such a bundle CERTIFICATE. */
async function fromPkcs7(base64: string): Promise<X509Certificate[] | undefined> {
  const { code, stdout } = await openssl('pkcs7 -print_certs', tidy('PKCS7', base64))
  return code === 0 ? [...stdout.matchAll(BLOCK)].map(([it]) => new X509Certificate(it)) : undefined
}

const isLocked = ({ stderr }: { stderr: string }): boolean => /invalid password/i.test(stderr)

/** Older Windows encrypts with RC2, which OpenSSL 3 reads only on request. */
async function fromPfx(bytes: Buffer, file: string, password: Password) {
  const open = async (given: string) => {
    const words = 'pkcs12 -nodes -passin env:PASSWORD'
    const ended = await openssl(words, bytes, given)
    return /unsupported/.test(ended.stderr) ? openssl(`${words} -legacy`, bytes, given) : ended
  }
  let ended = await open('')
  if (isLocked(ended)) ended = await open(await password())
  if (isLocked(ended)) wrongPassword(file)
  return ended.code === 0 ? fromPem(ended.stdout, file, password) : undefined
}

async function fromDer(bytes: Buffer, file: string, password: Password) {
  const one = attempt(() => new X509Certificate(bytes))
  const certificates = one ? [one] : await fromPkcs7(bytes.toString('base64'))
  if (certificates) return { certificates, keys: [] }
  const keys = (['pkcs8', 'pkcs1', 'sec1'] as const).flatMap(
    (type) => attempt(() => createPrivateKey({ key: bytes, format: 'der', type })) ?? [],
  )
  return keys.length > 0 ? { certificates: [], keys } : fromPfx(bytes, file, password)
}

/** The content decides the format, not the name. `password` is asked for only where it is needed. */
export async function readCertificateFile(file: string, password: Password): Promise<Found> {
  const formats = 'it takes PEM, DER, PKCS 7 (.p7b) and PFX (.pfx, .p12); unpack an archive first'
  if (fileKind(file) === 'file' && fileBytes(file) > MAX_FILE_BYTES) {
    refuse(`${file} is larger than 1 MiB`, formats)
  }
  const bytes = readFile(file)
  const text = decodeText(bytes, file)
  const found = await (text.includes('-----BEGIN ')
    ? fromPem(text, file, password)
    : fromDer(bytes, file, password))
  if (found && found.certificates.length + found.keys.length > 0) return found
  return refuse(`${file} has no certificate and no key`, formats)
}

export const namesIn = (certificate: X509Certificate): string[] =>
  [...(certificate.subjectAltName ?? '').matchAll(/DNS:([\w.*-]+)/g)].map(([, name = '']) => name)

export const dayOf = (date: Date): string => date.toISOString().slice(0, 10)

/** In any order, and with any others among them. */
export function assemble(files: readonly Found[]): SiteCertificate {
  const newestFirst = files
    .flatMap(({ certificates }) => certificates)
    .toSorted((a, b) => b.validToDate.getTime() - a.validToDate.getTime())
  const keys = files.flatMap((found) => found.keys)
  const usage = 'cluster-os certificate install FILE KEY'
  if (newestFirst.length === 0) refuse('the files have no certificate', usage)
  if (keys.length === 0) refuse('the files have no private key', usage)
  for (const key of keys) {
    const own = newestFirst.find((each) => each.checkPrivateKey(key))
    if (own === undefined) continue
    const chain: [X509Certificate, ...X509Certificate[]] = [own]
    for (let last: X509Certificate | undefined = own; last !== undefined;) {
      const below: X509Certificate = last
      last = newestFirst.find((each) => below.checkIssued(each) && below.verify(each.publicKey))
      if (last === undefined || chain.some(({ raw }) => last?.raw.equals(raw))) break
      chain.push(last)
    }
    return { chain, key }
  }
  const hint = 'use the key that the request for this certificate was made with'
  return refuse('the key does not belong to the certificate', hint)
}

/** Refuses what a browser would. `names`: all that it must have; `*.NAME` for a wildcard. */
export function checkCertificate(
  { chain, key }: SiteCertificate,
  names: readonly string[],
  nowMs: number,
): void {
  const [own] = chain
  const again = 'ask for a new certificate'
  for (const each of chain) {
    const which = each === own ? 'the certificate' : 'a certificate of its chain'
    if (each.validToDate.getTime() < nowMs) {
      refuse(`${which} expired on ${dayOf(each.validToDate)}`, again)
    }
    if (each.validFromDate.getTime() > nowMs) {
      const hint = "install it then, or correct this machine's clock"
      refuse(`${which} is not valid before ${each.validFromDate.toISOString()}`, hint)
    }
  }
  for (const name of names) {
    const host = name.replace('*', 'any-user')
    if (own.checkHost(host, { subject: 'never', partialWildcards: false }) !== undefined) continue
    const has = namesIn(own).join(', ') || 'no DNS name (subjectAltName)'
    const hint = `${again}, or rename the hub: cluster-os config set vars.hub_name NAME`
    refuse(`the certificate is for ${has}, and not for ${name}`, hint)
  }
  // Without the extension, it is for any purpose.
  if (own.keyUsage && !own.keyUsage.includes(SERVER_AUTH)) {
    refuse('the certificate is not for a web server', again)
  }
  if ((key.asymmetricKeyDetails?.modulusLength ?? MIN_RSA_BITS) < MIN_RSA_BITS) {
    refuse(`the key has under ${MIN_RSA_BITS} bits`, again)
  }
}
