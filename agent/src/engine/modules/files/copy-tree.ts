// copy: a folder with its files, folders and links. With a trailing slash on src its content is
// copied, else the folder itself.
import { posix } from 'node:path'
import type { Change } from '../../host/change.ts'
import { CheckModeHost } from '../../host/check-mode-host.ts'
import { BACKUP_SUFFIX, makeLink, setAttributes } from '../../host/file-changes.ts'
import type { FileState } from '../../host/host.ts'
import {
  AttributeFailure,
  type AttributeParams,
  asksAttributes,
  attributeFields,
  finalPath,
  newAttributes,
  planAttributes,
} from '../common/file-attributes.ts'
import { planParents } from '../common/file-content.ts'
import {
  type Controller,
  type Diff,
  known,
  type ModuleContext,
  type Outcome,
  type TreeEntry,
} from '../common/module.ts'
import { entriesBelow, isCircular } from '../common/walk.ts'
import {
  type CopyParams,
  contentOnHost,
  copiedMode,
  folderParams,
  planFile,
  type Source,
} from './copy-file.ts'

export async function planControllerTree(
  params: CopyParams,
  src: string,
  folder: string,
  context: ModuleContext,
): Promise<Outcome> {
  const { controller } = context
  const entries = controllerEntries(controller, folder, params.local_follow ?? true, [])
  const root = src.endsWith('/') ? params.dest : posix.join(params.dest, posix.basename(folder))
  const tree = new TreePlan(params, context)
  if (entries.length > 0) await tree.create(root, folderParams(params))
  const files: Outcome[] = []
  for (const { name, type, mode, target = '' } of entries) {
    const [from, path] = [posix.join(folder, name), posix.join(root, name)]
    if (type === 'link') await tree.link(path, target)
    else if (type === 'file') {
      const content = controller.readContent(from, !params.decrypt)
      files.push(await tree.file(params, path, { name: from, content, mode }))
    } else if (!(await tree.create(path, folderParams(params)))) {
      await tree.set(path, folderParams(params), true)
    }
  }
  const whole = {
    dest: posix.join(params.dest, '/'),
    src: src.endsWith('/') ? `${folder}/` : folder,
  }
  return tree.outcome((files.length === 1 ? files[0]?.result : undefined) ?? whole)
}

/** What is below the folder. A link that is broken or circular stays a link. */
function controllerEntries(
  controller: Controller,
  folder: string,
  isFollowed: boolean,
  way: readonly string[],
): TreeEntry[] {
  return controller.listTree(folder, false).flatMap((entry): TreeEntry[] => {
    if (entry.name === '') return []
    const path = posix.join(folder, entry.name)
    if (entry.type !== 'link' || !isFollowed) return [entry]
    if (controller.sizeOf(path) !== undefined) {
      return [{ ...entry, type: 'file', mode: controller.fileMode(path) }]
    }
    const further = [...way, controller.realPath(posix.dirname(path))]
    if (!controller.isFolder(path) || isCircular(controller.realPath(path), further)) return [entry]
    const below = controllerEntries(controller, path, true, further)
    return [
      { ...entry, type: 'directory' },
      ...below.map((each) => ({ ...each, name: posix.join(entry.name, each.name) })),
    ]
  })
}

export async function planHostTree(
  params: CopyParams,
  src: string,
  source: FileState,
  context: ModuleContext,
): Promise<Outcome> {
  const { host } = context
  const { dest, owner, group } = params
  const root = src.endsWith('/') ? dest : posix.join(dest, posix.basename(src))
  const before = known(await host.stat(root, { follow: true }))
  if (before?.type === 'directory' && !params.force) {
    return { result: { dest, src, ...attributeFields(before) } }
  }
  const isFollowed = params.local_follow ?? false
  const entries = await entriesBelow(host, src, { levels: undefined, isFollowed })
  const tree = new TreePlan(params, context)
  const isNamedFolder = root === dest && dest.endsWith('/')
  await tree.create(isNamedFolder ? root : posix.dirname(root), folderParams(params))
  await tree.mirror(root, source)
  const paths = new Set<string>()
  for (const { path: name, state: own, followed: state = own } of entries) {
    const path = posix.join(root, posix.relative(src, name))
    paths.add(path)
    if (state.type === 'directory') await tree.mirror(path, state)
    else if (state.type === 'link') await tree.link(path, state.target ?? '')
    else if (state.type === 'file') {
      const content = await contentOnHost(host, name, state)
      const written = { owner, group, mode: copiedMode(params, state) }
      await tree.file({ ...params, mode: undefined }, path, { name, content, mode: 0, written })
    } else return { failure: `${name} is a ${state.type}, which cannot be copied` }
  }
  if (before !== null && asksAttributes({ owner, group })) {
    const there = await entriesBelow(host, root, { levels: undefined, isFollowed: false })
    // A backup keeps the old file's owner.
    const others = there.filter(
      ({ path }) =>
        ![path, path.replace(BACKUP_SUFFIX, '')].some((each) => paths.has(posix.normalize(each))),
    )
    for (const { path } of others) await tree.set(path, { owner, group }, false)
  }
  await tree.close()
  await tree.set(root, { mode: params.mode === 'preserve' ? source.mode : params.mode }, true)
  return tree.outcome({ dest, src, ...(await tree.fieldsOf(dest)) })
}

