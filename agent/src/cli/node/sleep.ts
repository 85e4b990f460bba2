// cluster-os sleep: powers this node off until a neighbour wakes it, unless something needs it.
import { type AskFlags, askOnce } from '../../cluster/client/control-client.ts'
import type { SleepRequest } from '../../cluster/client/requests.ts'
import { isOurs } from '../../cluster/node/interfaces.ts'
import type { Card } from '../../cluster/node/published.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { interfaceAddresses } from '../../shared/net/interfaces.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { fileKind, readText } from '../../shared/sys/files.ts'
import { runProgram } from '../../shared/sys/process.ts'
import { hooksHere } from './role-programs.ts'

/** For the members to fetch the announcement. */
const ANNOUNCE_MS = 8000
const PROGRAM_MS = 120_000

const run = (...argv: [string, ...string[]]) =>
  runProgram(['env', ...argv], { timeoutMs: PROGRAM_MS })

/** `listed`: lines of uid, terminal and user name. */
export function loginsIn(listed: string): string[] {
  const names = listed.split('\n').flatMap((line) => {
    const [uid, terminal = '', name = ''] = line.trim().split(/\s+/)
    // 60000 to 65535 are systemd's dynamic users, and nobody.
    const isPerson = Number(uid) >= 1000 && (Number(uid) < 60_000 || Number(uid) > 65_535)
    return isPerson || terminal.startsWith('pts/') ? [name] : []
  })
  return [...new Set(names)]
}

/** A card without a device of its own, such as a bridge, cannot be asked, and is trusted. */
async function wakingCards(isArmed: boolean): Promise<Card[]> {
  const cards: Card[] = []
  for (const { interfaceName: name, family, host } of interfaceAddresses()) {
    const has = (entry: string): boolean =>
      fileKind(`/sys/class/net/${name}/${entry}`) !== undefined
    if (family !== 4 || !isOurs(name) || has('wireless') || !has('address')) continue
    if (has('device')) {
      if (!/Supports Wake-on: \S*g/.test((await run('ethtool', name)).stdout)) continue
      if (isArmed && (await run('ethtool', '--change', name, 'wol', 'g')).code !== 0) continue
    }
    cards.push({ mac: readText(`/sys/class/net/${name}/address`).trim(), ipv4: host })
  }
  return cards
}

async function machineReasons(): Promise<string[]> {
  const users = loginsIn((await run('ps', '-eo', 'uid=,tty=,user:32=')).stdout)
  const console = (await run('pgrep', '--exact', 'login')).code === 0
  const locks = (await run('systemd-inhibit', '--list', '--no-legend')).stdout
  const holders = [...locks.matchAll(/^(\S+).* \S*shutdown\S* .* block *$/gm)].map(([, who]) => who)
  return [
    ...(users.length > 0 ? [`it has logins or programs of ${users.join(', ')}`] : []),
    ...(console ? ['somebody is logged in at its console'] : []),
    ...holders.map((who) => `${who} blocks a shutdown`),
  ]
}

async function hookReasons(
  verb: string,
  flags: AskFlags,
  context: CommandContext,
): Promise<string[]> {
  const reasons: string[] = []
  for (const [role, program] of await hooksHere('sleep', flags, context)) {
    const { code, stdout, stderr } = await run(`CLUSTER_OS_ROLE=${role}`, program, verb)
    if (code !== 0) reasons.push(`${role}: ${`${stdout}${stderr}`.trim().split('\n').at(-1)}`)
  }
  return reasons
}

/** Exit code 2 if the node stays awake. */
export async function sleepCommand(
  flags: AskFlags & { readonly check?: boolean },
  context: CommandContext,
): Promise<number> {
  const ask = async (step: SleepRequest['step']): Promise<readonly string[]> => {
    const request = { ask: 'sleep', step, cards: await wakingCards(step === 'begin') } as const
    return (await askOnce<{ reasons: string[] }>(request, flags, context)).reasons
  }
  const stay = (reasons: readonly string[]): number => {
    context.write(
      `this node stays awake:\n${reasons.map((each) => `  ${escapeLine(each)}\n`).join('')}`,
    )
    return 2
  }
  const local = async (verb: string): Promise<string[]> => [
    ...(await hookReasons(verb, flags, context)),
    ...(await machineReasons()),
  ]
  const reasons = [...(await ask('check')), ...(await local('check'))]
  if (reasons.length > 0) return stay(reasons)
  if (flags.check === true) {
    context.write('nothing keeps this node awake\n')
    return 0
  }
  const refused = await ask('begin')
  if (refused.length > 0) return stay(refused)
  const late = await local('hold')
  if (late.length === 0) {
    await pause(systemClock, ANNOUNCE_MS)
    late.push(...(await machineReasons()))
  }
  if (late.length === 0) {
    context.write('powering off\n')
    const { code, stderr } = await run('systemctl', 'poweroff')
    if (code === 0 || code === null) return 0
    late.push(stderr.trim())
  }
  await ask('cancel')
  return stay(late)
}
