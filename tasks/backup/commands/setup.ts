// cluster-os backup setup and recover. Both try the target before the configuration names it, so a
// mistake leaves the earlier one in use, and a half-restored cluster is never backed up.
import { join } from 'node:path'
import {
  activeConfig,
  applyDocument,
  askOnce,
  awaitConverged,
  ClusterError,
  type CommandContext,
  type ConfigFlags,
  counted,
  escapeLine,
  fileKind,
  isLive,
  listFolder,
  nodeIdOf,
  nowS,
  openValue,
  operatorFolder,
  operatorHand,
  parseDesired,
  placeOf,
  putPrivate,
  randomToken,
  refuseLosses,
  type Status,
  sealValue,
  setAside,
  statementCommand,
  withKeyOf,
  withSetting,
} from '../../../agent/src/cli/service-api.ts'
import { ask } from './client.ts'
import { carriedOver, origins } from './other-cluster.ts'
import { readRecovery, readTarget, recoveryText, type Target, type TargetFlags } from './target.ts'

export interface SetupFlags extends ConfigFlags, TargetFlags {
  readonly out?: string
  readonly target?: string
  readonly at?: string
}

const ROLE = 'backup'
const TARGET = ['roles', ROLE, 'vars', 'backup_target']
const SERVICES_WITHIN = '30m'

async function activeDocument(flags: SetupFlags, context: CommandContext) {
  const text = (await activeConfig(flags, context)).documents.at(-1)?.text ?? ''
  const desired = parseDesired(text, 'the configuration')
  if (desired.roles.get(ROLE)?.bundle === undefined) return desired
  throw new ClusterError('BACKUP', `a role of your own is named ${ROLE}`, {
    hint: 'deploy it under another name, and remove this one from the configuration',
  })
}

/** Signs a change, and waits until this role has it. */
async function change(
  edit: (text: string) => string,
  flags: SetupFlags,
  context: CommandContext,
): Promise<void> {
  const view = await activeConfig(flags, context)
  const before = view.documents.at(-1)?.text ?? ''
  const document = withSetting(withKeyOf(before, edit(before)), ['roles', ROLE, 'state'], 'on')
  await refuseLosses(document, view, flags, context)
  const quiet = { ...context, write: () => undefined }
  await applyDocument({ document, name: ROLE }, view, { ...flags, wait: false }, quiet)
  const version = (view.version ?? 0) + Number(document !== before)
  const code = await awaitConverged({ ...flags, wait: true }, context, version, { role: ROLE })
  context.signal.throwIfAborted()
  if (code !== 0) throw new ClusterError('BACKUP', `the role ${ROLE} is not ready`)
}

function useTarget(target: Target, flags: SetupFlags, context: CommandContext): Promise<void> {
  const { discoverySecret } = operatorFolder(flags, context).cluster()
  const sealed = Object.entries(target.secrets).map(
    ([name, value]) => `${name}: "${sealValue(value, discoverySecret)}"`,
  )
  const edit = (text: string): string =>
    withSetting(
      withSetting(text, TARGET, JSON.stringify(target.address)),
      ['roles', ROLE, 'secrets'],
      `{${sealed.join(', ')}}`,
    )
  return change(edit, flags, context)
}

/** The operator's recovery file, as it was before this command. */
function recoveryFile(flags: SetupFlags, context: CommandContext) {
  const folder = operatorFolder(flags, context)
  const cluster = nodeIdOf(folder.cluster().clusterId)
  const file = placeOf(flags.out ?? join(folder.path, 'recovery.json'))
  const read = (): string | undefined =>
    fileKind(file) && readRecovery(file, cluster).target.secrets['password']
  return {
    file,
    password: read(),
    /** One with another password is kept, as it may open an earlier target. */
    write: (target: Target): void => {
      if (read() !== target.secrets['password']) setAside(file, nowS())
      putPrivate(file, Buffer.from(recoveryText({ cluster, target })))
    },
    advice:
      `recovery file: ${escapeLine(file)}\n` +
      `Keep a copy of it, and of ${escapeLine(folder.path)}, outside the cluster.\n` +
      'Without it, the backups cannot be read once the cluster is lost.\n',
  }
}

/** Its address is empty if none is set up. */
async function configuredTarget(flags: SetupFlags, context: CommandContext): Promise<Target> {
  const { discoverySecret } = operatorFolder(flags, context).cluster()
  const role = (await activeDocument(flags, context)).roles.get(ROLE)
  const address = role?.vars['backup_target']
  const secrets = Object.entries(role?.secrets ?? {}).map(
    ([name, sealed]) => [name, openValue(sealed, discoverySecret) ?? ''] as const,
  )
  return {
    address: typeof address === 'string' ? address : '',
    secrets: Object.fromEntries(secrets),
  }
}

const withPassword = ({ address, secrets }: Target, password: string): Target => ({
  address,
  secrets: { ...secrets, password },
})

