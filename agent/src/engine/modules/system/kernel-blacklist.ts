// kernel_blacklist: kernel modules that are not loaded automatically.
import * as z from 'zod'
import { defineModule } from '../common/module.ts'
import { choice, path, text } from '../common/params.ts'
import { planTextFile, readTextFile } from '../common/text-file.ts'

export const kernelBlacklist = defineModule({
  name: 'kernel_blacklist',
  summary: 'Add a kernel module to the blacklist of modprobe, or remove it.',
  params: z.object({
    name: text().describe('the module'),
    state: choice(['present', 'absent']).default('present').describe('whether it is blacklisted'),
    blacklist_file: path()
      .default('/etc/modprobe.d/blacklist-ansible.conf')
      .describe('the file that holds the list'),
  }),
  effect: 'changes',
  returns: { name: 'the module', state: 'as given', filename: 'the file' },
  examples: `- kernel_blacklist:
    name: nouveau`,
  probe: async ({ name, state, blacklist_file: file }, context) => {
    if (!/^[\w.-]+$/.test(name)) return { failure: `${name} is not the name of a module` }
    const result = { name, state, filename: file }
    const content = (await readTextFile(context.host, file)) ?? ''
    const lines = content === '' ? [] : content.replace(/\n$/, '').split('\n')
    const others = lines.filter(
      (line) => line.trim().split(/\s+/).join(' ') !== `blacklist ${name}`,
    )
    if (others.length < lines.length === (state === 'present')) return { result }
    const wanted = state === 'present' ? [...lines, `blacklist ${name}`] : others
    const joined = wanted.map((line) => `${line}\n`).join('')
    return {
      ...(await planTextFile(context, { path: file, text: joined, hasParents: true })),
      result,
    }
  },
})
