// Operators log in on this machine by its gate, as on any that has an SSH server: sshd speaks on
// the connection that is there, and lets in one key that was made for it. So playbooks and commands
// of people need no account and no key of their own on members. Not here: who is an operator
// (cluster/gate/operator-auth.ts), and the operator's side (cli/common/operator-login.ts).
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
  /** Whether who asked is an operator now. */
  readonly isByOperator: (call: Call) => boolean
  /** An SSH server on standard input and output, for that key alone. */
  readonly command: (key: string) => [string, ...string[]]
  readonly log: (line: string) => void
}

/** What stands behind `ssh-ed25519` in a line of authorized_keys. */
const KEY = /^[A-Za-z0-9+/]{68}$/
/** An operator who was taken back is out within this, whatever is under way. */
const LOOK_MS = 5000

/** `{ key }`; then the connection is one of SSH, for whatever account. */
export function answerLogins(calls: Calls, port: LoginsPort): void {
  calls.add('login', { for: 'operators', answer: (call) => login(call, port) })
}

async function login(call: Call, port: LoginsPort): Promise<void> {
  const { ask, lane, from } = call
  const { key } = ask
  if (typeof key !== 'string' || !KEY.test(key)) {
    throw new GateRefusal({ refused: 'unknown', message: 'that is not an Ed25519 key' })
  }
  // Written anew: base64 is read with whatever stands between its signs.
  const operator = Buffer.from(String(ask['operator']), 'base64').toString('base64')
  port.log(`gate: an operator logs in operator=${operator} from=${from}`)
  lane.begin({})
  const { input, output, ending } = streamProgram(port.command(key))
  const look = (): void => {
    if (port.isByOperator(call)) cancel = port.clock.after(LOOK_MS, look)
    else lane.refuse({ refused: 'rights', message: 'its operator key is no longer valid' })
  }
  let cancel = port.clock.after(LOOK_MS, look)
  // Whichever side ends first, the other hears of it.
  await Promise.allSettled([pipeline(lane, output), pipeline(input, lane)])
  cancel()
  const end = await ending
  // 255 is a client that has gone, without a word.
  if (!/^ended with (?:0|255)$/.test(end)) port.log(`gate: the login of an operator ${end}`)
}

/** As any SSH host, forwarding too: who may be root may be anybody. See sshd_config(5). */
export function sshdFor(folder: string): LoginsPort['command'] {
  return (key) => {
    const options = {
      HostKey: join(folder, HOST_KEY),
      // The key in a word, as no file needs to be taken away then.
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
    // sshd needs the folder, and the system's own may be using it.
    const folders = ['RuntimeDirectory=sshd', 'RuntimeDirectoryPreserve=yes']
    const flags = ['--pipe', LEAVES_RUNNING, ...folders.map((word) => `--property=${word}`)]
    const argv = ['/usr/sbin/sshd', '-i', '-f', '/dev/null', ...words]
    return rootUnit(newUnitName('cluster-os-login'), flags, argv)
  }
}
