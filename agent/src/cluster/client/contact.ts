// The member through which a command works when it runs outside the cluster. The command line sets
// it around the command, and both clients of this folder use it, so commands need no code for it.
import { AsyncLocalStorage } from 'node:async_hooks'
import type { GateMachine } from '../gate/client.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { Request } from './requests.ts'

export interface Contact {
  /** The lines with which its agent answers. `silenceMs`: 0 for an answer without an end. */
  ask(request: Request, silenceMs: number): AsyncIterable<string>
  gate(): Promise<GateMachine>
  /** Changes to a member that fits, unless this one does. UNREACHABLE where none answers. */
  choose(fits: (id: NodeId) => boolean): Promise<void>
}

/** Undefined where the agent of this machine is meant. Connects only when the contact is used. */
export type FindContact = () => Promise<Contact | undefined>

const finders = new AsyncLocalStorage<FindContact>()

export function withContact<T>(find: FindContact, work: () => T): T {
  return finders.run(find, work)
}

/** Of the running command; it stays valid in callbacks that outlive the caller. */
export function contactFinder(): FindContact | undefined {
  return finders.getStore()
}

export async function currentContact(): Promise<Contact | undefined> {
  return finders.getStore()?.()
}
