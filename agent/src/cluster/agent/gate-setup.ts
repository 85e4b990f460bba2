// Wires the gate into the agent: its files, the mesh interface, and the systemd unit of its sshd
// (agent/package/cluster-os-gate.service). Also sets up the blob store, and the desired state,
// which is stored as a blob.

import { join } from 'node:path'
import type { InterfaceAddress } from '../../shared/net/interfaces.ts'
import { systemClock } from '../../shared/sys/clock.ts'
import { interfaceNumber } from '../../shared/sys/machine.ts'
import { runProgram } from '../../shared/sys/process.ts'
import { Blobs } from '../blobs/store.ts'
import { answerBlobs } from '../blobs/transfer.ts'
import type { DesiredState } from '../config/active-config.ts'
import type { Elections } from '../election/driver/driver.ts'
import { firewallRules } from '../gate/firewall.ts'
import { Gate, type SshdService } from '../gate/gate.ts'
import { type Call, fencedBy, type Judge } from '../gate/handlers.ts'
import { gateMembers } from '../gate/members.ts'
import { isByOperator } from '../gate/operator-auth.ts'
import { GATE_ACCOUNT } from '../gate/sshd-config.ts'
import type { Gossip } from '../gossip/core.ts'
import type { LocalFields } from '../gossip/state/types.ts'
import type { Membership } from '../identity/files/node-store.ts'
import type { TrustStore } from '../identity/trust/trust-store.ts'
import { isLinkLocal } from '../node/interfaces.ts'
import type { AgentSettings } from '../node/settings.ts'
import { suite } from '../protocol/crypto/suite.ts'
import { isRefused } from '../protocol/encoding/decode-error.ts'
import { decodeStatement } from '../protocol/statement.ts'
import { answerReports } from '../reconciler/reports/handlers.ts'
import { ReportFiles } from '../reconciler/reports/store.ts'
import { claimIpv4 } from '../services/mesh/address-claim.ts'
import { type BlobSource, blobSourceOf, makeDesired } from './config-setup.ts'
import { answerLogins, sshdFor } from './operator-login.ts'

/** Created by playbooks/wireguard.yml. */
const OVERLAY_INTERFACE = 'cos0'
const RELAY = '/usr/lib/cluster-os/gate'
const UNIT = 'cluster-os-gate.service'
const SYSTEMCTL_MS = 10_000
/** One member may use a quarter of the blob store. */
const MEMBERS_SHARE = 4

/** Checks the quorum certificate in a coordinator's token against this node's election state. */
export function tokenVerifier(elections: () => Pick<Elections, 'judge'> | undefined): Judge {
  return ({ role, term, coordinator, certificate }) => {
    const mandate = decodeStatement(certificate, suite)
    if (isRefused(mandate) || mandate.kind !== 'mandate') return UNPROVEN
    const { body } = mandate
    const isSame = body.role === role && body.term === term && body.coordinator === coordinator
    const verdict = isSame ? elections()?.judge(mandate, coordinator) : undefined
    if (verdict?.kind === 'accepted') return undefined
    if (verdict?.kind === 'unproven' && verdict.isDiskFull) {
      return { ...UNPROVEN, message: 'the disk is full, so this node cannot record the election' }
    }
    if (verdict?.kind !== 'fenced') return UNPROVEN
    return fencedBy(verdict.term)
  }
}

const UNPROVEN = { refused: 'unproven', message: 'this node has no proof that it was elected' }

/** The cluster's members and the address ranges of its mesh. */
export interface Network {
  readonly gossip: Gossip
  readonly trustStore: TrustStore
  readonly network: Membership
}

export function makeGate(
  settings: AgentSettings,
  seed: Uint8Array,
  { gossip, trustStore, network }: Network,
  log: (line: string) => void,
  elections: () => Elections | undefined,
): { readonly gate: Gate; readonly blobSource: BlobSource; readonly desired: DesiredState } {
  const clock = systemClock
  const id = gossip.record.body.nodeId
  const isOperator = (call: Call): boolean =>
    isByOperator(call, trustStore, id, Math.floor(clock.wall() / 1000))
  const gate = new Gate({
    clock,
    log,
    judge: tokenVerifier(elections),
    seed,
    self: id,
    folder: settings.gate,
    port: settings.gatePort,
    interfaceName: OVERLAY_INTERFACE,
    account: GATE_ACCOUNT,
    relay: RELAY,
    fence: firewallRules(network, OVERLAY_INTERFACE),
    service: SYSTEMD,
    members: () => gateMembers(gossip, trustStore, network),
    isByOperator: isOperator,
  })
  const command = sshdFor(settings.gate)
  answerLogins(gate.calls, { clock, log, command, isByOperator: isOperator })
  const maxBytes = settings.blobsMib * 2 ** 20
  const blobs = new Blobs({
    folder: settings.blobs,
    clock,
    maxBytes,
    maxBytesEach: maxBytes / MEMBERS_SHARE,
    isNeeded: (digest) => desired.isNeeded(digest),
  })
  answerBlobs(gate.calls, blobs, clock)
  const files = new ReportFiles(join(settings.state, 'reports'), clock)
  answerReports(gate.calls, { files, clock })
  const blobSource = blobSourceOf(gossip, gate.peers, blobs)
  const desired = makeDesired(settings, { gossip, trustStore, network }, blobSource, log)
  return { gate, blobSource, desired }
}

/** This node's mesh addresses; empty until the mesh is up. */
export function meshAddresses(found: readonly InterfaceAddress[]): string[] {
  return found
    .filter(({ interfaceName, host }) => interfaceName === OVERLAY_INTERFACE && !isLinkLocal(host))
    .map(({ host }) => host)
    .toSorted()
}

export const meshInterfaceIndex = (): number => interfaceNumber(OVERLAY_INTERFACE)

/** The local fields of this node's record, with the IPv4 address that it claims in the mesh. */
export function withMesh(
  { gossip, trustStore, network }: Network,
  found: readonly InterfaceAddress[],
): LocalFields {
  const { localFields } = gossip
  const has = meshAddresses(found).find((host) => !host.includes(':'))
  const own = claimIpv4(has ?? localFields.overlayIpv4, gossip, trustStore, network)
  return own === localFields.overlayIpv4 ? localFields : { ...localFields, overlayIpv4: own }
}

/** systemd stops the gate together with the agent (BindsTo=). */
const SYSTEMD: SshdService = {
  start: () => systemctl('restart'),
  reload: () => systemctl('reload-or-restart'),
  stop: () => systemctl('stop'),
  // An sshd that does not answer gets the configuration that every version accepts.
  hasPenalties: () =>
    runProgram(['/usr/sbin/sshd', '-G', '-f', '/dev/null'], { timeoutMs: SYSTEMCTL_MS }).then(
      ({ stdout }) => /^persourcepenalties /m.test(stdout),
      () => false,
    ),
}

/** Without this, starting the gate would also start the agent, and cancel a pending stop of it. */
const GATE_ALONE = '--job-mode=ignore-requirements'

/** Does not wait for the job: systemd retries if sshd fails to start. */
async function systemctl(verb: string): Promise<void> {
  const asked = await runProgram(['systemctl', '--no-block', GATE_ALONE, verb, UNIT], {
    timeoutMs: SYSTEMCTL_MS,
  })
  if (asked.code !== 0) throw new Error(asked.stderr.trim())
}
