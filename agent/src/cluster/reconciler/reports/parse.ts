// Parses events and reports from other members. Lines that do not match the schema are dropped, so
// that malformed input cannot crash the reader.
import * as z from 'zod'
import type { ApplyEvent } from './member-report.ts'
import type { ReportBegin, ReportEvent } from './round-report.ts'

export type ReportLine =
  | { readonly kind: 'signature' }
  | ({ readonly atMs: number } & (
      | ({ readonly kind: 'begin'; readonly run: string } & ReportBegin)
      | ({ readonly kind: 'event'; readonly host: string } & ReportEvent)
      | { readonly kind: 'end'; readonly exitCode: number }
    ))

/** The maximum is the largest value that a Date can hold. */
const ms = z.number().min(0).max(8.64e15)
const count = z.number().int().min(0)
const tally = {
  event: z.literal('settled'),
  changed: count,
  unknown: count,
  ok: count,
  failure: z.string().optional(),
}

const ACT_EVENTS = [
  z.object({ event: z.literal('refused'), reason: z.string(), message: z.string() }),
  z.object({
    ...tally,
    did: z.enum(['looked', 'ran']),
    isQuarantined: z.boolean().optional(),
  }),
  z.object({
    event: z.literal('settled'),
    did: z.literal('rested'),
    isQuarantined: z.boolean(),
    untilMs: ms,
    failure: z.string(),
  }),
  z.object({
    event: z.literal('task'),
    task: z.string(),
    status: z.string(),
    restored: z.literal(true).optional(),
    diff: z.unknown().optional(),
    message: z.string().optional(),
  }),
  z.object({ event: z.literal('again'), task: z.string(), command: z.boolean() }),
  z.object({ event: z.literal('started'), reasons: z.array(z.string()).optional() }),
  z.object({ event: z.literal('owed'), handlers: z.array(z.string()) }),
] as const

const actEvent = z.union(ACT_EVENTS)
const reportEvent = z.union([
  ...ACT_EVENTS,
  z.object({ event: z.literal('lost'), message: z.string() }),
  z.object({ event: z.literal('working') }),
])
const reportLine = z.union([
  z.object({ kind: z.literal('signature') }),
  z.object({
    kind: z.literal('begin'),
    atMs: ms,
    run: z.string(),
    role: z.string(),
    term: count,
    coordinator: z.string().regex(/^ed25519:[0-9a-f]{64}$/),
    hostname: z.string(),
    config: count,
  }),
  z.object({ kind: z.literal('event'), atMs: ms, host: z.string() }).and(reportEvent),
  z.object({ kind: z.literal('end'), atMs: ms, exitCode: z.number().int() }),
])

/** Undefined for an invalid line. */
export function readApplyEvent(line: string): ApplyEvent | undefined {
  return actEvent.safeParse(parsed(line)).data as ApplyEvent | undefined
}

/** The valid lines of a report. An incomplete last line is ignored. */
export function readReport(text: string): ReportLine[] {
  const whole = text.slice(0, text.lastIndexOf('\n') + 1)
  return whole.split('\n').flatMap((line) => readLine(line) ?? [])
}

/** Undefined for an invalid line. */
export function readLine(line: string): ReportLine | undefined {
  return reportLine.safeParse(parsed(line)).data as ReportLine | undefined
}

const kept = z.object({ run: z.string(), bytes: count })

/** Parses a member's list of its stored reports. */
export function readStored(text: string): z.infer<typeof kept>[] {
  return text.split('\n').flatMap((line) => kept.safeParse(parsed(line)).data ?? [])
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line)
  } catch {
    return undefined
  }
}
