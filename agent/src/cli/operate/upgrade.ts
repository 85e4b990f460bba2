// cluster-os upgrade: installs a package on one node after the other, leaders last, and stops at
// the first node that does not come back ready.

import type { Status } from '../../cluster/agent/control/server.ts'
import { askOnce } from '../../cluster/client/control-client.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import { releaseIn, releaseOf } from '../../cluster/node/release.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { quoteWord } from '../../engine/connection/quote.ts'
import { escapeLine, escapeText } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { withPrivateFolder } from '../../shared/sys/files.ts'
import { type OperatingFlags, operatorFolder, operatorHand } from '../common/operator-keys.ts'
import { memberName } from '../node/health.ts'
import { askMembers } from '../node/members.ts'
import { awaitConverged, waitLimitMs } from '../node/services.ts'
import { withMemberShell } from '../remote/member-shell.ts'
import type { RootShell } from '../remote/root-shell.ts'
import { migrateConfig } from './migrate.ts'
import { NodePackages } from './node-package.ts'
import { type Installed, upgradePath } from './upgrade-path.ts'
import { wake } from './wake.ts'

const DEB = '/var/cache/cluster-os-upgrade.deb'
const LOG = '/var/log/cluster-os-upgrade.log'
const RESULT = '/run/cluster-os-upgrade.result'
const SCRIPT_MS = 120_000
const POLL_MS = 1000

/** Prints `same` where the package is installed. Builds of one version differ in their files. */
const COMPARE = `if dpkg-deb -I ${DEB} md5sums | cmp -s - /var/lib/dpkg/info/cluster-os.md5sums &&
  [ "$(dpkg-query -Wf '\${db:Status-Status}' cluster-os)" = installed ]; then rm ${DEB}; echo same; fi`

const ASK_VERSION = `dpkg-query -Wf '\${Version}' cluster-os`

/** Another build of the same release may have a lower version. */
const APT = `apt-get -qy -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold --no-remove --no-install-recommends --reinstall --allow-downgrades install ${DEB}`
const INSTALL = `export DEBIAN_FRONTEND=noninteractive
{ ${APT} -s >/dev/null 2>&1 || apt-get -q update; ${APT}; } >${LOG} 2>&1
echo $? >${RESULT}; rm -f ${DEB}`
/** In a unit of its own: the connection ends when the agent restarts. */
const START = `rm -f ${RESULT}; systemd-run --quiet --collect --unit=cluster-os-upgrade sh -c ${quoteWord(INSTALL.replaceAll('$', '$$$$'))}`
const OUTCOME = `until [ -s ${RESULT} ] || [ $((n += 1)) -gt 20 ]; do sleep 0.5; done
if [ -s ${RESULT} ]; then cat ${RESULT}; tail -n 12 ${LOG}; fi`

interface Upgrading {
  readonly secret: Uint8Array
  readonly flags: OperatingFlags
  readonly context: CommandContext
  /** For each node. */
  readonly limitMs: number
  readonly packageFor: (architecture: string) => Promise<string>
}

const WAKE_MS = 300_000

/** Exit code 2 where a node has failed, 4 where one is down or the time is up. */
export async function upgradeCommand(
  files: readonly string[],
  flags: OperatingFlags,
  context: CommandContext,
  readNotes: () => Promise<string>,
): Promise<number> {
  const waiting = { ...flags, wait: true, timeout: flags.timeout ?? '10m' }
  const limitMs = waitLimitMs(waiting)
  const packages = new NodePackages(files, context)
  const release = await packages.release()
  // With the old package, a node that woke later would stop all rounds.
  const asleep = (await askMembers(flags, context)).filter(({ state }) => state === 'asleep')
  if (flags.check !== true) await wake(asleep, WAKE_MS, waiting, context)
  else if (asleep.length > 0)
    context.write(`would wake ${escapeLine(asleep.map(memberName).join(', '))}\n`)
  const members = await askMembers(flags, context)
  const present = upgradeOrder(members, await askOnce<Status>({ ask: 'status' }, flags, context))
  const keys = flags.check === true ? undefined : operatorFolder(flags, context)
  const secret = keys && (await operatorHand(keys, keys.cluster(), flags, context)).secret
  const installed = await releasesOn(present, secret, flags, context)
  const { nodes: order, isCatchingUp } = upgradePath(installed, release)
  const down = members.filter(({ state }) => state === 'dead').map(memberName)
  context.write(`order: ${escapeLine(order.map(memberName).join(', '))}\n`)
  if (down.length > 0) context.write(`down, and skipped: ${escapeLine(down.join(', '))}\n`)
  context.write(await readNotes())
  if (!isCatchingUp) await migrateConfig(flags, context)
  if (secret === undefined) return 0
  await withPrivateFolder(async (folder) => {
    const packageFor = (architecture: string) => packages.fileFor(architecture, folder)
    for (const [at, member] of order.entries()) {
      if (context.signal.aborted) return
      await upgradeNode(member, { secret, flags, context, limitMs, packageFor }).catch(
        (error: unknown) => {
          const rest = order.slice(at + 1).map(memberName)
          context.writeError(`stopped; not touched: ${escapeLine(rest.join(', ') || 'none')}\n`)
          throw error
        },
      )
    }
  }, 'disk')
  if (isCatchingUp) {
    context.write(`these nodes have ${release} now; upgrade again, with the next release\n`)
    return 0
  }
  const code = await awaitConverged(waiting, context)
  if (code === 0) context.write('every node that is up has the package, and is ready\n')
  if (down.length > 0) context.writeError('run it again when the other nodes are back\n')
  return code === 0 && down.length > 0 ? 4 : code
}

