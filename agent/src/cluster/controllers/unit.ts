// Runs a controller under systemd: in the unit that the role's playbook has installed, or else in a
// transient one that ends with the agent.
import { fileKind } from '../../shared/sys/files.ts'
import { runProgram } from '../../shared/sys/process.ts'

export interface ControllerUnit {
  readonly role: string
  readonly name: string
  readonly program: string
}

export interface Units {
  /** `isNew`: the role's files have changed, so a running controller is replaced. */
  start(unit: ControllerUnit, isNew: boolean): Promise<void>
  stop(name: string): Promise<void>
}

const TIMEOUT_MS = 600_000
const PROPERTIES = [
  'BindsTo=cluster-os.service',
  'After=cluster-os.service',
  'Restart=always',
  'RestartSec=2',
  'StartLimitIntervalSec=0',
  'LimitCORE=0',
]

const run = (...argv: [string, ...string[]]) => runProgram(argv, { timeoutMs: TIMEOUT_MS })

async function mustRun(...argv: [string, ...string[]]): Promise<void> {
  const { code, stderr } = await run(...argv)
  if (code !== 0) throw new Error(stderr.trim() || `${argv[0]} ended with ${code}`)
}

export const SYSTEMD: Units = {
  async start({ role, name, program }, isNew) {
    if (fileKind(`/etc/systemd/system/${name}`) !== undefined) {
      return mustRun('systemctl', isNew ? 'restart' : 'start', name)
    }
    if (!isNew && (await run('systemctl', '--quiet', 'is-active', name)).code === 0) return
    await this.stop(name)
    await mustRun(
      'systemd-run',
      '--quiet',
      '--collect',
      `--unit=${name}`,
      `--description=Cluster-OS: controller of the role ${role}`,
      `--setenv=CLUSTER_OS_ROLE=${role}`,
      // Compiled files would change the digest of the role's folder.
      '--setenv=PYTHONDONTWRITEBYTECODE=1',
      ...PROPERTIES.map((each) => `--property=${each}`),
      program,
    )
  },
  async stop(name) {
    await run('systemctl', 'stop', name)
    await run('systemctl', 'reset-failed', name)
  },
}
