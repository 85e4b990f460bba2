// cluster-os cluster: creates a cluster, that is, a root key and the credentials that depend on it,
// and rotates the root key.

import { join } from 'node:path'
import { defaultServices } from '../../cluster/bundles/builtin.ts'
import { OLD_MAX_ROLES } from '../../cluster/config/document.ts'
import { utcText } from '../../cluster/identity/dates.ts'
import { sealKey } from '../../cluster/identity/encrypted-key.ts'
import { type Cluster, isName } from '../../cluster/identity/files/cluster-file.ts'
import { howToLeaveCluster, Store } from '../../cluster/identity/files/node-store.ts'
import {
  OperatorFolder,
  putPrivate,
  refuseOverwrite,
  setAside,
} from '../../cluster/identity/files/operator-store.ts'
import { joinWithSeed } from '../../cluster/identity/files/seed-file.ts'
import {
  FIRST_SEED,
  makeDelegation,
  makeOperator,
  makeRotation,
} from '../../cluster/identity/issue.ts'
import { publicKeyOf, SEED_BYTES } from '../../cluster/identity/keys.ts'
import { parsePrefix, prefixOf, prefixText } from '../../cluster/identity/mesh-prefix.ts'
import { readSettings } from '../../cluster/node/settings.ts'
import { nodeIdOf } from '../../cluster/protocol/encoding/node-id.ts'
import { SERVICES } from '../../cluster/services/builtin-roles.ts'
import {
  DISTRIBUTION,
  distributionEntry,
  FIRST_ENVIRONMENT_ENTRY,
  firstDistribution,
  isLive,
  LIVE,
} from '../../cluster/services/first-choices.ts'
import { providerOf } from '../../cluster/services/providers.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { randomBuffer } from '../../shared/sys/random.ts'
import {
  CLOCK_SLACK_S,
  clustersFolder,
  expiryOf,
  noteRootKey,
  nowS,
  type OperatingFlags,
  operatorFolder,
  placeOf,
  printHandOut,
  rootHand,
} from '../common/operator-keys.ts'
import { CLUSTER_ACTIONS } from '../common/options.ts'
import { newPasswordOf } from '../common/password-prompt.ts'
import { actionOf, refuseStray } from '../common/subcommands.ts'
import { refuseLive } from '../image/live.ts'
import { networksInUse } from './networks-in-use.ts'

export interface ClusterFlags extends OperatingFlags {
  readonly here?: boolean
  readonly name?: string
  readonly ipv4?: string
  readonly services?: string
  /** False with --no-science. */
  readonly science?: boolean
  readonly live?: boolean
  readonly identity?: string
  readonly newRootKey?: string
}

const OWN_FLAGS: Readonly<Record<string, readonly string[]>> = {
  here: ['init'],
  name: ['init'],
  ipv4: ['init'],
  services: ['init'],
  science: ['init'],
  live: ['init'],
  [DISTRIBUTION.role]: ['init'],
  expires: ['init'],
  identity: ['init', 'rotate-root'],
  cluster: ['rotate-root'],
  newRootKey: ['rotate-root'],
  newPasswordFile: ['rotate-root'],
}

/** Answers the exit code. */
export async function clusterCommand(
  action: string | undefined,
  flags: ClusterFlags,
  context: CommandContext,
): Promise<number> {
  const name = actionOf('cluster', action, CLUSTER_ACTIONS)
  refuseStray(`cluster ${name}`, OWN_FLAGS, flags)
  if (name === 'init') await init(flags, context)
  else await rotateRoot(flags, context)
  return 0
}

interface ClusterRequest {
  readonly name: string
  readonly folder: OperatorFolder
  readonly rootFile: string
  readonly ipv4: number | undefined
  readonly lastsS: number
  /** This machine's own, where it is to be the first member. */
  readonly store: Store | undefined
}

/** All that can be wrong is found here, before anything is asked or made. */
function requestOf(flags: ClusterFlags, context: CommandContext): ClusterRequest {
  const name = flags.name ?? 'cluster'
  if (!isName(name)) {
    throw new ClusterError('USAGE', `${name} is not a valid cluster name`, {
      hint: 'lowercase letters, digits and dashes, at most 32',
    })
  }
  const ipv4 = flags.ipv4 === undefined ? undefined : parsePrefix(flags.ipv4)
  if (flags.ipv4 !== undefined && ipv4 === undefined) {
    throw new ClusterError('USAGE', `--ipv4 ${flags.ipv4} is not a valid mesh network`, {
      hint: 'write 10.A.0.0/16; A is neither 42 nor 43, which k3s uses',
    })
  }
  if (flags.here === true && flags.rootKey === undefined) {
    throw new ClusterError('USAGE', 'init --here needs --root-key FILE', {
      hint: 'use a path on a removable drive: the root key must not stay on a member',
    })
  }
  if (flags.here === true) refuseLive(servicesOf(flags))
  const folder = new OperatorFolder(join(clustersFolder(context), name))
  const rootFile = flags.rootKey === undefined ? folder.rootKeyFile(0) : placeOf(flags.rootKey)
  refuseOverwrite([folder.path, rootFile], flags.force === true)
  const lastsS = expiryOf(flags, '365d')
  const store =
    flags.here === true ? freshStore(flags.identity ?? readSettings().identity) : undefined
  return { name, folder, rootFile, ipv4, lastsS, store }
}

