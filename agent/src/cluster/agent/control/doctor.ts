// Diagnoses problems with a node's membership and suggests fixes, as a pure function of the agent's
// state.

import { utcText } from '../../identity/dates.ts'
import { FIRST_SEED } from '../../identity/issue.ts'
import type { AdmissionStatus, TrustStore } from '../../identity/trust/trust-store.ts'
import { isOurs } from '../../node/interfaces.ts'
import type { AgentSettings } from '../../node/settings.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'

export interface Symptoms {
  readonly settings: Pick<AgentSettings, 'port' | 'interfaces' | 'identity' | 'seed'>
  readonly addresses: readonly string[]
  /** All interfaces of this machine, including those without an address. */
  readonly interfaces: readonly string[]
  /** The number of other members that are alive. */
  readonly others: number
  /** Names of the members that this node considers dead. */
  readonly dead: readonly string[]
  readonly isConflict: boolean
  readonly standing: AdmissionStatus
  readonly receipts: number
  /** The cluster was made on this machine. */
  readonly isFirst: boolean
  readonly hostname: string | undefined
  /** The node roles in agent.yml. */
  readonly roles: readonly string[]
  /** The cluster's roles, and the node roles of all members including this one. */
  readonly rolesOfAll: readonly string[]
  /** The node roles that the seed allows; undefined if it allows any. */
  readonly allowedRoles: readonly string[] | undefined
  /** This node's seed, or the operator who made it, was revoked. */
  readonly isTakenBack: boolean
  /** Seconds since 1970. */
  readonly dateS: number
  /** The current time on a few other members. */
  readonly datesElsewhereS: readonly number[]
  /** The seed's validity period; undefined if the node has no valid certificate chain. */
  readonly validFrom: number | undefined
  readonly validTo: number | undefined
  /** The newest date that members have signed. */
  readonly newestDateS: number
  /** Counts of recently rejected input, by reason. */
  readonly ignored: Readonly<Record<string, number>>
  /** Counts of recent send failures, by error. */
  readonly sendFailures: Readonly<Record<string, number>>
  /** Why the agent cannot write its state. */
  readonly stateFailure: string | undefined
  /** Why an existing seed file is not used. */
  readonly seedFailure: string | undefined
  readonly uptimeMs: number
}

export interface Diagnosis {
  readonly what: string
  readonly mend: string
  /** Informational: it can also occur on a healthy node. */
  readonly isNote?: boolean
}

type CertificateSymptoms = Pick<
  Symptoms,
  | 'standing'
  | 'receipts'
  | 'isFirst'
  | 'allowedRoles'
  | 'isTakenBack'
  | 'validFrom'
  | 'validTo'
  | 'newestDateS'
>

/** The symptoms that come from the trust store. */
export function certificateSymptoms(trustStore: TrustStore, id: NodeId): CertificateSymptoms {
  const chain = trustStore.chainOf(id)
  const bodies = chain === undefined ? [] : [chain.delegation.body, chain.operator.body]
  const isThere = bodies.length > 0
  return {
    standing: trustStore.standing(id),
    receipts: trustStore.receipts(id),
    isFirst: chain?.delegation.body.name === FIRST_SEED,
    allowedRoles: trustStore.rolesOf(id),
    isTakenBack: trustStore.isTakenBack(id),
    validFrom: isThere ? Math.max(...bodies.map(({ notBefore }) => notBefore)) : undefined,
    validTo: isThere ? Math.min(...bodies.map(({ notAfter }) => notAfter)) : undefined,
    newestDateS: trustStore.newestDate(),
  }
}

/** Fewer recent failures than this are normal network noise. */
const FAILURES = 3
/**
 * Threshold for datagrams from unadvertised addresses. An unreachable node sends one a second, to
 * each hint in turn, whereas an address change causes only a few.
 */
const ELSEWHERE = 10
const CLOCK_OFF_S = 3600

export function diagnose(symptoms: Symptoms): Diagnosis[] {
  return RULES.flatMap((rule) => rule(symptoms) ?? [])
}

/**
 * Instructions for rejoining with a new identity. The old identity's state is then set aside
 * (cluster/node/state-owner.ts).
 */
function rejoinSteps({ identity, seed }: Symptoms['settings']): string {
  return `stop the agent, remove ${identity}, put a seed at ${seed}, start the agent`
}

type Rule = (symptoms: Symptoms) => Diagnosis | undefined

