// cluster-os seed: creates, lists and revokes the files with which machines join.

import { utcText } from '../../cluster/identity/dates.ts'
import { type Cluster, isName } from '../../cluster/identity/files/cluster-file.ts'
import { isNodeFolder } from '../../cluster/identity/files/node-folder.ts'
import {
  type OperatorFolder,
  putPrivate,
  refuseOverwrite,
} from '../../cluster/identity/files/operator-store.ts'
import {
  isPassphrase,
  isSshKey,
  isSsid,
  MAX_EXPECT,
  MAX_HINTS,
  MAX_SSH_KEYS,
  parseSeed,
  seedText,
  type Wifi,
} from '../../cluster/identity/files/seed-file.ts'
import { makeDelegation, makeRevocation } from '../../cluster/identity/issue.ts'
import { publicKeyOf } from '../../cluster/identity/keys.ts'
import { PORT } from '../../cluster/node/settings.ts'
import type { DelegationBody } from '../../cluster/protocol/admission.ts'
import { type Address, makeAddress, parseAddress } from '../../cluster/protocol/encoding/address.ts'
import { MAX_ROLES } from '../../cluster/protocol/encoding/codec.ts'
import { isRole } from '../../cluster/protocol/encoding/text.ts'
import type { DelegationStatement } from '../../cluster/protocol/statement.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import {
  CLOCK_SLACK_S,
  expiryOf,
  handOut,
  nowS,
  type OperatingFlags,
  operatorFolder,
  operatorHand,
  placeOf,
  stateOf,
  submit,
} from '../common/operator-keys.ts'
import { SEED_ACTIONS } from '../common/options.ts'
import { secretLine } from '../common/password-prompt.ts'
import { actionOf, refuseStray } from '../common/subcommands.ts'
import { keysIn } from '../users/key-file.ts'
import { newSecret } from './cluster.ts'
import { revocationDate } from './revocation-date.ts'

export interface SeedFlags extends OperatingFlags {
  readonly out?: string
  readonly mostJoins?: string
  readonly mostCoordinators?: string
  /** False with --no-coordinate. */
  readonly coordinate?: boolean
  readonly roles?: string
  readonly expect?: string
  readonly hint?: readonly string[]
  readonly wifiSsid?: string
  readonly wifiPasswordFile?: string
  /** False with --no-wifi. */
  readonly wifi?: boolean
  readonly sshKey?: string
  readonly takeAdmitted?: boolean
}

/** A seed that was copied admits no more than a lab without anybody having thought of it. */
const MAX_JOINS = '256'
/** With their lengths they fit into a delegation beside all else that it says. */
const MAX_ROLES_CHARACTERS = 400

/** Answers the exit code. */
export async function seedCommand(
  action: string | undefined,
  name: string | undefined,
  flags: SeedFlags,
  context: CommandContext,
): Promise<number> {
  const act = actionOf('seed', action, SEED_ACTIONS)
  refuseStray(`seed ${act}`, OWN_FLAGS, flags)
  const folder = operatorFolder(flags, context)
  if (act === 'create') await create(name, folder, flags, context)
  else if (act === 'revoke') await revoke(name, folder, flags, context)
  else list(folder, context)
  return 0
}

/** Flags that mean something to some actions only. */
const OWN_FLAGS: Readonly<Record<string, readonly string[]>> = {
  out: ['create'],
  expires: ['create'],
  mostJoins: ['create'],
  mostCoordinators: ['create'],
  coordinate: ['create'],
  roles: ['create'],
  expect: ['create'],
  hint: ['create'],
  wifiSsid: ['create'],
  wifiPasswordFile: ['create'],
  wifi: ['create'],
  sshKey: ['create'],
  takeAdmitted: ['revoke'],
  force: ['create', 'revoke'],
}