/** Asks dpkg where a node publishes no release. That needs the operator's `secret`. */
async function releasesOn(
  members: readonly MemberView[],
  secret: Uint8Array | undefined,
  flags: OperatingFlags,
  context: CommandContext,
): Promise<Installed[]> {
  const installed: Installed[] = []
  for (const member of members) {
    const version =
      secret === undefined || member.details?.release !== undefined
        ? releaseIn(member.details)
        : await withMemberShell(member, { secret, flags }, context, (shell) =>
            shell.read(ASK_VERSION, SCRIPT_MS),
          )
    installed.push({ member, release: releaseOf(version ?? '') })
  }
  return installed
}

/** Members that are up: first those without an office, then coordinators, then leaders of services. */
export function upgradeOrder(
  members: readonly MemberView[],
  { roles, services = [] }: Pick<Status, 'roles' | 'services'>,
): MemberView[] {
  const rank = (member: MemberView): number =>
    100 * services.filter(({ leader }) => leader === memberName(member)).length +
    roles.filter(({ coordinator }) => coordinator?.id === member.id).length
  return members.filter(isPresent).toSorted((a, b) => rank(a) - rank(b))
}

async function upgradeNode(member: MemberView, upgrading: Upgrading): Promise<void> {
  const { context, packageFor } = upgrading
  const name = memberName(member)
  const say = (text: string): void => context.write(`${escapeLine(name)}: ${text}\n`)
  const onNode = <T>(use: (shell: RootShell) => Promise<T>): Promise<T> =>
    withMemberShell(member, upgrading, context, use)
  const isSame = await onNode(async (shell) => {
    const file = await packageFor((await shell.read('dpkg --print-architecture', SCRIPT_MS)).trim())
    say('copying the package')
    await shell.upload(file, DEB)
    if ((await shell.read(COMPARE, SCRIPT_MS)).includes('same')) return true
    say('installing')
    await shell.read(START, SCRIPT_MS)
    return false
  })
  const untilMs = systemClock.now() + upgrading.limitMs
  let outcome = isSame ? '0' : ''
  await until(untilMs, name, context, async () => {
    outcome ||= await onNode((shell) => shell.read(`n=0; ${OUTCOME}`, SCRIPT_MS))
    return outcome === '' ? 'the installation has not ended' : undefined
  })
  const [code, ...log] = outcome.trimEnd().split('\n')
  if (code !== '0') {
    throw new ClusterError('HOST_STATE', `${name}: the installation failed:\n${log.join('\n')}`, {
      hint: `the whole log is ${LOG} on that node; fix the cause and run this again, as there is no going back to an earlier release`,
    })
  }
  await until(untilMs, name, context, async () => {
    const now = (await askMembers(upgrading.flags, context)).find(({ id }) => id === member.id)
    return whyNotReady(member, now, isSame)
  })
  say(isSame ? 'has this package already' : 'upgraded and ready')
}

/**
 * Roles are applied again only when all nodes have the package, so a node counts as ready when its
 * agent is back and each role that was ready on it is ready again.
 */
export function whyNotReady(
  before: MemberView,
  now: MemberView | undefined,
  isSame: boolean,
): string | undefined {
  if (now?.state !== 'alive') return `it is ${now?.state ?? 'gone'}`
  if (!isSame && now.boot <= before.boot) return 'its agent has not restarted'
  const roles = Object.entries(before.details?.cluster?.roles ?? {})
  for (const [role, { isReady }] of roles) {
    const report = now.details?.cluster?.roles?.[role]
    if (isReady === true && report?.isReady !== true) {
      return `${role} is not ready: ${report?.message ?? report?.state ?? 'no report yet'}`
    }
  }
  return undefined
}

/** `obstacle`: undefined once there is none. Agents restart meanwhile, so errors are obstacles too. */
async function until(
  untilMs: number,
  name: string,
  context: CommandContext,
  obstacle: () => Promise<string | undefined>,
): Promise<void> {
  for (;;) {
    const why = await obstacle().catch((error: unknown) => (error as Error).message)
    if (why === undefined) return
    if (systemClock.now() > untilMs || context.signal.aborted) {
      throw new ClusterError('HOST_STATE', `${name} is not ready: ${escapeText(why)}`, {
        hint: `on that node, see ${LOG} and: journalctl -u cluster-os`,
      })
    }
    await pause(systemClock, POLL_MS)
  }
}
