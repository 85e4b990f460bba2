// The client of the control socket, on this machine or on the contact. All cluster commands use it,
// so a missing agent is always reported in the same way.

import type { CommandContext } from '../../engine/api/context.ts'
import type { Draft } from '../../engine/inventory/builder.ts'
import { ClusterError } from '../../shared/errors.ts'
import { askUnix, SILENCE_MS } from '../../shared/net/unix.ts'
import { readLive } from '../node/live-inventory.ts'
import { socketOf } from '../node/settings.ts'
import { currentContact } from './contact.ts'
import type { Request } from './requests.ts'

/** Longer than replacing a voter or reaching a coordinator takes (cluster/gate/client.ts). */
const OTHERS_MS = 180_000

/**
 * The idle timeout after which the agent counts as hung; 0 for none. The agent answers at once,
 * except for `leave` and `resume`, which wait for other nodes.
 */
export function silenceMs({ ask }: Pick<Request, 'ask'>): number {
  if (ask === 'events') return 0
  return ask === 'leave' || ask === 'resume' ? OTHERS_MS : SILENCE_MS
}

export interface AskFlags {
  readonly socket?: string
}

/** The local agent's socket: from the flag, else the environment, else the settings. */
export function agentSocket(flags: AskFlags, context: CommandContext): string {
  return flags.socket ?? context.environment('CLUSTER_OS_SOCKET') ?? socketOf()
}

/** Reads `-i cluster` from the agent of this machine. */
export function membersReader(
  flags: AskFlags,
  context: CommandContext,
): (draft: Draft) => Promise<void> {
  return async (draft) => {
    const contact = await currentContact()
    const askContact = contact && ((ask: 'members' | 'roles') => contact.ask({ ask }, SILENCE_MS))
    await readLive(draft, agentSocket(flags, context), askContact)
  }
}

/** Yields each line of the answer as JSON. Throws AGENT if the agent is unreachable or refuses. */
export async function* ask<T>(
  request: Request,
  flags: AskFlags,
  context: CommandContext,
): AsyncGenerator<T> {
  const path = agentSocket(flags, context)
  try {
    const options = { signal: context.signal, silenceMs: silenceMs(request) }
    const remote = (await currentContact())?.ask(request, options.silenceMs)
    for await (const line of remote ?? askUnix(path, JSON.stringify(request), options)) {
      const answer: unknown = JSON.parse(line)
      const error = (answer as { error?: unknown }).error
      // The answer has the full reason, so the hint does not point to the journal.
      if (typeof error === 'string') {
        throw new ClusterError('AGENT', `the agent refused: ${error}`, {
          hint:
            request.ask === 'reload'
              ? 'fix that and reload again; cluster-os doctor says more'
              : 'check its state: cluster-os status, cluster-os roles',
        })
      }
      yield answer as T
    }
  } catch (error) {
    throw error instanceof ClusterError ? error : unreachable(path, error)
  }
}

/** For requests with a one-line answer. */
export async function askOnce<T>(
  request: Request,
  flags: AskFlags,
  context: CommandContext,
): Promise<T> {
  for await (const answer of ask<T>(request, flags, context)) return answer
  throw failed('the agent ended without an answer')
}

/** Like askOnce, but undefined if no agent is running. A permission error still throws. */
export async function askIfThere<T>(
  request: Request,
  flags: AskFlags,
  context: CommandContext,
): Promise<T | undefined> {
  try {
    return await askOnce<T>(request, flags, context)
  } catch (error) {
    if (isNoAgent(error)) return undefined
    throw error
  }
}

/** Whether a request failed because no agent is running on this machine. */
export function isNoAgent(error: unknown): boolean {
  const { code } = ((error as ClusterError).cause ?? {}) as { code?: string }
  return code === 'ENOENT' || code === 'ECONNREFUSED'
}

function failed(message: string): ClusterError {
  return new ClusterError('AGENT', message, {
    hint: 'see its log: journalctl -u cluster-os',
  })
}

function unreachable(path: string, cause: unknown): ClusterError {
  const { code } = cause as { code?: string }
  if (code === 'EACCES') {
    return new ClusterError('AGENT', `${path} may not be opened by this user`, {
      hint: 'run it as root',
      cause,
    })
  }
  if (code === 'ETIMEDOUT') {
    return new ClusterError('AGENT', `the agent at ${path} does not respond: it hangs`, {
      hint: 'systemctl restart cluster-os; its journal may say why: journalctl -u cluster-os',
      cause,
    })
  }
  return new ClusterError('AGENT', `no agent answers at ${path}`, {
    hint: 'is this machine a member? Then: systemctl status cluster-os, cluster-os doctor; otherwise name a member: --via HOST',
    cause,
  })
}