export async function setup(
  address: string,
  flags: SetupFlags,
  context: CommandContext,
): Promise<void> {
  const recovery = recoveryFile(flags, context)
  const configured = await configuredTarget(flags, context)
  // The password stays, so that every copy of the recovery file opens every backup. This machine's
  // file may be from before a rotation, so it counts only where the configured one does not open.
  const password = configured.secrets['password'] || recovery.password
  let target = await readTarget(address, password ?? randomToken(32), flags)
  // A new password is saved before there is a repository that only it opens.
  if (!password) recovery.write(target)
  await change((text) => text, flags, context)
  const open = (): Promise<number> => ask<number>({ ask: 'setup', target }, context)
  const count = await open().catch((error: unknown) => {
    if (!recovery.password || !String(error).includes('wrong password')) throw error
    target = withPassword(target, recovery.password)
    return open()
  })
  if (count > 0 && configured.address === '' && flags.force !== true) {
    if (recovery.password === undefined) recovery.write(target)
    throw new ClusterError('BACKUP', 'the target has backups from before this cluster was set up', {
      hint: `to restore them: cluster-os backup recover ${recovery.file}; to add to them, use --force`,
    })
  }
  recovery.write(target)
  await useTarget(target, flags, context)
  context.write(`${recovery.advice}Making the first backup; it goes on after Ctrl-C.\n`)
  context.write(`${escapeLine(await ask({ ask: 'backup' }, context))}\n`)
}

/** Both passwords open the backups until the last step, so it can be interrupted and repeated. */
export async function rotatePassword(flags: SetupFlags, context: CommandContext): Promise<void> {
  const recovery = recoveryFile(flags, context)
  const old = await configuredTarget(flags, context)
  if (old.address === '') {
    throw new ClusterError('BACKUP', 'no target is set up', {
      hint: 'cluster-os backup setup TARGET',
    })
  }
  const folder = operatorFolder(flags, context)
  await operatorHand(folder, folder.cluster(), flags, context)
  const password = randomToken(32)
  const target = withPassword(old, password)
  await ask({ ask: 'add-key', target: old, password }, context)
  recovery.write(target)
  await useTarget(target, flags, context)
  await ask({ ask: 'remove-keys', target }, context)
  context.write(`${recovery.advice}Earlier copies of it no longer open these backups.\n`)
}

export async function recover(
  file: string,
  flags: SetupFlags,
  context: CommandContext,
): Promise<number> {
  const folder = operatorFolder(flags, context)
  const own = folder.cluster()
  const known = new Map([...origins(own, context), own].map((it) => [nodeIdOf(it.clusterId), it]))
  const { cluster, target: saved } = readRecovery(file, ...known.keys())
  const origin = known.get(cluster) ?? own
  const target =
    (flags.target ?? flags.sshKey ?? flags.credentials)
      ? await readTarget(flags.target ?? saved.address, saved.secrets['password'] ?? '', flags)
      : saved
  const active = await activeDocument(flags, context)
  // A live stick brings its first user.
  const isFresh = isLive(own.services) && (await activeConfig(flags, context)).version === 1
  if (active.users?.length && !isFresh && flags.force !== true) {
    throw new ClusterError(
      'BACKUP',
      'this cluster has users, whose work a recovery would replace',
      {
        hint: 'for files, use cluster-os backup restore; to repeat a recovery that was cut off, add --force',
      },
    )
  }
  // Other operators may have signed roles, and revoked machines must stay out.
  const operators = join(folder.path, 'operators')
  const statements = {
    operators: listFolder(operators).map((name) => join(operators, name)),
    revocations: folder.revocationFiles(),
  }
  for (const [kind, files] of Object.entries(statements)) {
    const code = files.length > 0 ? await statementCommand('add', files, flags, context) : 0
    // An operator's certificate may simply have expired.
    if (code !== 0 && kind === 'revocations') {
      throw new ClusterError('BACKUP', 'a revocation was refused, so its key could join again', {
        hint: 'nothing was restored; move that file away, repeat the recovery, and revoke the key again',
      })
    }
  }
  await change((text) => text, flags, context)
  const request = { ask: 'prepare', target, at: flags.at, foreign: origin !== own }
  const { id, config } = await ask<{ id: string; config: string }>(request, context)
  context.writeError('applying its configuration\n')
  const { text, leftOut } = carriedOver(config, active, origin, own)
  for (const role of leftOut) context.writeError(`the role ${role} is left out: deploy it again\n`)
  await change(() => withSetting(text, TARGET, 'null'), flags, context)
  const waiting = { ...flags, wait: true, timeout: flags.timeout ?? SERVICES_WITHIN }
  // One by one, as a failure ends a wait. A role that has failed may only lack its data.
  const { services = [] } = await askOnce<Status>({ ask: 'status' }, flags, context)
  for (const { role } of services) await awaitConverged(waiting, context, 0, { role })
  context.signal.throwIfAborted()
  const skipped = await ask<number>({ ask: 'load', target, at: id }, context)
  if (origin !== own) {
    const recovery = recoveryFile(flags, context)
    recovery.write(target)
    context.write(recovery.advice)
  }
  await useTarget(target, flags, context)
  const code = await awaitConverged(waiting, context)
  context.write('the backup is restored; check the cluster with: cluster-os selftest --wait\n')
  if (skipped === 0) return code
  throw new ClusterError('BACKUP', `${counted(skipped, 'file')} could not be restored`, {
    hint: 'see the lines above that start with "skipped"; the recovery need not be repeated',
  })
}
