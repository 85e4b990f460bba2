// The answers and finished steps of an unfinished setup, in ~/.cluster-os/setup.json. No password.
import { join } from 'node:path'
import * as z from 'zod'
import { putPrivate } from '../../cluster/identity/files/operator-store.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { fileKind, readText, removeFile } from '../../shared/sys/files.ts'
import { clustersFolder } from '../common/operator-keys.ts'
import type { Answers, SetupFlags } from './options.ts'

const STORED = z.object({
  version: z.literal(1),
  answers: z.record(z.string(), z.string()),
  done: z.array(z.string()),
})

export class SetupState {
  readonly answers: Answers = {}
  /** Each names a step with its inputs, so a changed answer repeats the steps that use it. */
  readonly done: string[] = []
  readonly #file: string
  readonly #isCheck: boolean

  constructor(flags: SetupFlags, context: CommandContext) {
    this.#file = join(clustersFolder(context), 'setup.json')
    this.#isCheck = flags.check === true
    if (flags.restart === true || fileKind(this.#file) === undefined) return
    const { answers, done } = this.#read()
    if (flags.name !== undefined && flags.name !== answers['name']) return
    this.answers = answers
    this.done = done
  }

  save(): void {
    const text = JSON.stringify({ version: 1, answers: this.answers, done: this.done }, null, 2)
    if (!this.#isCheck) putPrivate(this.#file, Buffer.from(`${text}\n`))
  }

  remove(): void {
    removeFile(this.#file)
  }

  #read(): z.infer<typeof STORED> {
    try {
      return STORED.parse(JSON.parse(readText(this.#file)))
    } catch (cause) {
      throw new ClusterError('FILE_UNREADABLE', `${this.#file} is damaged, or of a later release`, {
        hint: 'answer the questions again: cluster-os setup --restart',
        cause,
      })
    }
  }
}