const RULES: readonly Rule[] = [
  withoutAddress,
  ({ standing, isTakenBack, settings }) =>
    standing === 'revoked'
      ? {
          what: isTakenBack
            ? 'the seed of this node was revoked, and with it the nodes that it admitted'
            : 'this node was revoked',
          mend: `to rejoin as a new node: ${rejoinSteps(settings)}`,
        }
      : undefined,
  ({ standing, settings }) =>
    standing === 'quarantined'
      ? {
          what: 'more nodes were admitted by its seed than the seed allows, and this one was late',
          mend: `rejoin as a new node with another seed: ${rejoinSteps(settings)}`,
        }
      : undefined,
  ({ isConflict, settings }) =>
    isConflict
      ? {
          what: 'another machine uses the identity of this one: its disk was copied',
          mend: `on one of the two ${rejoinSteps(settings)}; then restart the agent of the other`,
        }
      : undefined,
  ({ stateFailure }) =>
    stateFailure === undefined
      ? undefined
      : {
          what: `this node cannot write its state: ${stateFailure}`,
          mend: 'free space there, or mount it for writing; otherwise the agent cannot restart',
        },
  ({ isTakenBack, receipts, standing, settings }) =>
    isTakenBack && receipts === 0 && standing !== 'revoked'
      ? {
          what: 'the seed of this node was revoked before anybody accepted it',
          mend: `join with another seed: ${rejoinSteps(settings)}`,
        }
      : undefined,
  ({ roles, allowedRoles, settings }) => {
    const more = roles.filter((role) => allowedRoles?.includes(role) === false)
    if (more.length === 0) return undefined
    return {
      what: `agent.yml names roles that the seed of this node does not allow: ${more.join(', ')}`,
      mend: `remove them there, then run: cluster-os reload; or, with a seed that allows them: ${rejoinSteps(settings)}`,
    }
  },
  ({ hostname, rolesOfAll }) =>
    hostname !== undefined && rolesOfAll.includes(hostname) && !hostname.includes('-')
      ? {
          what: `${hostname} is this machine's name and a role: -i cluster calls it by its id`,
          mend: 'give the machine another name and restart its agent, or give the role another one',
        }
      : undefined,
  ({ seedFailure, settings }) =>
    seedFailure === undefined
      ? undefined
      : {
          what: `the seed at ${settings.seed} is not used: ${seedFailure}`,
          mend: `remove it; or, to join as a new node: ${rejoinSteps(settings)}`,
        },
  expired,
  clock,
  strangers,
  ({ ignored }) => {
    const elsewhere = ignored['other source'] ?? 0
    if (elsewhere < ELSEWHERE) return undefined
    return {
      what: `${elsewhere} datagrams recently came from addresses that their nodes do not advertise`,
      mend:
        'for a node behind NAT, forward a port to it and ' +
        'set advertise in its agent.yml to the outer address; also check whether that file names ' +
        'the wrong interface. Then run there: cluster-os reload',
    }
  },
  ({ sendFailures }) => {
    const [worst] = Object.entries(sendFailures).toSorted(([, a], [, b]) => b - a)
    if (worst === undefined || worst[1] < FAILURES) return undefined
    return {
      what: `${worst[1]} datagrams recently could not be sent: ${worst[0]}`,
      mend: 'check the routes and the firewall: ip route; nft list ruleset',
    }
  },
  survivor,
]

function withoutAddress({ addresses, interfaces, settings }: Symptoms): Diagnosis | undefined {
  if (addresses.length > 0) return undefined
  if (settings.interfaces.length > 0) {
    return {
      what: `no interface that agent.yml names has an address: ${named(settings, interfaces)}`,
      mend: `plug in a cable, or ${NAME_ANOTHER}`,
    }
  }
  const here = interfaces.filter(isOurs).join(', ') || 'none found'
  return {
    what: `no interface has an address that others could use: ${here}`,
    mend: 'plug in a cable, or name the interface in agent.yml under interfaces: cluster-os reload',
  }
}

const NAME_ANOTHER = 'name another in agent.yml under interfaces, or none: cluster-os reload'

/** `eth0 (not there); others here: enp3s0, wlan0`. */
function named(settings: Symptoms['settings'], here: readonly string[]): string {
  const wanted = settings.interfaces.map((name) =>
    here.includes(name) ? name : `${name} (not there)`,
  )
  const others = here.filter((name) => isOurs(name) && !settings.interfaces.includes(name))
  return `${wanted.join(', ')}; others here: ${others.join(', ') || 'none'}`
}

