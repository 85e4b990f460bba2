// A target with its credentials, and the recovery file that holds both.
import { join } from 'node:path'
import {
  ClusterError,
  fileBytes,
  homeFolder,
  readText,
  runProgram,
} from '../../../agent/src/cli/service-api.ts'

export interface TargetFlags {
  readonly sshKey?: string
  readonly knownHosts?: string
  readonly credentials?: string
}

export interface Target {
  readonly address: string
  readonly secrets: Readonly<Record<string, string>>
}

export interface Recovery {
  readonly cluster: string
  readonly target: Target
}

const FORMAT = 'cluster-os-recovery/1'
const MAX_FILE_BYTES = 32_768
const FOLDER = /^[a-z0-9][a-z0-9.-]*:(?:\/[^/{\p{Cc}]+)+\/?$/u
const SFTP = /^sftp:\/\/\w[\w.-]*@(\w[\w.-]*)(?::(\d{1,5}))?\/[^{?#\p{Cc}]+$/u
const S3 = /^s3:https?:\/\/\w[\w.-]*(?::\d{1,5})?\/\w[\w./-]*$/
const KEYGEN = { timeoutMs: 30_000 }

const usage = (message: string, hint: string): ClusterError =>
  new ClusterError('USAGE', message, { hint })

/** As any editor may have saved it. */
function readSmall(file: string): string {
  if (fileBytes(file) > MAX_FILE_BYTES) throw usage(`${file} has over 32 KiB`, 'check its name')
  return readText(file).replaceAll(/\r\n?/g, '\n')
}

async function sftpSecrets(host: string, port: string, { sshKey, knownHosts }: TargetFlags) {
  if (sshKey === undefined) {
    throw usage('an SFTP target needs --ssh-key FILE', "make one: ssh-keygen -N '' -f backup-key")
  }
  const key = readSmall(sshKey)
  if ((await runProgram(['ssh-keygen', '-y', '-P', '', '-f', sshKey], KEYGEN)).code !== 0) {
    throw usage(`${sshKey} is not a usable private key`, 'it needs mode 0600, and no passphrase')
  }
  const file = knownHosts ?? join(homeFolder(), '.ssh/known_hosts')
  const name = port === '22' ? host : `[${host}]:${port}`
  const { code, stdout } = await runProgram(['ssh-keygen', '-F', name, '-f', file], KEYGEN)
  if (code === 0) return { ssh_key: key, known_hosts: stdout }
  throw usage(
    `${file} has no key of ${name}`,
    `connect once, and check it: sftp -P ${port} ${host}`,
  )
}

/** Of an environment file, or of AWS' credentials file with one profile. */
function s3Secrets({ credentials }: TargetFlags) {
  const hint = 'two lines: AWS_ACCESS_KEY_ID=... and AWS_SECRET_ACCESS_KEY=...'
  if (credentials === undefined) throw usage('an S3 target needs --credentials FILE', hint)
  const text = readSmall(credentials)
  const read = (name: string): string => {
    const line = String.raw`^\s*(?:export +)?${name}[ \t]*=[ \t]*(["']?)([!#-&(-~]+)\1(?:[ \t]+[#;].*)?\s*$`
    const [first, second] = text.matchAll(new RegExp(line, 'gim'))
    if (first?.[2] !== undefined && second === undefined) return first[2]
    throw usage(`${credentials} must have one value of ${name}`, hint)
  }
  return { s3_key_id: read('AWS_ACCESS_KEY_ID'), s3_secret: read('AWS_SECRET_ACCESS_KEY') }
}

export async function readTarget(
  address: string,
  password: string,
  flags: TargetFlags,
): Promise<Target> {
  const [, host, port = '22'] = SFTP.exec(address) ?? []
  if (host !== undefined) {
    return { address, secrets: { password, ...(await sftpSecrets(host, port, flags)) } }
  }
  if (S3.test(address)) return { address, secrets: { password, ...s3Secrets(flags) } }
  if (FOLDER.test(address)) return { address, secrets: { password } }
  // It is not repeated, as it may hold a password.
  throw usage(
    'the target is not valid',
    'write NODE:/FOLDER, sftp://USER@HOST[:PORT]/FOLDER, or s3:https://HOST/BUCKET',
  )
}

export const recoveryText = (recovery: Recovery): string =>
  `${JSON.stringify({ format: FORMAT, ...recovery }, null, 2)}\n`

/** `clusters`: the ids of those whose file is accepted. */
export function readRecovery(file: string, ...clusters: readonly string[]): Recovery {
  const text = readSmall(file)
  let read: Recovery | undefined
  try {
    const { format, ...rest } = JSON.parse(text) as Recovery & { format: string }
    const { address, secrets } = rest.target
    const texts = [address, secrets['password'], ...Object.values(secrets)]
    if (format === FORMAT && texts.every((each) => typeof each === 'string')) read = rest
  } catch {
    // The parser's message would quote the file, which holds secrets.
  }
  if (read === undefined) {
    throw usage(`${file} is not a recovery file`, 'cluster-os backup setup writes one')
  }
  if (clusters.includes(read.cluster)) return read
  throw usage(`${file} belongs to another cluster`, "use that cluster's folder of ~/.cluster-os")
}
