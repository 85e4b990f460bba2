// The commands that check mode does run with --run-probes: those declared read-only by their author
// (`changed_when: false`) or the user, or known to be by their program. Their output is trusted
// only while the run has planned no change to anything that they name.

import { CheckModeHost } from '../host/check-mode-host.ts'
import type { ExecRequest, ExecResult, Host } from '../host/host.ts'
import { readOnly } from '../host/read-only.ts'
import { wordsOf } from '../host/taint.ts'
import { type Task, taskTitle } from '../playbook/model.ts'
import type { Probes } from './options.ts'

/** Answers undefined where the command may not run, or its answer would be that of before. */
export type Look = (request: ExecRequest) => Promise<ExecResult | undefined>

export function lookOf(
  task: Task,
  host: Host,
  real: () => Promise<Host>,
  probes: Probes | undefined,
): Look | undefined {
  if (probes === undefined || !(host instanceof CheckModeHost)) return undefined
  // A job that is only predicted has no number to ask for.
  if (task.keywords.has('async')) return undefined
  const isSaid =
    isUnchanging(task) || probes.names.includes(taskTitle({ ...task, role: undefined }))
  return async (request) => {
    if (!isSaid && !isReader(request)) return undefined
    const text = request.script ?? request.argv?.join(' ') ?? ''
    if (host.isPlanned(wordsOf(text, request.folder))) return undefined
    const answer = await (await real()).exec(readOnly(request))
    // What fails now may succeed once the run has made what it needs.
    const isBelieved = 'rc' in answer && (answer.rc === 0 || !host.hasPlans)
    return isBelieved ? answer : undefined
  }
}

/** Programs of coreutils and libc that can write nothing, whatever their arguments are. */
const READERS = new Set(
  (
    'true false test [ echo printf cat head cut wc ls stat readlink realpath basename dirname ' +
    'id whoami groups uname arch nproc getent pwd cksum md5sum sha1sum sha224sum sha256sum ' +
    'sha384sum sha512sum'
  ).split(' '),
)

const PROGRAM_FOLDERS = /^(\/usr)?\/s?bin\//

/** A program that only reads, called without a shell, and where no variable makes it another one. */
function isReader({ argv, environment = {} }: ExecRequest): boolean {
  const [program = ''] = argv ?? []
  return READERS.has(program.replace(PROGRAM_FOLDERS, '')) && Object.keys(environment).length === 0
}

/** `changed_when: false`, written out. */
export function isUnchanging(task: Task): boolean {
  const never = task.keywords.get('changed_when')?.value
  return Array.isArray(never) && never.length === 1 && never[0] === false
}
