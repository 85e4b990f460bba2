// Lets operators log in over SSH through the gate. An sshd runs on the existing connection and
// accepts one key, generated for this login. So operators need no account or key of their own on
// members to run playbooks and commands.
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import type { Clock } from '../../shared/sys/clock.ts'
import { streamProgram } from '../../shared/sys/pipe.ts'
import type { Call, Calls } from '../gate/handlers.ts'
import { KEY_TYPE } from '../gate/openssh-keys.ts'
import { HOST_KEY } from '../gate/sshd-config.ts'
import { GateRefusal } from '../gate/stream.ts'
import { LEAVES_RUNNING, newUnitName, rootUnit } from '../node/transient-unit.ts'

export interface LoginsPort {
  readonly clock: Clock
  /** Whether the caller is currently a valid operator. */
  readonly isByOperator: (call: Call) => boolean
  /** The command for an SSH server on standard input and output that accepts only this key. */
  readonly command: (key: string) => [string, ...string[]]
  readonly log: (line: string) => void
}

/** The field after `ssh-ed25519` in a line of authorized_keys. */
const KEY = /^[A-Za-z0-9+/]{68}$/
/** A revoked operator's session is closed within this time, even in the middle of a command. */
const POLL_MS = 5000

/** The request is `{ key }`. The stream then carries SSH, with a login to any account. */
export function answerLogins(calls: Calls, port: LoginsPort): void {
  calls.add('login', { for: 'operators', answer: (call) => login(call, port) })
}

async function login(call: Call, port: LoginsPort): Promise<void> {
  const { ask, lane, from } = call
  const { key } = ask
  if (typeof key !== 'string' || !KEY.test(key)) {
    throw new GateRefusal({ refused: 'unknown', message: 'that is not an Ed25519 key' })
  }
  // Re-encoded for the log, because base64 decoding skips any invalid characters in the input.
  const operator = Buffer.from(String(ask['operator']), 'base64').toString('base64')
  port.log(`gate: operator logged in operator=${operator} from=${from}`)
  lane.begin({})
  const { input, output, ending } = streamProgram(port.command(key))
  const look = (): void => {
    if (port.isByOperator(call)) cancel = port.clock.after(POLL_MS, look)
    else lane.refuse({ refused: 'rights', message: 'its operator key is no longer valid' })
  }
  let cancel = port.clock.after(POLL_MS, look)
  // When either side closes, the other is closed too.
  await Promise.allSettled([pipeline(lane, output), pipeline(input, lane)])
  cancel()
  const end = await ending
  // sshd exits with 255 when the client just disconnects.
  if (!/^ended with (?:0|255)$/.test(end)) port.log(`gate: the login of an operator ${end}`)
}

/** Allows all accounts and forwarding, since an operator can be root anyway. See sshd_config(5). */
export function sshdFor(folder: string): LoginsPort['command'] {
  return (key) => {
    const options = {
      HostKey: join(folder, HOST_KEY),
      // The key is passed as an argument, so there is no file to clean up.
      AuthorizedKeysFile: 'none',
      AuthorizedKeysCommand: `/usr/bin/echo ${KEY_TYPE} ${key}`,
      AuthorizedKeysCommandUser: 'root',
      AuthenticationMethods: 'publickey',
      PermitRootLogin: 'prohibit-password',
      UsePAM: 'yes',
      MaxSessions: '100',
      PidFile: 'none',
      LogLevel: 'ERROR',
    }
    const words = Object.entries(options).flatMap(([name, value]) => ['-o', `${name}=${value}`])
    // sshd needs /run/sshd. It is preserved, because the system's sshd may be using it.
    const folders = ['RuntimeDirectory=sshd', 'RuntimeDirectoryPreserve=yes']
    const flags = ['--pipe', LEAVES_RUNNING, ...folders.map((word) => `--property=${word}`)]
    const argv = ['/usr/sbin/sshd', '-i', '-f', '/dev/null', ...words]
    return rootUnit(newUnitName('cluster-os-login'), flags, argv)
  }
}