/** Collects the changes to a tree. Each step sees the host as the earlier ones will leave it. */
class TreePlan {
  readonly #params: CopyParams
  readonly #context: ModuleContext
  readonly #changes: Change[] = []
  readonly #diffs: Diff[] = []
  /** New folders that stay open until they are filled, with their final modes. */
  readonly #open: { readonly path: string; readonly mode: number }[] = []
  /** The host as it is, until there is a change. */
  #staged: ModuleContext

  constructor(params: CopyParams, context: ModuleContext) {
    this.#params = params
    this.#context = context
    this.#staged = context
  }

  outcome(result: Record<string, unknown>): Outcome {
    // The name of a backup is only known to the change that makes it.
    const { backup_file: _, ...rest } = result
    return { changes: this.#changes, diffs: this.#diffs, result: rest }
  }

  async fieldsOf(path: string): Promise<Record<string, unknown>> {
    const state = known(await this.#staged.host.stat(path, { follow: true }))
    return state === null ? {} : attributeFields(state)
  }

  /** Makes the folder and those above it, and answers whether it was missing. */
  async create(path: string, attributes: AttributeParams): Promise<boolean> {
    const folder = path.replace(/(?<=.)\/+$/, '')
    const { changes, failure } = await planParents(this.#staged, folder, attributes)
    if (failure !== undefined) throw new AttributeFailure(failure)
    await this.#add(changes)
    return changes.length > 0
  }

  /** A new folder gets the mode of its source; one that exists keeps its own. */
  async mirror(path: string, { mode }: FileState): Promise<void> {
    const { owner, group } = this.#params
    const isNew = await this.create(path, { owner, group, mode: mode | 0o700 })
    if (isNew && (mode & 0o700) !== 0o700) this.#open.push({ path, mode })
    if (!isNew) await this.set(path, { owner, group }, true)
  }

  async close(): Promise<void> {
    for (const { path, mode } of this.#open.toReversed()) await this.set(path, { mode }, true)
  }

  async set(path: string, attributes: AttributeParams, isFollowed: boolean): Promise<void> {
    if (!asksAttributes(attributes)) return
    const { host } = this.#staged
    const real = isFollowed ? await finalPath(host, path) : path
    const state = known(await host.stat(real))
    if (state === null) return
    const { desired } = await planAttributes(host, real, state, attributes, isFollowed)
    if (desired !== undefined) await this.#add([setAttributes(desired)])
  }

  async link(path: string, target: string): Promise<void> {
    const { host } = this.#staged
    const { owner, group, force } = this.#params
    const state = known(await host.stat(path))
    if (state !== null && !force) return
    if (state?.type === 'link' && state.target === target) {
      return this.set(path, { owner, group }, false)
    }
    if (state?.type === 'directory') {
      throw new AttributeFailure(`${path} is a directory, so no link replaces it`)
    }
    const parent = known(await host.stat(posix.dirname(path), { follow: true }))
    const attributes = await newAttributes(host, { owner, group }, parent, false)
    await this.#add([makeLink({ ...attributes, path, target, isHard: false })])
  }

  async file(params: CopyParams, path: string, source: Source): Promise<Outcome> {
    const outcome = await planFile(params, this.#staged, path, source)
    if (outcome.failure !== undefined) throw new AttributeFailure(outcome.failure)
    // No later step looks at a file, so its changes need not be staged.
    this.#changes.push(...(outcome.changes ?? []))
    this.#diffs.push(...(outcome.diffs ?? []))
    return outcome
  }

  async #add(changes: readonly Change[]): Promise<void> {
    if (changes.length === 0) return
    if (this.#staged === this.#context) {
      this.#staged = { ...this.#context, host: new CheckModeHost(this.#context.host) }
    }
    for (const change of changes) await this.#staged.host.apply(change)
    this.#changes.push(...changes)
  }
}
