// cluster-os plan: writes a prediction as a file that `apply` enforces, and prints it as a tree.

import { resolve } from 'node:path'
import type { CommandContext } from '../../engine/api/context.ts'
import { CHANGES_EXIT_CODE, checkPatterns } from '../../engine/api/run.ts'
import {
  type Flags,
  inventoryOf,
  keyringOf,
  runOptions,
  sourceOptionsOf,
} from '../../engine/api/run-flags.ts'
import type { Inventory } from '../../engine/inventory/inventory.ts'
import { extraVarsBasis, inventoryBasis, SourceNotes } from '../../engine/plan/inputs.ts'
import { PlanRecord } from '../../engine/plan/record.ts'
import { secrecyOf } from '../../engine/plan/redact.ts'
import { holds, planTree } from '../../engine/plan/render.ts'
import { FORMAT, hiddenIn, type Plan, writePlan } from '../../engine/plan/schema.ts'
import { loadPlaybook, type Playbook } from '../../engine/playbook/load.ts'
import { warnOfIncludes } from '../../engine/run/includes/static-includes.ts'
import type { RunOptions } from '../../engine/run/options.ts'
import { runPlaybook } from '../../engine/run/playbook-run.ts'
import type { Keyring } from '../../engine/vault/keyring.ts'
import { ClusterError } from '../../shared/errors.ts'
import { type PlanRolesFlags, planRoles } from './plan-roles.ts'

export interface PlanFlags extends Flags, PlanRolesFlags {
  readonly out?: string
}

/** The flags that affect a run. They are stored in the plan and reused by `apply`. */
export const STORED_FLAGS = [
  'anyErrorsFatal',
  'become',
  'becomeExe',
  'becomeFlags',
  'becomeMethod',
  'becomeUser',
  'cluster',
  'collectionsPath',
  'connection',
  'errorOnMissingHandler',
  'forceHandlers',
  'gathering',
  'hostKeyChecking',
  'inventory',
  'limit',
  'managed',
  'noLog',
  'operator',
  'patternMismatch',
  'privateKey',
  'privateRoleVars',
  'probe',
  'remotePort',
  'rolesPath',
  'runProbes',
  'shell',
  'skipTags',
  'sshArgs',
  'sshCommonArgs',
  'sshExtraArgs',
  'strategy',
  'tags',
  'user',
] as const satisfies readonly (keyof Flags)[]

export async function planCommand(
  files: readonly string[],
  flags: PlanFlags,
  context: CommandContext,
): Promise<number> {
  refuseMixed(files, flags)
  if (files.length === 0) return planRoles(flags, context)
  const planning = await preparePlan(
    files.map((file) => resolve(file)),
    flags,
    context,
  )
  const plan = await planning.predict()
  if (context.signal.aborted) return planning.exitCode
  const tree = { paint: context.paint, hasDiffs: flags.diff === true, isWhole: flags.verbosity > 0 }
  context.write(planTree(plan, tree))
  if (flags.out !== undefined) {
    writePlan(resolve(flags.out), plan)
    // With unknowns apply asks for that word first.
    const more = holds(plan, 'unknown') ? ' --allow-unknown' : ''
    context.write(`written to ${flags.out}; to apply it: cluster-os apply ${flags.out}${more}\n`)
  }
  if (plan.exitCode !== 0) return plan.exitCode
  return flags.detailedExitcode === true && holds(plan, 'changed') ? CHANGES_EXIT_CODE : 0
}

const OF_PLAYBOOKS = ['out', 'limit', 'tags', 'skipTags', 'extraVars', 'probe'] as const
const OF_ROLES = ['role', 'json', 'socket'] as const

/** Without a playbook the cluster is asked, which has its own. */
function refuseMixed(files: readonly string[], flags: PlanFlags): void {
  const isOfRoles = files.length === 0
  const stray = (isOfRoles ? OF_PLAYBOOKS : OF_ROLES).find((name) => flags[name] !== undefined)
  if (stray === undefined) return
  const flag = `--${stray.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)}`
  if (isOfRoles) {
    throw new ClusterError('USAGE', `plan needs a playbook for ${flag}`, {
      hint: 'cluster-os plan site.yml -i inventory.yml -o site.plan',
    })
  }
  throw new ClusterError('USAGE', `${flag} is for planning the cluster's roles`, {
    hint: 'leave the playbook out',
  })
}

export interface Planning {
  readonly exitCode: number
  /** What is known before any host is asked. */
  basis(): Omit<Plan, 'hosts' | 'machines' | 'facts'>
  predict(): Promise<Plan>
  /** Reloads everything, so that hosts and groups added by a prediction do not reach the run. */
  fresh(): Promise<{ playbooks: readonly Playbook[]; options: Omit<RunOptions, 'report'> }>
}

/** Reads everything at the controller; no host is asked yet. */
export async function preparePlan(
  files: readonly string[],
  flags: Flags,
  context: CommandContext,
): Promise<Planning> {
  const keyring = await keyringOf(flags, context)
  const notes = new SourceNotes()
  const load = (): Playbook[] => loadAll(files, flags, keyring, notes)
  const playbooks = load()
  const inventory = await inventoryOf(flags, context, keyring)
  const given = await runOptions(flags, context, inventory, keyring)
  for (const playbook of playbooks) checkPatterns(playbook, given)
  // Differences are part of a plan, and a template may ask whether they are shown.
  const options = { ...given, isDiff: true }
  const before = inventoryTold(inventory, playbooks, context)
  let exitCode = 0
  const basis = () => ({
    format: FORMAT,
    playbooks: [...files],
    options: Object.fromEntries(
      STORED_FLAGS.flatMap((name) => (flags[name] === undefined ? [] : [[name, flags[name]]])),
    ),
    extraVars: extraVarsBasis(options.extraVars),
    sources: { ...notes.digests },
    inventory: before,
    pendingHandlers: {},
    exitCode: 0,
  })
  const predict = async (): Promise<Plan> => {
    const record = new PlanRecord(secrecyOf((text) => context.secrets.hide(text)))
    const watched = { ...options, isCheck: true, watch: record, report: record.report }
    for (const playbook of playbooks) {
      record.beginPlaybook()
      const summary = await runPlaybook(playbook, watched)
      exitCode |= summary.exitCode
      if (summary.wasAborted) break
    }
    const whole = { ...basis(), ...record.recorded() } as Plan
    return hiddenIn(whole, (text) => context.secrets.hide(text))
  }
  return {
    get exitCode() {
      return exitCode
    },
    basis: () => hiddenIn(basis() as unknown as Plan, (text) => context.secrets.hide(text)),
    predict,
    fresh: async () => {
      const playbooks = load()
      return { playbooks, options: { ...options, inventory: await options.reloadInventory() } }
    },
  }
}

function loadAll(
  files: readonly string[],
  flags: Flags,
  keyring: Keyring,
  notes: SourceNotes,
): Playbook[] {
  const sourceOptions = { ...sourceOptionsOf(flags, keyring, true), onRead: notes.onRead }
  const playbooks = files.map((file) => loadPlaybook(file, sourceOptions))
  for (const playbook of playbooks) warnOfIncludes(playbook)
  return playbooks
}

function inventoryTold(
  inventory: Inventory,
  playbooks: readonly Playbook[],
  context: CommandContext,
): Plan['inventory'] {
  const folders = playbooks.flatMap(({ plays }) => plays.map(({ folder }) => folder))
  return inventoryBasis(inventory, inventory.hosts.keys(), folders, (text) =>
    context.secrets.hide(text),
  )
}
