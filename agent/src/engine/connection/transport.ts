// The transport interface: open shells on a machine, and close. ssh.ts and local.ts implement it.
import type { ShellStreams } from './shell.ts'

/** How long connecting may take where nobody says more, as in Ansible. */
export const CONNECT_LIMIT_MS = 10_000

export interface Transport {
  /** The host's name, for messages. */
  readonly name: string
  /**
   * Starts a command that becomes /bin/sh and answers with its streams. Rejects with UNREACHABLE
   * when the machine cannot be reached.
   */
  openShell(command: string): Promise<ShellStreams>
  /** How far the machine is; undefined where that is not known. */
  readonly roundTripMs?: () => Promise<number | undefined>
  close(): void
}

/** The user that a host's shells run as. */
export interface Become {
  readonly method: 'sudo' | 'su' | 'doas'
  readonly user: string
  /** Sent on standard input, never as an argument. */
  readonly password: string | undefined
  /** Another program instead of the one that the method is named after. */
  readonly program?: string | undefined
  /** Flags instead of the usual `-H` of sudo. */
  readonly flags?: readonly string[] | undefined
}
