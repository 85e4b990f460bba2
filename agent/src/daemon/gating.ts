// The gate as part of the agent: where its files lie, which interface the overlay is, and systemd,
// which runs its sshd (agent/package/cluster-os-gate.service). With it come blobs, and the desired
// state that is one of them. Not here: what the gate does (gate/).
import { join } from 'node:path'
import { Blobs } from '../gate/blobs.ts'
import { answerBlobs } from '../gate/bulk.ts'
import { type Call, fencedBy, type Judge } from '../gate/calls.ts'
import { fenceRules } from '../gate/fence.ts'
import { Gate, type SshdService } from '../gate/gate.ts'
import { gateMembers, type OverlayNetwork } from '../gate/members.ts'
import { isByOperator } from '../gate/operators.ts'
import { ReportFiles } from '../gate/reportfiles.ts'
import { answerReports } from '../gate/reports.ts'
import { GATE_ACCOUNT } from '../gate/sshd.ts'
import type { Gossip } from '../gossip/core.ts'
import type { Particulars } from '../gossip/types.ts'
import type { Book } from '../identity/book.ts'
import { systemClock } from '../sys/clock.ts'
import type { InterfaceAddress } from '../sys/interfaces.ts'
import { interfaceNumber } from '../sys/machine.ts'
import { runProgram } from '../sys/process.ts'
import { isRefused } from '../wire/refusal.ts'
import { decodeStatement } from '../wire/statement.ts'
import { suite } from '../wire/suite.ts'
import { claimIpv4 } from './claim.ts'
import { makeDesired, type Papers, papersOf } from './configured.ts'
import type { DesiredState } from './desired.ts'
import type { Elections } from './elections.ts'
import { isLinkLocal } from './links.ts'
import { answerLogins, sshdFor } from './logins.ts'
import type { AgentSettings } from './settings.ts'

/** Of playbooks/wireguard.yml. */
const OVERLAY_INTERFACE = 'cos0'
const RELAY = '/usr/lib/cluster-os/gate'
const UNIT = 'cluster-os-gate.service'
const SYSTEMCTL_MS = 10_000
/** One member may fill a quarter of what there is for all. */
const MEMBERS_SHARE = 4

/** A token's certificate is the mandate: who acts by it is judged by the elections of this node. */
export function judgeBy(elections: () => Pick<Elections, 'judge'> | undefined): Judge {
  return ({ role, term, coordinator, certificate }) => {
    const mandate = decodeStatement(certificate, suite)
    if (isRefused(mandate) || mandate.kind !== 'mandate') return UNPROVEN
    const { body } = mandate
    const isSame = body.role === role && body.term === term && body.coordinator === coordinator
    const verdict = isSame ? elections()?.judge(mandate, coordinator) : undefined
    if (verdict?.kind === 'accepted') return undefined
    if (verdict?.kind !== 'fenced') return UNPROVEN
    return fencedBy(verdict.term)
  }
}

const UNPROVEN = { refused: 'unproven', message: 'it is not known here that it was elected' }

/** Who is in the cluster, and which addresses its overlay has. */
export interface Network {
  readonly gossip: Gossip
  readonly book: Book
  readonly network: OverlayNetwork
}

export function makeGate(
  settings: AgentSettings,
  seed: Uint8Array,
  { gossip, book, network }: Network,
  log: (line: string) => void,
  elections: () => Elections | undefined,
): { readonly gate: Gate; readonly papers: Papers; readonly desired: DesiredState } {
  const clock = systemClock
  const id = gossip.record.body.nodeId
  const isOperator = (call: Call): boolean =>
    isByOperator(call, book, id, Math.floor(clock.wall() / 1000))
  const gate = new Gate({
    clock,
    log,
    judge: judgeBy(elections),
    seed,
    self: id,
    folder: settings.gate,
    port: settings.gatePort,
    interfaceName: OVERLAY_INTERFACE,
    account: GATE_ACCOUNT,
    relay: RELAY,
    fence: fenceRules(network, OVERLAY_INTERFACE),
    service: SYSTEMD,
    members: () => gateMembers(gossip, book, network),
    isByOperator: isOperator,
  })
  const command = sshdFor(settings.gate)
  answerLogins(gate.calls, { clock, log, command, isByOperator: isOperator })
  const mostBytes = settings.blobsMib * 2 ** 20
  const blobs = new Blobs({
    folder: settings.blobs,
    clock,
    mostBytes,
    mostBytesEach: mostBytes / MEMBERS_SHARE,
    isNeeded: (digest) => desired.isNeeded(digest),
  })
  answerBlobs(gate.calls, blobs, clock)
  const files = new ReportFiles(join(settings.state, 'reports'), clock)
  answerReports(gate.calls, { files, clock })
  const papers = papersOf(gossip, gate.peers, blobs)
  const desired = makeDesired(settings, { gossip, book, network }, papers, log)
  return { gate, papers, desired }
}

/** Addresses of this node in the overlay: none before there is one. */
export function overlayAddresses(found: readonly InterfaceAddress[]): string[] {
  return found
    .filter(({ interfaceName, host }) => interfaceName === OVERLAY_INTERFACE && !isLinkLocal(host))
    .map(({ host }) => host)
    .toSorted()
}

export const overlayLink = (): number => interfaceNumber(OVERLAY_INTERFACE)

/** With the IPv4 address that this node claims there. */
export function withOverlay(
  { gossip, book, network }: Network,
  found: readonly InterfaceAddress[],
): Particulars {
  const { particulars } = gossip
  const has = overlayAddresses(found).find((host) => !host.includes(':'))
  const own = claimIpv4(has ?? particulars.overlayIpv4, gossip, book, network)
  return own === particulars.overlayIpv4 ? particulars : { ...particulars, overlayIpv4: own }
}

/** It ends with the agent by itself (BindsTo=). */
const SYSTEMD: SshdService = {
  start: () => systemctl('restart'),
  reload: () => systemctl('reload-or-restart'),
  stop: () => systemctl('stop'),
}

/** Or the gate's start would ask for the agent's, and so cancel a stop that somebody waits for. */
const GATE_ALONE = '--job-mode=ignore-requirements'

/** Does not wait for what it asks for: systemd tries again where sshd does not start. */
async function systemctl(verb: string): Promise<void> {
  const asked = await runProgram(['systemctl', '--no-block', GATE_ALONE, verb, UNIT], {
    timeoutMs: SYSTEMCTL_MS,
  })
  if (asked.code !== 0) throw new Error(asked.stderr.trim())
}
