// What a module is: a schema of arguments and a probe that reads the host and says what would have
// to change. The runner applies the changes, or simulates them in check mode: a module never asks
// whether it runs in check mode.

import type * as z from 'zod'
import type { Position } from '../../../shared/errors.ts'
import type { LargeFile } from '../../../shared/sys/large-files.ts'
import { Unknown, type Value } from '../../../shared/value/value.ts'
import type { Change } from '../../host/change.ts'
import type { ExecRequest, ExecResult, Host } from '../../host/host.ts'

/** What a result holds besides `changed`: plain data, or values with Unknowns among them. */
export type ResultFields = Record<string, unknown>

export interface Diff {
  readonly before: string | Unknown
  readonly after: string | Unknown
  readonly beforeHeader: string
  readonly afterHeader: string
}

/** What a probe found. Nothing has been changed yet. */
export interface Outcome {
  /** What has to be done, in order; none when the host is as wanted. */
  readonly changes?: readonly Change[]
  /** A command to run for its output, which `finish` reads. */
  readonly run?: ExecRequest
  /** The result if `check_mode: true` does not run that command; it is skipped unless changed. */
  readonly unrun?: Completion
  readonly result?: ResultFields
  /** Overrides "changed when there are changes". */
  readonly isChanged?: boolean | Unknown
  readonly diffs?: readonly Diff[]
  /** The task fails with these words; nothing is changed. */
  readonly failure?: string
  /** Not done, for these words. */
  readonly skipReason?: string
  /** Variables for the host: `ansible_facts` of facts modules, or those of set_fact. */
  readonly facts?: { readonly values: ReadonlyMap<string, Value>; readonly kind: 'facts' | 'set' }
  readonly includedVars?: ReadonlyMap<string, Value>
  /** Completes the result with what the changes or the command answered. */
  readonly finish?: (ran: readonly ExecResult[]) => Completion | Promise<Completion>
}

export interface Completion {
  readonly result?: ResultFields
  readonly failure?: string
  readonly isChanged?: boolean
}

/** How a module touches the world, which decides how far a host may run ahead of the others. */
export type ModuleEffect =
  /** Only the controller: variables and conditions. */
  | 'none'
  /** Only reads the host. */
  | 'reads'
  /** Reads, and changes only what is not as wanted. */
  | 'changes'
  /** Runs something, or waits: never ahead of the other hosts. */
  | 'runs'

/** The author's files and language, as a module may use them. */
export interface Controller {
  /** The path of an author's file, found by Ansible's search order; refuses to leave the folders. */
  findFile(name: string, kind: 'files' | 'templates' | 'vars'): string
  /** A file that is a vault is opened, unless it is to stay as it is. */
  readFile(path: string, isKeptSealed?: boolean): Buffer
  /** As `readFile`, but a large file stays on disk. */
  readContent(path: string, isKeptSealed?: boolean): Buffer | LargeFile
  isFolder(path: string): boolean
  /** Undefined where there is no such file. */
  sizeOf(path: string): number | undefined
  /** The path itself, under the name '', and all below it; a folder comes before its entries. */
  listTree(path: string, isFollowed: boolean): readonly TreeEntry[]
  /** The path of an existing file with every link followed. */
  realPath(path: string): string
  /** Permission bits of a controller's file. */
  fileMode(path: string): number
  /** Files below a folder, as paths relative to it, sorted. */
  listFiles(path: string): readonly string[]
  /** Where a file goes that lies below a folder of the author's; refuses to leave the folder. */
  outputPath(folder: string, name: string): string
  /** A controller's file, or undefined when none is there. */
  readIfThere(path: string): Buffer | undefined
  /** Simulates `writeFile` for the rest of a check-mode run. */
  planFile(path: string, content: Buffer | undefined): void
  /** Writes what `outputPath` names; folders are made. Never called in check mode. */
  writeFile(folder: string, name: string, content: Buffer): void
  /** As `writeFile`, for a content that `fill` delivers in chunks. */
  streamFile(
    folder: string,
    name: string,
    fill: (write: (chunk: Buffer) => void) => Promise<void>,
  ): Promise<void>
  renderFile(path: string, options: TemplateOptions): string | Unknown
  /** A condition's truth: a bare expression, a list of them, or a boolean. */
  truth(condition: Value): boolean | Unknown
  /** Whether an author wrote the text that the raw argument `from` gave, so it may be evaluated. */
  isTrusted(text: string, from: Value): boolean
  /** Renders an author's value. */
  render(value: Value): Value
  /** A variable's value, rendered. */
  variable(name: string): Value
  /** Reads a YAML file of variables; its templates stay templates. */
  readVariables(path: string): ReadonlyMap<string, Value>
  /** Where the value of each variable in a condition came from, for messages. */
  explain(condition: Value): readonly string[]
}

