// copy: files of the controller, or of the host itself, or a content given in the task.

import { posix } from 'node:path'
import { encodeText } from '../../../shared/text/encoding.ts'
import { str } from '../../../shared/value/python.ts'
import { Unknown, type Value } from '../../../shared/value/value.ts'
import { writtenText } from '../../../shared/value/written-text.ts'
import { toJson } from '../../template/filters/json.ts'
import { parseMode } from '../common/file-attributes.ts'
import { digestOf, planParents, stage } from '../common/file-content.ts'
import { defineModule, known, type ModuleContext, type Outcome } from '../common/module.ts'
import {
  type CopyParams,
  contentOnHost,
  copiedMode,
  copySchema,
  folderParams,
  planFile,
  type Source,
} from './copy-file.ts'
import { planControllerTree, planHostTree } from './copy-tree.ts'

export const copy = defineModule({
  name: 'copy',
  summary: 'Copy files to the host, or write the given content to a file.',
  params: copySchema,
  aliases: { thirsty: 'force' },
  effect: 'changes',
  unknownParams: ['content'],
  returns: {
    dest: 'the path written',
    src: 'where the content came from',
    checksum: 'SHA-1 of the content',
    md5sum: 'MD5 of the content, when it was written',
    backup_file: 'name of the old file, with backup',
    mode: 'permission bits, as 0644',
    owner: 'name of its owner',
    group: 'name of its group',
    size: 'bytes',
    state: 'file',
  },
  notes: [
    'A folder of the controller: `mode` is for its files, and `directory_mode` for its folders.',
    'A folder of the host: the copies get the modes of their sources, `mode` is for the top folder alone, and `owner` and `group` are for everything below it.',
  ],
  examples: `- name: a message of the day
  copy:
    content: "welcome\\n"
    dest: /etc/motd
    mode: "0644"`,
  probe: async (params, context) => {
    if (params.content !== undefined) return planGivenContent(params, context)
    if (!params.src) return { failure: 'src (or content) is required' }
    return params.remote_src
      ? planRemote(params, params.src, context)
      : planFromController(params, params.src, context)
  },
})

async function planGivenContent(params: CopyParams, context: ModuleContext): Promise<Outcome> {
  if (params.src !== undefined) return { failure: 'src and content are mutually exclusive' }
  const content = params.content
  const data = content instanceof Unknown ? content : encodeText(contentText(content))
  if (params.dest.endsWith('/')) {
    return { failure: `content needs a file as dest, not the folder ${params.dest}` }
  }
  // Ansible preserves the mode of its private temporary file.
  return planFile(params, context, params.dest, { name: 'content', content: data, mode: 0o600 })
}

/** A structure is written as JSON, as Ansible does. */
function contentText(content: unknown): string {
  if (content === null) return ''
  const written = writtenText(content)
  if (written !== undefined) return written
  if (typeof content === 'object') return toJson(content as Value, JSON_STYLE)
  return str(content as Value)
}

/** The defaults of Python's json.dumps. */
const JSON_STYLE = { indent: undefined, item: ', ', key: ': ', sort: false, ascii: true }

async function planRemote(
  params: CopyParams,
  src: string,
  context: ModuleContext,
): Promise<Outcome> {
  const { host } = context
  const state = known(await host.stat(src, { follow: true }))
  if (state === null) return { failure: `Source ${src} not found` }
  if (state.type === 'directory') return planHostTree(params, src, state, context)
  if (state.type !== 'file') return { failure: `Source ${src} is not a file but a ${state.type}` }
  const dest = await fileDestination(context, params.dest, src)
  const source = { name: src, content: await contentOnHost(host, src, state), mode: state.mode }
  if (known(await host.stat(dest)) === null) return planInto(params, context, dest, source)
  // As in Ansible, nothing is kept of a file that another of the host replaces.
  const { uid, gid } = await host.identity()
  const bits = copiedMode(params, state)
  const written = {
    owner: params.owner ?? String(uid),
    group: params.group ?? String(gid),
    mode: params.mode === 'preserve' ? state.mode : parseMode(params.mode ?? bits, bits, false),
  }
  return planInto(params, context, dest, { ...source, written })
}

async function planFromController(
  params: CopyParams,
  src: string,
  context: ModuleContext,
): Promise<Outcome> {
  const { controller } = context
  const name = controller.findFile(src, 'files')
  if (controller.isFolder(name)) return planControllerTree(params, src, name, context)
  const content = controller.readContent(name, !params.decrypt)
  const dest = await fileDestination(context, params.dest, name)
  return planInto(params, context, dest, { name, content, mode: controller.fileMode(name) })
}

/** One file, with the folders that a trailing slash on dest asks for. */
async function planInto(
  params: CopyParams,
  context: ModuleContext,
  dest: string,
  source: Source,
): Promise<Outcome> {
  const digest = params.checksum === undefined ? undefined : known(digestOf(source.content, 'sha1'))
  if (params.checksum !== digest) {
    return { failure: `the checksum of ${source.name} is ${digest}, not ${params.checksum}` }
  }
  const above = params.dest.endsWith('/')
    ? await planParents(context, posix.dirname(dest), folderParams(params))
    : { changes: [] }
  if (above.failure !== undefined) return { failure: above.failure }
  const outcome = await planFile(params, await stage(context, above.changes), dest, source)
  return { ...outcome, changes: [...above.changes, ...(outcome.changes ?? [])] }
}

/** A destination that is a folder means the file of the source's name in it. */
async function fileDestination(context: ModuleContext, dest: string, src: string): Promise<string> {
  if (dest.endsWith('/')) return posix.join(dest, posix.basename(src))
  const state = await context.host.stat(dest, { follow: true })
  if (state instanceof Unknown || state?.type !== 'directory') return dest
  return posix.join(dest, posix.basename(src))
}
