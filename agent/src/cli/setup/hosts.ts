// Checks the machines over SSH before anything is installed on them.

import { providerOf } from '../../cluster/services/providers.ts'
import { ClusterError } from '../../shared/errors.ts'
import { sizeText } from '../../shared/text/size.ts'
import { CLOCK_SLACK_S, nowS } from '../common/operator-keys.ts'
import { parseLogin } from '../remote/logins.ts'
import { openShell } from '../remote/open-shell.ts'
import { conflictProbe, conflictsOf, type HostFacts, notesOf } from './conflicts.ts'
import { type Dialog, refuse } from './dialog.ts'
import { trustHostKeys } from './host-keys.ts'

const MAX_HOSTS = 256
const PROBE_MS = 240_000
/** The node image, which has all services, installs about this much. */
const MIN_FREE_BYTES = 5 * 2 ** 30

/** apt fetches its lists into a folder of its own. */
const probeFor = (services: readonly string[]): string => `. /etc/os-release
echo "system $ID $VERSION_ID"
[ -d /run/systemd/system ] && echo "architecture $(dpkg --print-architecture)"
[ -d /proc/sys/net/ipv6 ] && echo "ipv6 yes"
echo "free $(df -Pk /var | awk 'END { print $4 }')"
echo "memory $(awk '/^MemTotal/ { print $2 }' /proc/meminfo)"
cluster=$(cluster-os id 2>/dev/null | awk '$1 == "cluster" && $2 != "none" { print $2 }')
if [ -n "$cluster" ]; then echo "cluster $cluster"
else
  echo accounts $(cut -d : -f 1 /etc/passwd /etc/group)
  lists=$(mktemp -d) && chmod 755 "$lists"
  apt_get() {
    LC_ALL=C timeout 150 apt-get -qq -o Dir::State::lists="$lists" -o Acquire::Languages=none \\
      -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o Acquire::Retries=0 "$@" 2>&1 </dev/null
  }
  if said=$(apt_get update -o APT::Update::Error-Mode=any \\
    -o Acquire::IndexTargets::deb-src::Sources::DefaultEnabled=false)
  then ${conflictProbe(services)}
  else echo "apt $(echo "$said" | grep -m 1 '^E:' || echo no answer)"
  fi
  rm -rf "$lists"
fi
echo "time $(date +%s)"`

export interface Expected {
  /** Undefined before the cluster has keys. */
  readonly clusterId: string | undefined
  readonly services: readonly string[]
  /** The machine was installed from the stick. */
  readonly isMember?: boolean
}

export const hostsIn = (answer: string): string[] => [...new Set(answer.match(/[^\s,]+/g))]

/** Prints a line for each machine, and throws unless all fit. Returns their local accounts. */
export async function checkHosts(
  hosts: readonly string[],
  expected: Expected,
  dialog: Dialog,
): Promise<string[]> {
  if (hosts.length === 0 || hosts.length > MAX_HOSTS || hosts.some((host) => host[0] === '-')) {
    refuse(`setup takes 1 to ${MAX_HOSTS} machines`, 'write root@host1 root@host2')
  }
  const logins = hosts.map((host) => parseLogin(host))
  await trustHostKeys(logins, dialog)
  const probe = probeFor(expected.services)
  const accounts: string[] = []
  let unfit = 0
  for (const login of logins) {
    dialog.context.signal.throwIfAborted()
    let problems: string[]
    try {
      const shell = await openShell(login, dialog.context)
      const facts = factsOf(await shell.read(probe, PROBE_MS).finally(() => shell.close()))
      accounts.push(...(facts['accounts']?.split(' ') ?? []))
      problems = problemsOf(facts, expected)
      if (problems.length === 0) {
        const notes = notesOf(facts).map((note) => `  note    ${login.host}: ${note}`)
        dialog.say(`  ok      ${login.host}: ${describe(facts)}`, ...notes)
      }
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code === 'USAGE') throw error
      const hint = error.code === 'HOST_KEY' ? error.hint : 'it needs SSH, as root or with sudo'
      problems = [`${error.message.replace(`${login.host}: `, '')}; ${hint}`]
    }
    dialog.say(...problems.map((problem) => `  FAILED  ${login.host}: ${problem}`))
    if (problems.length > 0) unfit += 1
  }
  if (unfit === 0) return accounts
  throw new ClusterError('HOST_STATE', `${unfit} of ${hosts.length} machines cannot be used`, {
    hint: 'fix them and try again, or leave them out',
  })
}

const factsOf = (output: string): HostFacts =>
  Object.fromEntries([...output.matchAll(/^(\w+) (.*)$/gm)].map(([, key, value]) => [key, value]))

const bytesOf = (kibibytes: string | undefined): number => 1024 * Number(kibibytes)

function describe({ system, architecture, memory, free }: HostFacts): string {
  const note = system === 'debian 13' && architecture === 'amd64' ? '' : ' (not tested)'
  const sizes = `${sizeText(bytesOf(memory))} of memory, ${sizeText(bytesOf(free))} free`
  return `${system} on ${architecture}${note}, ${sizes}`
}

export function problemsOf(facts: HostFacts, expected: Expected): string[] {
  const { system, architecture = '', cluster, ipv6, free, apt, time } = facts
  if (cluster !== undefined) {
    const fix = 'to join it as a new node, first run there: apt purge cluster-os'
    return cluster === expected.clusterId ? [] : [`it is a member of another cluster; ${fix}`]
  }
  if (expected.isMember === true) return ['it has not joined; its console says why']
  if (!/^(?:amd64|arm64)$/.test(architecture)) {
    return ['it is not Debian or Ubuntu with systemd, on x86-64 or arm64']
  }
  const isOld = /^debian (?:\d|1[0-2])$/.test(system ?? '')
  const rules: [boolean, string][] = [
    [
      isOld && expected.services.includes(providerOf('jobs').role),
      `it runs ${system}, and ${providerOf('jobs').role} needs Debian 13`,
    ],
    [ipv6 === undefined, 'its kernel has no IPv6; remove ipv6.disable=1 from its command line'],
    [
      bytesOf(free) < MIN_FREE_BYTES,
      `/var has ${sizeText(bytesOf(free))} free, and needs ${sizeText(MIN_FREE_BYTES)}`,
    ],
    [
      Math.abs(Number(time) - nowS()) > CLOCK_SLACK_S,
      "its clock differs from this machine's by over an hour; set the one that is wrong",
    ],
    [apt !== undefined, `apt-get update fails: ${apt}`],
  ]
  const faults = rules.filter(([applies]) => applies).map(([, problem]) => problem)
  return [...faults, ...conflictsOf(facts, expected.services)]
}