export interface TreeEntry {
  readonly name: string
  readonly type: 'file' | 'directory' | 'link'
  readonly mode: number
  readonly uid: number
  readonly gid: number
  readonly sizeBytes: number
  /** Seconds since 1970. */
  readonly modifyTime: number
  readonly target: string | undefined
}

export interface TemplateMarks {
  readonly blockStart?: string
  readonly blockEnd?: string
  readonly variableStart?: string
  readonly variableEnd?: string
  readonly commentStart?: string
  readonly commentEnd?: string
}

export interface TemplateOptions {
  readonly trimBlocks?: boolean
  readonly lstripBlocks?: boolean
  readonly newline?: string
  /** What the author calls it, and where the task says that it goes. */
  readonly name: string
  readonly dest: string
  /** The marks around blocks, values and comments, where they are not Jinja's own. */
  readonly marks?: TemplateMarks
}

/** What has become of a job in the background. */
export interface JobReport {
  readonly isFinished: boolean
  readonly isChanged: boolean
  readonly failure?: string
  readonly result: ResultFields
}

/** The way to the host, for modules that wait until it is there again. */
export interface Connection {
  readonly isLocal: boolean
  /** Closes the connection and reconnects; rejects if the host is not back within the limit. */
  reopen(limitMs: number): Promise<Host>
  pause(delayMs: number): Promise<void>
  /** Milliseconds of a clock that never goes back. */
  now(): number
}

export interface ModuleContext {
  /** Gets the status of an `async` task's job, or removes its files. */
  readonly job: (id: string, mode: 'status' | 'cleanup') => Promise<JobReport>
  readonly host: Host
  readonly controller: Controller
  readonly connection: Connection
  readonly at: Position
  /** `environment:` of the task. */
  readonly environment: Readonly<Record<string, string>>
  readonly isDiff: boolean
  /** The task has `check_mode: true`, so no real run would carry it out. */
  readonly isForcedCheck?: boolean
  /** A plan is being made or applied, so the outcome must be that which check mode predicts. */
  readonly isPlanned?: boolean
  /** The host stands in for another one, by `delegate_to`. */
  readonly isDelegated?: boolean
  /** The task has `unsafe_writes: true`. */
  readonly mayWriteInPlace?: boolean
  /** Of -v; some modules say more. */
  readonly verbosity: number
  /** What the module may take as it was written, not rendered: conditions of assert. */
  readonly rawArguments: ReadonlyMap<string, Value>
}

export interface ModuleSpec<S extends z.ZodObject> {
  readonly name: string
  /** One sentence for docs and `cluster-os doc`. */
  readonly summary: string
  readonly params: S
  /** Other names of arguments. */
  readonly aliases?: Readonly<Record<string, string>>
  readonly effect: ModuleEffect
  /** It begins before the host can be reached: its context's host answers nothing. */
  readonly isHostAwaited?: boolean
  /** The argument that takes a task's free text (`command: ls`). */
  readonly freeForm?: string
  /** Any further argument is taken (set_fact). */
  readonly isOpen?: boolean
  /** Arguments that are not rendered before the module sees them. */
  readonly rawParams?: readonly string[]
  /** Arguments that may be Unknown without making the task's result unknown. */
  readonly unknownParams?: readonly string[]
  readonly returns: Readonly<Record<string, string>>
  /** YAML, a task or more. */
  readonly examples: string
  readonly notes?: readonly string[]
  readonly probe: (params: z.output<S>, context: ModuleContext) => Outcome | Promise<Outcome>
}

/** A module with its argument types put aside, as the list and the runner hold it. */
export interface Module extends Omit<ModuleSpec<z.ZodObject>, 'probe'> {
  readonly probe: (
    params: Record<string, unknown>,
    context: ModuleContext,
  ) => Outcome | Promise<Outcome>
}

export function defineModule<S extends z.ZodObject>(spec: ModuleSpec<S>): Module {
  // The runner parses arguments by `params` before it calls, so the types agree.
  return spec as unknown as Module
}

/** Thrown by `known` and caught by the runner: the result cannot be predicted. */
export class UnknownResult extends Error {
  readonly unknown: Unknown
  constructor(unknown: Unknown) {
    super(unknown.reason)
    this.unknown = unknown
  }
}

/** Returns a known answer. An Unknown ends the probe with an unknown result. */
export function known<T>(answer: T | Unknown): T {
  if (answer instanceof Unknown) throw new UnknownResult(answer)
  return answer
}
