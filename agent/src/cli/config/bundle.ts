// cluster-os bundle: builds a site's role into a bundle, signs it with an operator's key, pushes it
// to members, and lists the bundles that they store.
import { resolve } from 'node:path'
import type { Status } from '../../cluster/agent/control/server.ts'
import {
  type Bundle,
  buildBundle,
  isSignedFor,
  readBundle,
  signBundle,
} from '../../cluster/bundles/bundle.ts'
import { heldBundles } from '../../cluster/bundles/list.ts'
import { currentContact } from '../../cluster/client/contact.ts'
import { askOnce } from '../../cluster/client/control-client.ts'
import { isOperator } from '../../cluster/gate/operator-auth.ts'
import { utcText } from '../../cluster/identity/dates.ts'
import { type Membership, Store } from '../../cluster/identity/files/node-store.ts'
import { refuseOverwrite } from '../../cluster/identity/files/operator-store.ts'
import { type AgentSettings, readSettings, SETTINGS_FILE } from '../../cluster/node/settings.ts'
import { keyOf } from '../../cluster/protocol/encoding/node-id.ts'
import { BUILT_IN } from '../../cluster/services/builtin-roles.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { lintRole } from '../../engine/lint/bundle.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { readFile, writeAtomic } from '../../shared/sys/files.ts'
import { nowS, type OperatingFlags, operatorFolder, operatorHand } from '../common/operator-keys.ts'
import { BUNDLE_ACTIONS } from '../common/options.ts'
import { actionOf, refuseStray } from '../common/subcommands.ts'
import { table } from '../common/table.ts'
import { findingText } from '../tools/lint.ts'
import { pushBundle } from './bundle-push.ts'

export interface BundleFlags extends OperatingFlags {
  readonly settings?: string
  readonly json?: boolean
}

/** Flags that mean something to some actions only. */
const OWN_FLAGS: Readonly<Record<string, readonly string[]>> = {
  output: ['build'],
  force: ['build'],
  cluster: ['sign', 'push', 'list'],
  passwordFile: ['sign'],
  settings: ['push', 'list'],
  json: ['list'],
}

/** Answers the exit code. */
export async function bundleCommand(
  action: string | undefined,
  path: string | undefined,
  flags: BundleFlags,
  context: CommandContext,
): Promise<number> {
  const act = actionOf('bundle', action, BUNDLE_ACTIONS)
  refuseStray(`bundle ${act}`, OWN_FLAGS, flags)
  if (act === 'list') return list(flags, context)
  if (path === undefined) {
    const what = act === 'build' ? 'the folder of a role' : 'a file'
    throw new ClusterError('USAGE', `bundle ${act} needs ${what}`, {
      hint: `cluster-os bundle ${act} ${act === 'build' ? 'FOLDER' : 'FILE'}`,
    })
  }
  if (act === 'build') return build(path, flags, context)
  return act === 'sign' ? sign(path, flags, context) : push(path, flags, context)
}

function build(folder: string, flags: BundleFlags, context: CommandContext): number {
  const bytes = buildBundle(folder)
  const { role, files } = readBundle(bytes)
  if (BUILT_IN.some(({ name }) => name === role.name)) {
    throw new ClusterError('BUNDLE', `the role ${role.name} is built in`, {
      hint: 'give yours another name, in its role.yml',
    })
  }
  const playbooks = [role.playbook, role.service?.remove].filter((path) => path !== undefined)
  const findings = lintRole(folder, ...playbooks)
  for (const finding of findings) context.writeError(findingText(finding, context))
  if (findings.length > 0) {
    throw new ClusterError(
      'BUNDLE',
      `members cannot run ${role.name}: ${findings.length === 1 ? '1 error' : `${findings.length} errors`}`,
      {
        hint: 'fix the errors above; docs/extend/roles.md lists what a role may do',
      },
    )
  }
  const file = flags.output ?? `${role.name}-${role.version}.bundle`
  refuseOverwrite([resolve(file)], flags.force === true, 'raise the version in role.yml')
  writeAtomic(file, bytes, 0o644)
  const shown = escapeLine(file)
  context.write(
    `${role.name} ${role.version}: ${shown}, ${files.length} files, ${bytes.length} bytes\n` +
      `Sign it with an operator key: cluster-os bundle sign ${shown}\n`,
  )
  return 0
}

async function sign(file: string, flags: BundleFlags, context: CommandContext): Promise<number> {
  const bytes = readFile(file)
  const { role } = readBundle(bytes)
  const folder = operatorFolder(flags, context)
  const cluster = folder.cluster()
  const { notBefore, notAfter } = cluster.operator.body
  const dateS = nowS()
  if (dateS < notBefore || dateS > notAfter) {
    const [from, until] = [utcText(notBefore), utcText(notAfter)]
    throw new ClusterError('ADMISSION', `the operator key is valid from ${from} until ${until}`, {
      hint: `the local time is ${utcText(dateS)}; renew the key with the root key: cluster-os operator renew`,
    })
  }
  const signed = signBundle(bytes, await operatorHand(folder, cluster, flags, context), dateS)
  writeAtomic(file, signed, 0o644)
  const { digest } = readBundle(signed)
  context.write(
    `${role.name} ${role.version} is signed: sha256 ${digest}\n` +
      `Upload it: cluster-os bundle push ${escapeLine(file)}\n` +
      `Then add it to the cluster configuration:\n` +
      `roles:\n  ${role.name}:\n    bundle: ${digest}\n`,
  )
  return 0
}

async function push(file: string, flags: BundleFlags, context: CommandContext): Promise<number> {
  const bundle = readBundle(readFile(file))
  const settings = readSettings(flags.settings ?? SETTINGS_FILE)
  if (!(await isSignedForUs(bundle, settings, context))) {
    throw new ClusterError('BUNDLE', `${file} is not signed by an operator of this cluster`, {
      hint: `sign it with an operator key: cluster-os bundle sign ${file}`,
    })
  }
  return pushBundle({ file, digest: bundle.digest }, settings, context)
}

/** Outside the cluster only the signature can be checked; members check who made it. */
async function isSignedForUs(
  bundle: Bundle,
  { identity }: AgentSettings,
  context: CommandContext,
): Promise<boolean> {
  if ((await currentContact()) !== undefined) {
    const { cluster } = await askOnce<Status>({ ask: 'status' }, {}, context)
    return isSignedFor(bundle, keyOf(cluster), () => true)
  }
  const { store, membership } = memberOf(identity)
  return isSignedFor(bundle, membership.clusterId, (key, dateS) => isOperator(key, store, dateS))
}

async function list(flags: BundleFlags, context: CommandContext): Promise<number> {
  const settings = readSettings(flags.settings ?? SETTINGS_FILE)
  const { store, membership } = memberOf(settings.identity)
  const held = await heldBundles(settings.blobs, store, membership)
  if (flags.json === true) {
    context.write(`${JSON.stringify(held, null, 2)}\n`)
    return 0
  }
  const rows = held.map(({ name, version, signer, bytes, sha256 }) => [
    name,
    version,
    signer ?? 'unknown',
    String(bytes),
    sha256,
  ])
  context.write(`${table([['NAME', 'VERSION', 'SIGNED BY', 'BYTES', 'SHA256'], ...rows])}\n`)
  return 0
}

function memberOf(folder: string): { store: Store; membership: Membership } {
  const store = new Store(folder)
  const membership = store.membership()
  if (membership !== undefined) return { store, membership }
  throw new ClusterError('ADMISSION', 'this machine is in no cluster', {
    hint: 'name a member with --via HOST; to see why this machine is not one: cluster-os doctor',
  })
}
