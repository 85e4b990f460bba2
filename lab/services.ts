// The services of `make up`: which are on, the lab's user, and the selftest that ends it. All of it
// goes through the commands that an operator uses.
import { spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import type { Status } from '../agent/src/cluster/agent/control/server.ts'
import { defaultServices } from '../agent/src/cluster/bundles/builtin.ts'
import { parseDesired } from '../agent/src/cluster/config/document.ts'
import { withValue } from '../agent/src/cluster/config/edit.ts'
import { SERVICES } from '../agent/src/cluster/services/builtin-roles.ts'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { $ } from '../tooling/command.ts'
import { say } from '../tooling/say.ts'
import { labDistribution } from './agents.ts'
import type { NodeDescription } from './node.ts'
import { LAB_ENVIRONMENT } from './packed.ts'

export const LAB_USER = 'demo'
export const PASSWORD_FILE = '/root/demo-password'
const MAX_WAITS = 5
const ROLE_FAILED = 2
const CONVERGED_WITHIN = '30m'

/** The value of SERVICES. */
export function servicesOf(text: string): readonly string[] {
  if (text === 'all' || text === 'none') return text === 'all' ? defaultServices() : []
  const names = text.split(',')
  if (names.every((name) => SERVICES.includes(name))) return names
  throw new ClusterError('USAGE', `SERVICES=${text} is not known`, {
    hint: `all, none, or some of ${SERVICES.join(',')}`,
  })
}

/** The configuration that has `services` on, for a cluster that has `on`. */
export function withSwitched(
  before: string,
  on: readonly string[],
  services: readonly string[],
): string {
  let text = before
  for (const name of new Set([...defaultServices(), ...services])) {
    const isOn = on.includes(name)
    if (isOn === services.includes(name)) continue
    say(`switching ${name} ${isOn ? 'off' : 'on'}`)
    text = withValue(text, ['roles', name, 'state'], isOn ? 'off' : 'on')
    if (name === 'kubernetes' && !isOn) {
      text = withValue(text, ['vars', 'kubernetes_distribution'], labDistribution())
    }
  }
  return text
}

/**
 * Switches services on or off where the cluster differs, and adds the user. `signing`: its flags.
 */
export async function configureServices(
  { container }: NodeDescription,
  services: readonly string[],
  signing: readonly string[],
): Promise<void> {
  const call = async (words: readonly string[], input = ''): Promise<string> =>
    (await $({ input })`docker exec -i ${container} cluster-os ${words}`).stdout
  const { services: running = [] } = JSON.parse(await call(['status', '--json'])) as Status
  const before = await call(['config', 'show'])
  const on = running.filter(({ isOff }) => isOff !== true).map(({ role }) => role)
  const text = withSwitched(before, on, services)
  const hasUser = parseDesired(text, 'the lab').users?.some(({ name }) => name === LAB_USER)
  if (text !== before) {
    await $({ input: text })`docker exec -i ${container} sh -c ${'cat > /root/cluster.yml'}`
    await call(['config', 'apply', '/root/cluster.yml', ...signing])
  }
  if (!services.includes('users') || hasUser === true) return
  say(`adding the user ${LAB_USER}`)
  const input = randomBytes(8).toString('hex')
  await $({ input })`docker exec -i ${container} sh -c ${`umask 077; cat > ${PASSWORD_FILE}`}`
  await call(['user', 'add', LAB_USER, '--user-password-file', PASSWORD_FILE, ...signing])
}

/** Returns its exit code. `setUp`: the line after which this machine operates the cluster. */
export function runSelftest(
  node: NodeDescription,
  services: readonly string[],
  count: number,
  setUp: string,
): number {
  say('waiting for the services; with all of them a new lab takes several minutes')
  // All nodes share this machine's cores, so a step may time out once, and succeed when retried.
  const { isTTY, columns, rows } = process.stderr
  const isLive = isTTY && process.env['TERM'] !== 'dumb'
  // Without its input, docker does not pass on the terminal's size.
  const resize = isLive ? `stty cols ${columns} rows ${rows} <&2; ` : ''
  const script = `${resize}exec cluster-os status --wait --timeout ${CONVERGED_WITHIN} >/dev/null`
  const wait = ['exec', ...(isLive ? ['--tty'] : []), node.container, 'sh', '-c', script]
  for (let attempt = 0; attempt < MAX_WAITS; attempt++) {
    const ended = spawnSync('docker', wait, { stdio: ['ignore', process.stderr, 'inherit'] })
    if (ended.status !== ROLE_FAILED) break
  }
  const command = ['cluster-os', 'selftest']
  console.log(`\n${node.name}# ${command.join(' ')}`)
  const { status } = spawnSync('docker', ['exec', node.container, ...command], { stdio: 'inherit' })
  if (status !== 0) return status ?? 1
  const user = services.includes('users') ? [`su - ${LAB_USER}`] : []
  const jobs = services.includes('slurm') ? ['sinfo', `srun -N${count} hostname`] : []
  const modules = services.includes('environments') ? [`module load ${LAB_ENVIRONMENT}`] : []
  if (services.includes('jupyterhub')) {
    const { stdout } = spawnSync('docker', ['exec', node.container, 'cat', PASSWORD_FILE])
    const password =
      String(stdout) || `none yet: cluster-os user add ${LAB_USER} --ask-user-password`
    console.log(`\nJupyterHub: https://${node.ipv4}, user ${LAB_USER}, password ${password}`)
  }
  const pods = services.includes('kubernetes') ? ['kubectl get nodes'] : []
  const tries = {
    'From this machine': [
      setUp,
      'cluster-os status',
      'cluster-os deploy test/fixtures/bundles/motd',
    ],
    'On a node': ['make shell', ...pods, ...user, ...jobs, ...modules],
  }
  for (const [where, lines] of Object.entries(tries)) {
    const list = process.stdout.isTTY
      ? `\n    ${lines.join('\n    ')}`
      : ` ${lines.join(', then ')}`
    console.log(`\n${where}, try:${list}`)
  }
  return 0
}
