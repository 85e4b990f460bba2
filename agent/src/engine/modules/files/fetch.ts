// fetch: copies a file from the host to the controller. Check mode writes nothing there.

import { posix } from 'node:path'
import * as z from 'zod'
import { ClusterError } from '../../../shared/errors.ts'
import { str } from '../../../shared/value/python.ts'
import type { FileState } from '../../host/host.ts'
import { planDownload } from '../common/download-file.ts'
import { defineModule, known, type ModuleContext, type Outcome } from '../common/module.ts'
import { bool, path, text } from '../common/params.ts'

const schema = z.object({
  src: path().describe('the file on the host'),
  dest: text().describe(
    'folder on the controller; the file is saved as DEST/HOST/PATH, unless flat is set',
  ),
  flat: bool().default(false).describe('dest is the file itself, or with a slash its folder'),
  fail_on_missing: bool().default(true).describe('fail if the file is missing or may not be read'),
  validate_checksum: bool().default(true).describe('ignored; an incomplete transfer always fails'),
})

type Params = z.output<typeof schema>

export const fetch = defineModule({
  name: 'fetch',
  summary: 'Copy a file from the host to the controller.',
  params: schema,
  effect: 'changes',
  returns: {
    dest: 'the file on the controller',
    checksum: 'SHA-1 of the content',
    remote_checksum: 'the same',
    md5sum: 'MD5 of the content',
    file: 'the file on the host, when it was not written',
  },
  examples: `- fetch:
    src: /var/log/dpkg.log
    dest: logs`,
  notes: ['The file is always saved inside dest, whatever its path on the host.'],
  probe: async (params, context): Promise<Outcome> => {
    try {
      // As in Ansible, `check_mode: true` skips the task.
      return { ...(await plan(params, context)), unrun: {} }
    } catch (error) {
      const isUnreadable = error instanceof ClusterError && error.code === 'HOST_STATE'
      if (!isUnreadable || params.fail_on_missing) throw error
      return { result: { msg: `${error.message}, not transferring, ignored`, file: params.src } }
    }
  },
})

async function plan(params: Params, context: ModuleContext): Promise<Outcome> {
  const { host, controller } = context
  const state = known(await host.stat(params.src, { follow: true }))
  const refused = refuse(params, state?.type)
  if (refused !== undefined) return refused
  const { folder, name } = place(params, context)
  const file = controller.outputPath(folder, name)
  if (controller.isFolder(file)) {
    return { failure: `dest is an existing directory: ${file}`, result: { file: params.src } }
  }
  for (let at = posix.dirname(file); at !== posix.dirname(at); at = posix.dirname(at)) {
    if (controller.sizeOf(at) !== undefined) return { failure: `${at} is not a directory` }
  }
  const download = await planDownload(context, params.src, state as FileState, { folder, name })
  const { dest, digests } = download
  const fields = (of: typeof digests) => ({ checksum: of?.sha1, dest, md5sum: of?.md5 })
  if (!download.isChanged) return { result: { ...fields(digests), file: params.src } }
  const written = (of: typeof digests) => ({
    ...fields(of),
    remote_checksum: of?.sha1,
    remote_md5sum: null,
  })
  return {
    isChanged: true,
    result: written(digests),
    finish: async () => ({ result: written(await download.run()) }),
  }
}

function refuse(params: Params, type: string | undefined): Outcome | undefined {
  if (type === 'file') return undefined
  const words =
    type === undefined
      ? 'the remote file does not exist'
      : type === 'directory'
        ? 'remote file is a directory, fetch cannot work on directories'
        : `the remote file is a ${type}`
  if (params.fail_on_missing) return { failure: words, result: { file: params.src } }
  return { result: { msg: `${words}, not transferring, ignored`, file: params.src } }
}

/** The folder that the author chose, and the path below it that the host's file gets. */
function place(params: Params, { controller }: ModuleContext): { folder: string; name: string } {
  const clean = posix.normalize(`/${params.src}`)
  if (!params.flat) {
    return { folder: params.dest, name: posix.join(str(controller.variable(HOST_NAME)), clean) }
  }
  if (params.dest.endsWith('/')) return { folder: params.dest, name: posix.basename(clean) }
  return { folder: posix.dirname(params.dest), name: posix.basename(params.dest) }
}

const HOST_NAME = 'inventory_hostname'