/** The cluster's first node, before any other has joined: being alone is normal. */
const isFounding = ({ isFirst, receipts }: Symptoms): boolean => isFirst && receipts === 0

function strangers(symptoms: Symptoms): Diagnosis | undefined {
  const { ignored, others, settings } = symptoms
  const count = ignored['tag'] ?? 0
  if (count < FAILURES) return undefined
  const rest = others === 0 ? ', and no member was found' : ''
  return {
    what: `${count} datagrams recently came from another cluster or from strangers${rest}`,
    mend: `if they should be one cluster, rejoin the nodes of one with a seed of the other: ${rejoinSteps(settings)}`,
    isNote: others > 0 || isFounding(symptoms),
  }
}

function expired(symptoms: Symptoms): Diagnosis | undefined {
  const { dateS, validFrom, validTo, receipts, settings } = symptoms
  if (receipts > 0) return undefined
  if (validTo !== undefined && dateS > validTo) {
    return {
      what: `the seed of this node expired on ${utcText(validTo)}, before anybody accepted it`,
      mend: `set the clock if it is wrong; otherwise join with a new seed: ${rejoinSteps(settings)}`,
    }
  }
  if (validFrom === undefined || dateS >= validFrom) return undefined
  return {
    what: `the seed of this node is valid from ${utcText(validFrom)}, but the local time is ${utcText(dateS)}`,
    mend: 'set the clock of this machine; if it is right, wait until then',
  }
}

function clock({ dateS, datesElsewhereS, newestDateS }: Symptoms): Diagnosis | undefined {
  const mend = 'set the clock of this machine; install chrony to keep it'
  const here = `the clock here says ${utcText(dateS)}, and`
  if (newestDateS - dateS >= CLOCK_OFF_S) {
    return { what: `${here} members have signed on ${utcText(newestDateS)}`, mend }
  }
  const [one, ...more] = datesElsewhereS.filter((date) => Math.abs(date - dateS) >= CLOCK_OFF_S)
  // If at least half of the peers agree with this clock, the others are wrong.
  if (one === undefined || 2 * (more.length + 1) <= datesElsewhereS.length) return undefined
  return {
    what: `${here} that of another member ${utcText(one)}`,
    mend: more.length > 0 ? mend : 'set the one that is wrong; install chrony to keep it',
  }
}

/** For an isolated node that once had peers. The causes that `alone` lists apply too. */
function survivor(symptoms: Symptoms): Diagnosis | undefined {
  const found = alone(symptoms)
  if (found === undefined || symptoms.dead.length === 0) return found
  return {
    what: `all other members are dead: ${symptoms.dead.join(', ')}; since then ${found.what}`,
    mend:
      'check whether they are running; if they are gone for good and nobody can be elected: ' +
      `cluster-os voters reset --to NODE; ${found.mend}`,
  }
}

const ALONE_MS = 15_000

function alone(symptoms: Symptoms): Diagnosis | undefined {
  const { others, uptimeMs, addresses, ignored, interfaces, settings } = symptoms
  if (others > 0 || uptimeMs < ALONE_MS || addresses.length === 0) return undefined
  const heard = Object.values(ignored).reduce((sum, count) => sum + count, 0)
  const what = heard === 0 ? 'no other node has answered' : 'no other member was found'
  const mend =
    `if there are others: is UDP port ${settings.port} open both ways, are they on this network, or ` +
    'does agent.yml name one of them under hints, and was the agent restarted since? A network ' +
    'that filters multicast and broadcast needs such a hint. One with client isolation, as campus ' +
    'wifi often has, lets no node reach another: use a switch of your own. Behind a ' +
    'NAT router, set advertise to the outer address. A revoked node also ' +
    'gets no answers: check with cluster-os revoke ID --explain on another machine'
  // Normal for the first node of a cluster that is installed from a USB stick.
  const isNew = symptoms.receipts === 0 && heard === 0 && symptoms.dead.length === 0
  const isNote = isFounding(symptoms) || (isNew && settings.interfaces.length === 0)
  if (settings.interfaces.length === 0) return { what, mend, isNote }
  return {
    what: `${what} by the interfaces that agent.yml names: ${named(settings, interfaces)}`,
    mend: `if others are on another interface, ${NAME_ANOTHER}; ${mend}`,
    isNote,
  }
}