async function create(
  given: string | undefined,
  folder: OperatorFolder,
  flags: SeedFlags,
  context: CommandContext,
): Promise<void> {
  if (flags.out === undefined) {
    throw new ClusterError('USAGE', 'seed create needs -o FILE', {
      hint: 'name the seed file to write: -o seed.yml',
    })
  }
  const cluster = folder.cluster()
  const name = given ?? freeName(folder)
  if (!isName(name)) throw badName(name)
  const file = placeOf(flags.out)
  // Never overwrite a seed: the old one could no longer be revoked by name.
  if (folder.seeds().some(({ body }) => body.name === name)) {
    throw new ClusterError('ADMISSION', `there is a seed ${name} already`, {
      hint: `choose another name: cluster-os seed create ${name}-2 -o FILE`,
    })
  }
  const terms = seedTerms(flags, cluster)
  refuseOverwrite([file], flags.force === true)
  const hand = await operatorHand(folder, cluster, flags, context)
  const text = issueSeed(name, terms, folder, hand)
  // The other nodes must be able to revoke it if this one is lost.
  if (isNodeFolder(folder.path)) await submit(parseSeed(text, file).delegation, flags, context)
  putPrivate(file, Buffer.from(text))
  context.write(
    `seed ${name}: ${escapeLine(file)}, valid until ${utcText(terms.bounds.notAfter)}\n` +
      'Any machine with this file can join: protect it like a password. Copy it to\n' +
      '/etc/cluster-os/seed.yml on each new node.\n',
  )
}

/** What the flags of `seed create` ask for, checked. */
export function seedTerms(flags: SeedFlags, cluster: Cluster) {
  const bounds = boundsOf(flags, cluster)
  return { bounds, hints: hintsOf(flags), wifi: wifiOf(flags), sshKeys: sshKeysOf(flags) }
}

/** Returns the text of the seed's file. */
export function issueSeed(
  name: string,
  { bounds, ...rest }: ReturnType<typeof seedTerms>,
  folder: OperatorFolder,
  hand: Parameters<typeof makeDelegation>[0],
): string {
  const cluster = folder.cluster()
  const admissionSecret = newSecret()
  const admissionKey = publicKeyOf(admissionSecret)
  const delegation = makeDelegation(hand, cluster.operator, { ...bounds, name, admissionKey })
  // Record the seed before handing it out, so that it can always be revoked.
  putPrivate(folder.seedFile(name), delegation.bytes)
  return seedText({ ...cluster, admissionSecret, delegation, ...rest })
}

function freeName(folder: OperatorFolder): string {
  const names = new Set(folder.seeds().map(({ body }) => body.name))
  let number = names.size + 1
  while (names.has(`seed-${number}`)) number += 1
  return `seed-${number}`
}

function badName(name: string): ClusterError {
  return new ClusterError('USAGE', `${name} is not a valid seed name`, {
    hint: 'lowercase letters, digits and dashes, at most 32',
  })
}

type Bounds = Omit<DelegationBody, 'operator' | 'name' | 'admissionKey'>

function boundsOf(flags: SeedFlags, { operator }: Cluster): Bounds {
  const now = nowS()
  const notAfter = now + expiryOf(flags, '7d')
  if (notAfter > operator.body.notAfter) {
    const end = utcText(operator.body.notAfter)
    throw new ClusterError('ADMISSION', `the operator key expires on ${end}`, {
      hint:
        operator.body.notAfter > now
          ? 'shorten the validity of the seed: --expires'
          : 'renew it with the root key: cluster-os operator renew',
    })
  }
  return {
    notBefore: now - CLOCK_SLACK_S,
    notAfter,
    mayCoordinate: flags.coordinate !== false,
    mostJoins: numberOf('--most-joins', flags.mostJoins ?? MAX_JOINS),
    mostCoordinators: numberOf('--most-coordinators', flags.mostCoordinators ?? '0'),
    expectedMembers: numberOf('--expect', flags.expect ?? '0'),
    roles: rolesOf(flags.roles),
  }
}

function numberOf(flag: string, text: string): number {
  const number = /^(?:0|[1-9][0-9]{0,5})$/.test(text) ? Number(text) : Number.NaN
  if (number <= MAX_EXPECT) return number
  throw new ClusterError('USAGE', `${flag} ${text} is not a valid number of machines`, {
    hint: `from 1 to ${MAX_EXPECT}; 0 for no limit`,
  })
}

function rolesOf(text: string | undefined): string[] {
  if (text === undefined) return []
  const roles = [...new Set(text.split(','))].toSorted()
  const bad = roles.find((role) => !isRole(role))
  const isShort = roles.length <= MAX_ROLES && roles.join('').length <= MAX_ROLES_CHARACTERS
  if (bad === undefined && isShort) return roles
  throw new ClusterError('USAGE', `--roles ${text} is not a valid list of roles`, {
    hint:
      `at most ${MAX_ROLES} names of lowercase letters, digits and dashes, with ` +
      `${MAX_ROLES_CHARACTERS} characters together: a,b`,
  })
}

