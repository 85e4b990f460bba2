// cluster-os operator: uses the root key to grant and revoke the right to make seeds and
// revocations in daily use.
import { resolve } from 'node:path'
import { utcText } from '../../cluster/identity/dates.ts'
import { sealKey } from '../../cluster/identity/encrypted-key.ts'
import { isName } from '../../cluster/identity/files/cluster-file.ts'
import {
  OperatorFolder,
  putPrivate,
  refuseOverwrite,
  setAside,
} from '../../cluster/identity/files/operator-store.ts'
import { makeOperator, makeRevocation } from '../../cluster/identity/issue.ts'
import { publicKeyOf } from '../../cluster/identity/keys.ts'
import type { OperatorStatement } from '../../cluster/protocol/statement.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import {
  CLOCK_SLACK_S,
  expiryOf,
  handOut,
  nowS,
  type OperatingFlags,
  operatorFolder,
  printHandOut,
  rootHand,
  stateOf,
} from '../common/operator-keys.ts'
import { OPERATOR_ACTIONS } from '../common/options.ts'
import { newPasswordOf } from '../common/password-prompt.ts'
import { actionOf, refuseStray } from '../common/subcommands.ts'
import { newSecret } from './cluster.ts'
import { revocationDate } from './revocation-date.ts'
import { storeKey, withdrawKey } from './store-key.ts'

export interface OperatorFlags extends OperatingFlags {
  readonly out?: string
  readonly takeAdmitted?: boolean
}

const OWN_FLAGS: Readonly<Record<string, readonly string[]>> = {
  out: ['add'],
  expires: ['add', 'renew', 'store'],
  newPasswordFile: ['add', 'store'],
  takeAdmitted: ['revoke'],
  rootKey: ['add', 'renew', 'revoke', 'store', 'withdraw'],
  force: ['add', 'revoke'],
}

/** Answers the exit code. */
export async function operatorCommand(
  action: string | undefined,
  name: string | undefined,
  flags: OperatorFlags,
  context: CommandContext,
): Promise<number> {
  const act = actionOf('operator', action, OPERATOR_ACTIONS)
  refuseStray(`operator ${act}`, OWN_FLAGS, flags)
  const folder = operatorFolder(flags, context)
  if (act === 'add') await add(name, folder, flags, context)
  else if (act === 'revoke') await revoke(name, folder, flags, context)
  else if (act === 'renew') await renew(name, folder, flags, context)
  else if (act === 'store') await storeKey(folder, flags, context)
  else if (act === 'withdraw') await withdrawKey(folder, flags, context)
  else list(folder, context)
  return 0
}

/** The new operator's key never lies in the folder of who made it, but in one to be handed over. */
async function add(
  name: string | undefined,
  folder: OperatorFolder,
  flags: OperatorFlags,
  context: CommandContext,
): Promise<void> {
  if (name === undefined || !isName(name)) {
    throw new ClusterError('USAGE', `${name ?? 'nothing'} is not a valid operator name`, {
      hint: 'lowercase letters, digits and dashes, at most 32: cluster-os operator add ada',
    })
  }
  const cluster = folder.cluster()
  const lastsS = expiryOf(flags, '365d')
  // Never overwrite an operator: the old key could no longer be revoked by name.
  if (operatorsOf(folder).some(({ body }) => body.name === name)) {
    throw new ClusterError('ADMISSION', `there is an operator ${name} already`, {
      hint: `choose another name, such as ${name}-2; the old key stays valid until it is revoked`,
    })
  }
  const theirs = new OperatorFolder(resolve(flags.out ?? `${cluster.name}-${name}`))
  const files = [theirs.operatorKeyFile, theirs.clusterFile]
  refuseOverwrite(files, flags.force === true)
  const root = await rootHand(folder, cluster, flags, context)
  const what = `operator ${name}`
  const password = await newPasswordOf(what, flags.newPasswordFile, '--new-password-file', context)
  const secret = newSecret()
  const now = nowS()
  const operator = makeOperator(root, {
    operatorKey: publicKeyOf(secret),
    notBefore: now - CLOCK_SLACK_S,
    notAfter: now + lastsS,
    name,
  })
  putPrivate(folder.operatorFile(name), operator.bytes)
  setAside(theirs.operatorKeyFile, now)
  putPrivate(theirs.operatorKeyFile, Buffer.from(sealKey('operator', secret, password)))
  putPrivate(theirs.operatorStatementFile, operator.bytes)
  theirs.keepCluster({ ...cluster, operator })
  context.write(
    `operator ${name}: ${escapeLine(theirs.path)}, valid until ${utcText(operator.body.notAfter)}\n` +
      `Give the folder to ${name}, who installs it as ~/.cluster-os/${cluster.name}.\n` +
      `Members refuse what ${name} signs until operator.statement from that folder is added.\n`,
  )
  await printHandOut(folder.operatorFile(name), operator, flags, context)
}

/** Certifies this folder's key again, so everything that it has signed stays valid. */
async function renew(
  given: string | undefined,
  folder: OperatorFolder,
  flags: OperatorFlags,
  context: CommandContext,
): Promise<void> {
  const cluster = folder.cluster()
  const { name, operatorKey, notBefore } = cluster.operator.body
  if ((given ?? name) !== name) {
    throw new ClusterError('USAGE', `this folder has the key of ${name}, not of ${given}`, {
      hint: 'run it where that key is, with --root-key FILE; or make a new key: cluster-os operator add',
    })
  }
  const notAfter = nowS() + expiryOf(flags, '365d')
  const root = await rootHand(folder, cluster, flags, context)
  const operator = makeOperator(root, { name, operatorKey, notBefore, notAfter })
  folder.keepCluster({ ...cluster, operator })
  context.write(`operator ${name}: valid until ${utcText(notAfter)}\n`)
  await handOut(folder.operatorStatementFile, operator, flags, context)
}

function operatorsOf(folder: OperatorFolder): OperatorStatement[] {
  return [folder.cluster().operator, ...folder.operators()]
}

function list(folder: OperatorFolder, context: CommandContext): void {
  const revoked = folder.revocations()
  for (const { body } of operatorsOf(folder)) {
    const state = stateOf('operator', body.operatorKey, body, revoked)
    const line = `${body.name}: ${state}, until ${utcText(body.notAfter)}`
    context.write(`${escapeLine(line)}\n`)
  }
}

async function revoke(
  name: string | undefined,
  folder: OperatorFolder,
  flags: OperatorFlags,
  context: CommandContext,
): Promise<void> {
  const operators = operatorsOf(folder)
  const found = operators.find(({ body }) => body.name === name)
  if (found === undefined) {
    const names = operators.map(({ body }) => body.name).join(', ')
    throw new ClusterError('ADMISSION', `there is no operator ${name ?? 'without a name'}`, {
      hint: `there are ${names}`,
    })
  }
  const takes = flags.takeAdmitted === true
  const file = folder.revocationFile(`operator-${name}${takes ? '-and-admitted' : ''}`)
  refuseOverwrite([file], flags.force === true)
  const cluster = folder.cluster()
  const date = revocationDate('root', folder, cluster, flags)
  const root = await rootHand(folder, cluster, flags, context)
  const target = { kind: 'operator' as const, key: found.body.operatorKey }
  await handOut(file, makeRevocation(root, target, date, takes), flags, context)
}
