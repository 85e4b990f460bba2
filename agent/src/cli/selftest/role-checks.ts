// The rows that roles add with `selftest` in role.yml: docs/extend/hooks.md.
import { resolve } from 'node:path'
import { readBuiltIn } from '../../cluster/bundles/builtin.ts'
import { agentSocket } from '../../cluster/client/control-client.ts'
import { hasExpired, type User } from '../../cluster/config/users.ts'
import { isPresent } from '../../cluster/node/member-view.ts'
import { parseValues } from '../../cluster/rollout/values.ts'
import { providerOf } from '../../cluster/services/providers.ts'
import { type ProgramEnd, runProgram } from '../../shared/sys/process.ts'
import { installationFolder } from '../common/installed-program.ts'
import { nowS } from '../common/operator-keys.ts'
import { askSiteServices } from '../common/site-services.ts'
import { type Check, failed, type Outcome, type Subject, skipped } from './check.ts'

const VERSION = 1
const MAX_QUOTED = 300

export async function roleChecks({ status, members, flags, context }: Subject): Promise<Check[]> {
  const { desired, site } = await askSiteServices(flags, context)
  const builtIn = readBuiltIn(installationFolder())
  const on = status.services?.filter(({ isOff }) => isOff !== true) ?? []
  const roles = on.map(({ role }) => role)
  const hasAccounts = on.find(({ role }) => role === providerOf('accounts').role)?.health === 'ok'
  const up = members.filter(isPresent)
  const request = {
    version: VERSION,
    user: flags.user ?? (hasAccounts ? testUser(desired.users) : undefined) ?? 'nobody',
    user_is_default: flags.user === undefined,
    roles,
    built_in: roles.filter((role) => desired.roles.get(role)?.bundle === undefined),
    nodes: Object.fromEntries(up.map((node) => [node.name ?? node.hostname, node.roles])),
  }
  return [...new Set([...builtIn.keys(), ...[...site.keys()].toSorted()])].flatMap((role) => {
    const own = site.get(role)?.selftest
    const spec = own ?? builtIn.get(role)?.role.service?.selftest
    const isUnused = builtIn.get(role)?.role.service?.isOptIn === true && !roles.includes(role)
    if (spec === undefined || isUnused) return []
    const run = async (row: string): Promise<Outcome> => {
      if (own === undefined && !request.built_in.includes(role)) {
        return skipped(`the role ${role} is off`)
      }
      const vars = { ...desired.vars, ...desired.roles.get(role)?.vars }
      return runProgram([resolve(builtIn.get(role)?.folder ?? '/', spec.program)], {
        input: `${JSON.stringify({ ...request, row, vars })}\n`,
        env: { CLUSTER_OS_ROLE: role, CLUSTER_OS_SOCKET: agentSocket(flags, context) },
        timeoutMs: spec.timeoutMs,
        maxBytes: 2 ** 20,
        signal: context.signal,
      }).then(outcomeOf)
    }
    return spec.rows.map((name) => ({ name, run: () => run(name) }))
  })
}

function outcomeOf({ code, signal, stdout, stderr }: ProgramEnd): Outcome {
  if (code !== 0) {
    const reason = stderr.trim().split('\n').at(-1)?.slice(0, MAX_QUOTED)
    return failed(reason || `the program ended with ${signal ?? `exit code ${code}`}`)
  }
  const { version, result, saw } = parseValues(stdout) ?? {}
  const isKnown = result === 'ok' || result === 'failed' || result === 'skipped'
  if (version === VERSION && isKnown && typeof saw === 'string') return { result, saw }
  const printed = stdout.trim().slice(0, MAX_QUOTED) || 'nothing'
  return failed(`expected a result of version ${VERSION}, but the program printed: ${printed}`)
}

/** The first whose account works, and a student only if there is nobody else. */
function testUser(users: readonly User[] = []): string | undefined {
  const active = users.filter((user) => !hasExpired(user, nowS()) && user.seat === undefined)
  return (active.find(({ invitation }) => invitation === undefined) ?? active[0])?.name
}