function hintsOf({ hint = [] }: SeedFlags): Address[] {
  if (hint.length > MAX_HINTS) {
    throw new ClusterError('USAGE', `there are more than ${MAX_HINTS} hints`, {
      hint: 'name a few members that are always on',
    })
  }
  return hint.map((text) => {
    const address = parseAddress(text) ?? makeAddress(text, PORT)
    if (address !== undefined) return address
    throw new ClusterError('USAGE', `--hint ${text} is not a valid address`, {
      hint: `write 10.0.0.1:${PORT} or [fd00::1]:${PORT}`,
    })
  })
}

function sshKeysOf({ sshKey: file }: SeedFlags): string[] {
  if (file === undefined) return []
  const keys = keysIn(file)
  if (keys.length > 0 && keys.length <= MAX_SSH_KEYS && keys.every(isSshKey)) return keys
  throw new ClusterError('USAGE', `${file} does not hold 1 to ${MAX_SSH_KEYS} public SSH keys`, {
    hint: 'one key a line, as in id_ed25519.pub',
  })
}

function wifiOf(flags: SeedFlags): Wifi | 'off' | undefined {
  const { wifiSsid: ssid, wifiPasswordFile: file } = flags
  const isOff = flags.wifi === false
  if (ssid === undefined && file === undefined) return isOff ? 'off' : undefined
  if (isOff) {
    throw new ClusterError('USAGE', '--no-wifi and a wireless network exclude each other', {
      hint: 'leave out one of them',
    })
  }
  if (ssid === undefined || file === undefined) {
    throw new ClusterError('USAGE', '--wifi-ssid and --wifi-password-file go together', {
      hint: 'give both, or none',
    })
  }
  if (!isSsid(ssid)) {
    throw new ClusterError('USAGE', `--wifi-ssid ${ssid} is not a valid network name`, {
      hint: '1 to 32 bytes without control characters',
    })
  }
  const password = secretLine(file)
  if (isPassphrase(password)) return { ssid, password }
  throw new ClusterError('USAGE', `${file} does not hold a valid Wi-Fi password`, {
    hint: '8 to 63 printable ASCII characters, or 64 hexadecimal digits',
  })
}

function list(folder: OperatorFolder, context: CommandContext): void {
  const revoked = folder.revocations()
  for (const { body } of folder.seeds()) {
    const state = stateOf('admission', body.admissionKey, body, revoked)
    const bound = body.mostJoins === 0 ? 'machines: unlimited' : `machines: ${body.mostJoins}`
    const line = `${body.name}: ${state}, until ${utcText(body.notAfter)}, ${bound}`
    context.write(`${escapeLine(line)}\n`)
  }
}

async function revoke(
  name: string | undefined,
  folder: OperatorFolder,
  flags: SeedFlags,
  context: CommandContext,
): Promise<void> {
  const seed = seedNamed(name, folder.seeds())
  const takes = flags.takeAdmitted === true
  const file = folder.revocationFile(`seed-${seed.body.name}${takes ? '-and-admitted' : ''}`)
  refuseOverwrite([file], flags.force === true)
  const cluster = folder.cluster()
  const date = revocationDate('operator', folder, cluster, flags)
  const hand = await operatorHand(folder, cluster, flags, context)
  const target = { kind: 'admission' as const, key: seed.body.admissionKey }
  await handOut(file, makeRevocation(hand, target, date, takes), flags, context)
}

function seedNamed(
  name: string | undefined,
  seeds: readonly DelegationStatement[],
): DelegationStatement {
  const found = seeds.find(({ body }) => body.name === name)
  if (found !== undefined) return found
  const names = seeds.map(({ body }) => body.name).join(', ')
  const what = name === undefined ? 'seed revoke needs a name' : `there is no seed ${name}`
  throw new ClusterError(name === undefined ? 'USAGE' : 'ADMISSION', what, {
    hint: names === '' ? 'none has been made by this operator' : `there are ${names}`,
  })
}
