// The checks of the cluster itself: members, encrypted links, coordinators and services.
import { askEach } from '../../cluster/client/ask-each.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import { runProgram } from '../../shared/sys/process.ts'
import { reasonLines } from '../node/services.ts'
import { type Check, counted, failed, type Outcome, ok, type Subject, skipped } from './check.ts'
import { names } from './names.ts'

const ANSWER_MS = 30_000

const nameOf = ({ name, hostname }: MemberView): string => name ?? hostname

/** A node that is down is listed and fails nothing: the cluster is meant to work without it. */
async function membership({ members, status }: Subject): Promise<Outcome> {
  const up = members.filter(isPresent)
  const others = members
    .filter((member) => !isPresent(member))
    .map((each) => `${nameOf(each)} is ${each.state}`)
  const saw = [`${counted(up.length, 'node')} up`, ...others].join(', ')
  const isCutOff =
    up.length === 1 &&
    members.some(({ state }) => state === 'dead') &&
    status.roles.some(({ isGone }) => isGone)
  return isCutOff || members.some(({ state }) => state === 'quarantined') ? failed(saw) : ok(saw)
}

/** Each member answers at its mesh address, and WireGuard has a session with its key. */
async function links({ members, flags, context }: Subject): Promise<Outcome> {
  const others = members.filter((member) => isPresent(member) && !member.isSelf)
  if (others.length === 0) return skipped('this is the only node')
  const answered = await askEach(others, flags, context, (peers, { id }) =>
    peers.ask(id, { kind: 'hello' }).then(({ lane }) => void lane.destroy()),
  )
  const { stdout } = await runProgram(['wg', 'show', 'cos0', 'latest-handshakes'], {
    timeoutMs: ANSWER_MS,
  })
  const sessions = stdout
    .split('\n')
    .map((line) => line.split('\t'))
    .filter(([, at]) => Number(at) > 0)
  const broken = others.filter(
    ({ id, wireguardKey }) => !answered.has(id) || !sessions.some(([key]) => key === wireguardKey),
  )
  if (broken.length > 0)
    return failed(`no answer through WireGuard from ${broken.map(nameOf).join(', ')}`)
  return ok(`${counted(others.length, 'peer')} answered through WireGuard`)
}

async function leaders({ status }: Subject): Promise<Outcome> {
  const vacant = status.roles.filter(
    ({ coordinator, isGone }) => coordinator === undefined || isGone,
  )
  if (status.roles.length === 0) return failed('no role has a coordinator')
  if (vacant.length > 0)
    return failed(`no coordinator for ${vacant.map(({ role }) => role).join(', ')}`)
  return ok('every role has a coordinator')
}

async function services({ status: { services: all = [] } }: Subject): Promise<Outcome> {
  const problems = all
    .filter(({ health }) => health === 'failed' || health === 'converging')
    .flatMap(({ role, failed: bad, pending }) =>
      reasonLines([...bad, ...pending]).map((line) => `${role} on ${line}`),
    )
  if (problems.length > 0) return failed(problems.join('; '))
  return ok(
    all
      .map(
        ({ role, health, ready, nodes }) =>
          `${role} ${health === 'paused' ? 'paused' : `${ready}/${nodes} ready`}`,
      )
      .join(', '),
  )
}

export const CLUSTER_CHECKS: readonly Check[] = [
  { name: 'membership', run: membership },
  { name: 'encrypted links', run: links },
  { name: 'node names', run: names },
  { name: 'leaders', run: leaders },
  { name: 'services', run: services },
]
