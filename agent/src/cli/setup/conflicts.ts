// Finds a machine's own software that the services would remove, or that would break them.
import { join } from 'node:path'
import { providerOf } from '../../cluster/services/providers.ts'
import { quoteWords } from '../../engine/connection/quote.ts'
import { readText } from '../../shared/sys/files.ts'
import { installationFolder } from '../common/installed-program.ts'

/** The probe's lines, by their first word. */
export type HostFacts = Readonly<Record<string, string>>

const [PODS, { role: AWAKE }] = [providerOf('pods'), providerOf('awake')]

/** Its role takes the machine's own busybox where there is one. */
const REPLACEABLE = 'busybox-static'

function packagesOf(services: readonly string[]): string[] {
  const file = join(installationFolder(), 'tasks/lib/service-packages.json')
  const byService = JSON.parse(readText(file)) as Record<string, string[]>
  return services.flatMap((name) => byService[name] ?? []).filter((name) => name !== REPLACEABLE)
}

/** Shell text that changes nothing. It needs `apt_get`, with current lists. */
export const conflictProbe = (services: readonly string[]): string => `
  plan=$(apt_get -s --no-install-recommends install ${quoteWords(packagesOf(services))}) ||
    echo "uninstallable $(echo "$plan" | grep -m 1 '^E:')"
  removes= replaces=
  for name in $(echo "$plan" | awk '$1 == "Remv" { print $2 }'); do
    if dpkg-query -W -f '\${Provides}' "$name" | grep -qw time-daemon
    then replaces="$replaces $name"; else removes="$removes $name"; fi
  done
  echo removes $removes; echo replaces $replaces
  if LC_ALL=C ufw status verbose 2>/dev/null | grep -Eq '^Default: (deny|reject) .incoming'; then
    echo "ufw $(ufw show added | grep '^ufw ' | tr '\\n' ';')"
    device=$(ip -4 route show default | grep -o -m 1 'dev [^ ]*') &&
      echo "network $(ip -4 route show proto kernel $device | awk '{ print $1; exit }')"
  fi
  if [ -e /etc/systemd/system/display-manager.service ] &&
    [ "$(systemctl is-enabled suspend.target)" != masked ]; then echo "desktop yes"; fi`

/** Each with its cure. */
export function conflictsOf(facts: HostFacts, services: readonly string[]): string[] {
  const { uninstallable, removes, desktop } = facts
  const rules = missingRules(facts, services)
  return [
    uninstallable !== undefined && `apt cannot install the services' packages: ${uninstallable}`,
    removes && `the services' packages conflict with ${removes}; ${cureFor(removes)}`,
    rules.length > 0 && `ufw would block the other nodes; run there: ${rules.join('; ')}`,
    desktop !== undefined &&
      !services.includes(AWAKE) &&
      `its desktop suspends it when idle; add ${AWAKE} to --services, or run there: ` +
        'systemctl mask suspend.target',
  ].filter((problem): problem is string => Boolean(problem))
}

/** Changes that the machine's owner would not expect. */
export function notesOf({ replaces, desktop }: HostFacts): string[] {
  return [
    ...(replaces ? [`chrony will replace ${replaces}`] : []),
    ...(desktop === undefined ? [] : ['it has a desktop, and will no longer suspend']),
  ]
}

function cureFor(removes: string): string {
  return removes.split(' ').includes('containerd.io')
    ? `change to Debian's Docker (apt-get install docker.io), or leave ${PODS.role} out of --services`
    : `choose fewer --services, or run there: apt-get remove ${removes}`
}

function missingRules({ ufw, network }: HostFacts, services: readonly string[]): string[] {
  if (ufw === undefined) return []
  const added = ufw.split(';').map((rule) => rule.replace(/ comment .*/, ''))
  const pods = `ufw allow from ${PODS.network}`
  const inside = ['ufw allow in on cos0', ...(services.includes(PODS.role) ? [pods] : [])]
  // MPI uses any port. The owner may have named the nodes one by one, or a wider network.
  const hasNodes = added.some((rule) => rule !== pods && /^ufw allow from \S+$/.test(rule))
  return [
    ...(hasNodes ? [] : [`ufw allow from ${network || 'NETWORK'}`]),
    ...inside.filter((rule) => !added.includes(rule)),
  ]
}
