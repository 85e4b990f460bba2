// cluster-os backup: docs/operate/backup.md. The role's controller does the work, and checks who asks.
import { resolve } from 'node:path'
import {
  ClusterError,
  type CommandContext,
  counted,
  escapeJson,
  escapeLine,
  table,
} from '../../../agent/src/cli/service-api.ts'
import { ask } from './client.ts'
import { recover, rotatePassword, type SetupFlags, setup } from './setup.ts'

interface BackupFlags extends SetupFlags {
  readonly to?: readonly string[]
  readonly overwrite?: boolean
  readonly versions?: boolean
}

interface Backup {
  readonly id: string
  readonly time: string
  readonly complete?: boolean
  /** Of a version. */
  readonly left_out?: string
}

interface Entry {
  readonly name: string
  readonly type: string
  readonly bytes: number
  readonly modified: string
}

const NEEDS: Readonly<Record<string, string>> = {
  setup: 'a target',
  restore: 'a path',
  recover: 'the recovery file',
}

const minuteOf = (time: string): string => time.slice(0, 16).replace('T', ' ')

function stateOf({ complete, left_out }: Backup): string {
  if (left_out !== undefined) return `version, without ${left_out}`
  return complete ? 'complete' : 'incomplete'
}

export async function command(
  [action = '', word = '']: readonly string[],
  flags: BackupFlags,
  context: CommandContext,
): Promise<number> {
  if (action !== 'list' && action in NEEDS !== (word !== '')) {
    const message = `backup ${action} ${word ? 'takes no more words' : `needs ${NEEDS[action]}`}`
    throw new ClusterError('USAGE', message, { hint: 'see: cluster-os backup --help' })
  }
  if (action === 'recover') return recover(word, flags, context)
  if (action === 'setup') await setup(word, flags, context)
  else if (action === 'rotate-password') await rotatePassword(flags, context)
  else if (action === 'list') await list(word || (flags.at ? '.' : ''), flags, context)
  else if (action === 'restore') await restore(word, flags, context)
  else if (action === 'purge') {
    const count = await ask<number>({ ask: 'purge', versions: true }, context)
    const done = `deleted the versions of ${counted(count, 'home')}`
    context.write(`${count > 0 ? done : 'the versions have no purged home'}\n`)
  } else {
    const request = action === 'now' ? { ask: 'backup', versions: flags.versions } : { ask: action }
    const done = await ask<string>(request, context)
    context.write(`${escapeLine(done)}\n`)
  }
  return 0
}

async function list(
  folder: string,
  { at, json, versions }: BackupFlags,
  context: CommandContext,
): Promise<void> {
  const path = folder === '' ? undefined : resolve(folder)
  const found = await ask<(Backup | Entry)[]>({ ask: 'list', path, at, versions }, context)
  if (json === true) return context.write(`${escapeJson(JSON.stringify(found, null, 2))}\n`)
  const rows = found.map((each) => {
    if ('id' in each) return [each.id, minuteOf(each.time), stateOf(each)]
    const isFolder = each.type === 'dir'
    return [
      minuteOf(each.modified),
      isFolder ? '' : `${each.bytes}`,
      `${each.name}${isFolder ? '/' : ''}`,
    ]
  })
  const head = path === undefined ? ['ID', 'TIME', 'STATE'] : ['MODIFIED', 'BYTES', 'NAME']
  context.write(`${table([head, ...rows])}\n`)
}

async function restore(path: string, flags: BackupFlags, context: CommandContext): Promise<void> {
  const { at, overwrite, versions } = flags
  const paths = { path: resolve(path), to: resolve(flags.to?.at(-1) ?? path) }
  const { to, restored, kept } = await ask<{ to: string; restored: number; kept: number }>(
    { ask: 'restore', ...paths, at, overwrite, versions },
    context,
  )
  context.write(`restored ${counted(restored, 'file')} to ${escapeLine(to)}\n`)
  if (kept > 0) context.write(`left ${counted(kept, 'file')} in place; see --to and --overwrite\n`)
}
