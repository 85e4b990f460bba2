// The home folder of an account: creating it, and moving it.
import { posix } from 'node:path'
import { Unknown } from '../../../shared/value/value.ts'
import { pathWord, quoteWord } from '../../connection/quote.ts'
import type { Change, Effect } from '../../host/change.ts'
import { makeFolder } from '../../host/file-changes.ts'
import type { FileState, Host, UserState } from '../../host/host.ts'
import { known } from '../common/module.ts'

interface HomeParams {
  readonly skeleton?: string | undefined
  readonly umask?: string | undefined
}

const DEFAULT_UMASK = '022'

/** The mode that useradd gives a home: HOME_MODE of login.defs, or else what the umask leaves. */
async function homeMode(params: HomeParams, host: Host): Promise<number> {
  const content = await host.read('/etc/login.defs')
  const text = content instanceof Buffer ? content.toString('utf8') : ''
  const setting = (name: string) => new RegExp(`^\\s*${name}\\s+([0-7]+)\\s*$`, 'm').exec(text)?.[1]
  const mode = setting('HOME_MODE')
  if (mode !== undefined) return Number.parseInt(mode, 8)
  return 0o777 & ~Number.parseInt(params.umask ?? setting('UMASK') ?? DEFAULT_UMASK, 8)
}

/** Creates the missing home. `group` names the account's primary group. */
export async function makeHome(
  params: HomeParams,
  { name, uid, gid, home }: UserState,
  group: string,
  host: Host,
): Promise<Change> {
  const [mode, identity] = await Promise.all([homeMode(params, host), host.identity()])
  const { effects } = makeFolder({ path: home, mode, uid, gid, owner: name, group, identity })
  const parent = posix.dirname(home)
  const skeleton = pathWord(params.skeleton ?? '/etc/skel')
  const account = quoteWord(name)
  // It is filled under another name, as the next run would take a half-made home for a whole one.
  const lines = [
    `(umask ${DEFAULT_UMASK}; mkdir -p -- ${pathWord(parent)})`,
    `d=$(mktemp -d ${pathWord(`${parent}/.cluster-os.XXXXXXXX`)})`,
    `trap 'rm -rf -- "$d"' EXIT; trap 'exit 143' HUP INT TERM`,
    `[ ! -d ${skeleton} ] || cp -RPp -- ${skeleton}/. "$d"`,
    `chown -hR "$(id -u -- ${account}):$(id -g -- ${account})" "$d"`,
    `chmod ${mode.toString(8).padStart(5, '0')} "$d"`,
    `mv -T -- "$d" ${pathWord(posix.resolve(home))}`,
  ]
  return { summary: `create the home ${home}`, script: lines.join(' || exit 1\n'), effects }
}

/** What `usermod -m` leaves behind. The entries of the new home are unknown until it has run. */
export async function moveEffects(
  from: string,
  state: FileState,
  to: string,
  host: Host,
): Promise<Effect[]> {
  const words = known(await host.list(from)).map((entry) => posix.join(to, entry))
  return [
    { kind: 'absent', path: from },
    { kind: 'file', path: to, state: { ...state, inode: 0, target: undefined } },
    { kind: 'taint', words, reason: new Unknown(`${from} is not moved yet`, host.name) },
  ]
}
