// cluster-os live prepare: signs the configuration that a live stick brings, as no operator is
// there when its first PC starts.
import {
  ClusterError,
  type CommandContext,
  checkEntry,
  checkedUntil,
  escapeLine,
  isTimeZone,
  keysIn,
  lineOf,
  operatorFolder,
  placeOf,
  providerOf,
  putPrivate,
  refuseOverwrite,
  refusePermanent,
  sealedPassword,
  sign,
  signedText,
  type UserFlags,
  uidFor,
  withEntries,
  withSetting,
} from '../../../agent/src/cli/service-api.ts'

interface Flags extends UserFlags {
  readonly until?: string
  readonly timezone?: string
}

const usage = (message: string, hint: string): ClusterError =>
  new ClusterError('USAGE', message, { hint })

async function withUser(text: string, flags: Flags, context: CommandContext): Promise<string> {
  const name = flags.user
  const hasPassword = flags.askUserPassword === true || flags.userPasswordFile !== undefined
  const canLogIn = hasPassword || flags.sshKey !== undefined
  if (name === undefined && !canLogIn) return text
  if (name === undefined) throw usage('a password or a key needs a user', 'add --user NAME')
  if (!canLogIn) throw usage(`${name} could not log in`, 'add --ask-user-password or --ssh-key')
  const keys = flags.sshKey === undefined ? [] : keysIn(flags.sshKey)
  const entry = { name, uid: uidFor(name), keys }
  checkEntry(entry)
  const password = hasPassword ? await sealedPassword(name, flags, context) : undefined
  return withEntries(text, 'users', new Map([[name, lineOf({ ...entry, password })]]))
}

export async function command(
  _words: readonly string[],
  flags: Flags,
  context: CommandContext,
): Promise<number> {
  const { name, services = [] } = operatorFolder(flags, context).cluster()
  refusePermanent(services)
  if (flags.out === undefined) throw usage('live prepare needs --out FILE', 'name a new file')
  const [file, zone] = [placeOf(flags.out), flags.timezone]
  refuseOverwrite([file], flags.force === true)
  const [live, timezone, title] = [providerOf('live'), providerOf('timezone'), providerOf('title')]
  const until = checkedUntil(flags.until ?? 'none')
  if (zone !== undefined && !isTimeZone(zone)) {
    throw usage(`there is no time zone ${zone}`, 'see: timedatectl list-timezones')
  }
  let text = withSetting('', ['roles', live.role, 'vars', live.setting], until)
  // The boot sets the zone, so it needs no role.
  if (zone !== undefined) text = withSetting(text, ['vars', timezone.setting], zone)
  if (services.includes(title.role)) {
    text = withSetting(text, ['roles', title.role, 'vars', title.setting], JSON.stringify(name))
  }
  text = await withUser(text, flags, context)
  putPrivate(file, Buffer.from(signedText(await sign(text, 1, flags, context), text)))
  const ends = until === 'none' ? 'no end time' : `all PCs restart at ${until}, ${zone ?? 'UTC'}`
  context.write(`written: ${escapeLine(file)}; ${ends}\n`)
  context.write('Next: cluster-os usb IMAGE --live --seed SEED --config FILE -o DEVICE\n')
  return 0
}
