// The member through which a command works when it runs outside the cluster. The command line sets
// it around the command, and both clients of this folder use it, so commands need no code for it.
import { AsyncLocalStorage } from 'node:async_hooks'
import type { GateMachine } from '../gate/client.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { Request } from './requests.ts'

export interface Contact {
  /** Yields the lines of the agent's answer. A `silenceMs` of 0 disables the idle timeout. */
  ask(request: Request, silenceMs: number): AsyncIterable<string>
  gate(): Promise<GateMachine>
  /** Switches to a member that fits, unless this one does. Throws UNREACHABLE if none answers. */
  choose(fits: (id: NodeId) => boolean): Promise<void>
}

/** Undefined if the command uses the local agent. Connects only when the contact is used. */
export type FindContact = () => Promise<Contact | undefined>

const finders = new AsyncLocalStorage<FindContact>()

export function withContact<T>(find: FindContact, work: () => T): T {
  return finders.run(find, work)
}

/** The running command's finder. It stays valid in callbacks that outlive the caller. */
export function contactFinder(): FindContact | undefined {
  return finders.getStore()
}

export async function currentContact(): Promise<Contact | undefined> {
  return finders.getStore()?.()
}