/** The flag is named after the role. */
export function distributionOf(flags: object): string {
  const { role, choices } = DISTRIBUTION
  const name: unknown = Reflect.get(flags, role) ?? choices[0]
  const found = choices.find((each) => each === name)
  if (found !== undefined) return found
  throw new ClusterError('USAGE', `there is no distribution ${JSON.stringify(name)}`, {
    hint: `--${role} takes ${choices.join(' or ')}`,
  })
}

/** `all`, `none`, or names with commas. */
export function servicesOf({ services = 'all', live }: ClusterFlags): readonly string[] {
  const named = namedServices(services)
  return live === true && !isLive(named) ? [...named, LIVE.role] : named
}

function namedServices(text: string): readonly string[] {
  if (text === 'all' || text === 'none') return text === 'all' ? defaultServices() : []
  const names = text.split(',')
  if (new Set(names).size >= OLD_MAX_ROLES) {
    throw new ClusterError('USAGE', `a cluster starts with at most ${OLD_MAX_ROLES - 1} services`, {
      hint: 'switch the others on afterwards: cluster-os config set roles.NAME.state on',
    })
  }
  const unknown = names.find((name) => !SERVICES.includes(name))
  if (unknown === undefined) return SERVICES.filter((name) => names.includes(name))
  throw new ClusterError('USAGE', `there is no service ${JSON.stringify(unknown)}`, {
    hint: `--services takes all, none, or some of ${SERVICES.join(',')}`,
  })
}

function freshStore(folder: string): Store {
  const store = new Store(folder)
  if (store.membership() !== undefined) {
    throw new ClusterError('IDENTITY', `this machine is a member of a cluster already`, {
      hint: `see cluster-os id; ${howToLeaveCluster(folder)}`,
    })
  }
  store.checkWritable()
  return store
}

/** The list `services` of a new cluster: cluster/services/first-choices.ts. */
export function choicesOf(flags: ClusterFlags): string[] {
  const roles = servicesOf(flags)
  const hasEnvironment =
    flags.science !== false && roles.includes(providerOf('first_environment').role)
  const environment = hasEnvironment ? [FIRST_ENVIRONMENT_ENTRY] : []
  return [...roles, distributionEntry(distributionOf(flags)), ...environment]
}

async function init(flags: ClusterFlags, context: CommandContext): Promise<void> {
  const { name, folder, rootFile, ipv4, lastsS, store } = requestOf(flags, context)
  const services = choicesOf(flags)
  const password = await newPasswordOf(
    `keys of ${name}`,
    flags.passwordFile,
    '--password-file',
    context,
  )
  const root = newSecret()
  const operatorSecret = newSecret()
  const clusterId = publicKeyOf(root)
  const now = nowS()
  const operator = makeOperator(
    { clusterId, secret: root },
    {
      operatorKey: publicKeyOf(operatorSecret),
      notBefore: now - CLOCK_SLACK_S,
      notAfter: now + lastsS,
      name: 'operator',
    },
  )
  const cluster: Cluster = {
    name,
    clusterId,
    discoverySecret: newSecret(),
    ipv4: ipv4 ?? prefixOf(clusterId, networksInUse()),
    operator,
    rotations: [],
    services,
  }
  folder.moveAway(now)
  putRootKey(rootFile, sealKey('root', root, password), context)
  putPrivate(folder.operatorKeyFile, Buffer.from(sealKey('operator', operatorSecret, password)))
  // Last, as by it the folder counts as one of a cluster.
  folder.keepCluster(cluster)
  const nodeId =
    store === undefined ? undefined : joinHere(store, cluster, operatorSecret, rootFile)
  // The keys lie in the home of root then, and the next command is to find them.
  const sudo = context.environment('SUDO_USER') === undefined ? '' : 'sudo '
  context.write(toldOf(cluster, folder, rootFile, nodeId, sudo))
}

/** The first member's seed is made, used and forgotten: nothing can be joined by it again. */
function joinHere(
  store: Store,
  cluster: Cluster,
  operatorSecret: Uint8Array,
  rootFile: string,
): string {
  const { clusterId, operator } = cluster
  const admissionSecret = newSecret()
  const now = nowS()
  const delegation = makeDelegation({ clusterId, secret: operatorSecret }, operator, {
    admissionKey: publicKeyOf(admissionSecret),
    notBefore: now - CLOCK_SLACK_S,
    notAfter: Math.min(now + HERE_S, operator.body.notAfter),
    mayCoordinate: true,
    mostJoins: 1,
    mostCoordinators: 0,
    expectedMembers: 0,
    roles: [],
    name: FIRST_SEED,
  })
  const nodeId = joinWithSeed(store, {
    ...cluster,
    admissionSecret,
    delegation,
    hints: [],
    wifi: undefined,
  })
  store.addRootKeyPlace(rootFile)
  return nodeId
}

/** The second member must join within this time, as it validates the first one's credentials. */
const HERE_S = 365 * 86_400

const OVERLAP =
  'warning: this machine already uses that network. Nodes that do so too get no mesh; --ipv4 names another.'

const listOf = (services: readonly string[]): string =>
  services
    .filter((each) => SERVICES.includes(each))
    .map((each) => (each === DISTRIBUTION.role ? `${each} (${firstDistribution(services)})` : each))
    .join(', ')

function toldOf(
  { name, clusterId, ipv4, operator, services = [] }: Cluster,
  folder: OperatorFolder,
  rootFile: string,
  nodeId: string | undefined,
  sudo: string,
): string {
  const lines = [
    `cluster ${name}: ${nodeIdOf(clusterId)}`,
    `mesh network: ${prefixText(ipv4)}`,
    ...(networksInUse().has(ipv4) ? [OVERLAP] : []),
    `operator key: ${folder.operatorKeyFile}, valid until ${utcText(operator.body.notAfter)}`,
    `root key: ${rootFile}`,
    `services: ${listOf(services) || 'none'}`,
    'Back up the root key outside the cluster: without it you cannot add or revoke',
    'operators.',
  ]
  if (nodeId !== undefined) {
    lines.push(`this machine is the first member: ${nodeId}`)
    lines.push(`Restart its agent: ${sudo}systemctl restart cluster-os`)
  }
  if (isLive(services)) lines.push('', 'To add nodes:', `  cluster-os help ${LIVE.role}`)
  else lines.push(...howToAdd(name, nodeId, sudo))
  return lines.map((line) => `${escapeLine(line)}\n`).join('')
}

function howToAdd(name: string, nodeId: string | undefined, sudo: string): string[] {
  return [
    '',
    nodeId === undefined ? 'To add nodes:' : 'To add a second node:',
    ...(nodeId === undefined
      ? [`  ${sudo}cluster-os join --cluster ${name} root@HOST...`, 'or, without SSH:']
      : []),
    `  ${sudo}cluster-os seed create --cluster ${name} -o seed.yml`,
    'and copy seed.yml to /etc/cluster-os/seed.yml on the new node.',
  ]
}

async function rotateRoot(flags: ClusterFlags, context: CommandContext): Promise<void> {
  const folder = operatorFolder(flags, context)
  const cluster = folder.cluster()
  const number = cluster.rotations.length + 1
  const file =
    flags.newRootKey === undefined ? folder.rootKeyFile(number) : placeOf(flags.newRootKey)
  refuseOverwrite([file, folder.rotationFile(number)], flags.force === true)
  const before = await rootHand(folder, cluster, flags, context)
  const password = await newPasswordOf(
    'new root key',
    flags.newPasswordFile,
    '--new-password-file',
    context,
  )
  const next = newSecret()
  const rotation = makeRotation(before, next, number)
  putRootKey(file, sealKey('root', next, password), context)
  // Before the cluster counts as rotated: members take nothing by the new key without it.
  putPrivate(folder.rotationFile(number), rotation.bytes)
  folder.keepCluster({ ...cluster, rotations: [...cluster.rotations, rotation] })
  context.write(`the root key of ${cluster.name} is now ${escapeLine(file)}\n`)
  await printHandOut(folder.rotationFile(number), rotation, flags, context)
  noteRootKey(file, cluster, flags, context)
}

/** One that stands there is the only key of a cluster perhaps, so not even --force replaces it. */
function putRootKey(file: string, text: string, context: CommandContext): void {
  const aside = setAside(file, nowS())
  if (aside !== undefined) {
    context.write(`the root key that was at ${escapeLine(file)} is now ${escapeLine(aside)}\n`)
  }
  putPrivate(file, Buffer.from(text))
}

export function newSecret(): Uint8Array {
  return new Uint8Array(randomBuffer(SEED_BYTES))
}
