// A round in a few lines: each change and each failure once, with the nodes that had it.

import type { ReportLine } from '../../cluster/reconciler/reports/parse.ts'
import { firstNames } from '../../shared/text/first-names.ts'
import { formatEvent, isTold } from './format-report.ts'

const NAMES_SHOWN = 8

/** Of one or more rounds; a text may have several lines. */
export function summaryLines(
  lines: readonly ReportLine[],
  isShown: (status: string) => boolean = () => true,
): string[] {
  const events = lines.filter((line) => line.kind === 'event')
  const hostsOf = new Map<string, Set<string>>()
  const note = (host: string, what: string, detail = ''): void => {
    if (!isShown(what)) return
    const key = JSON.stringify([what, detail])
    hostsOf.set(key, (hostsOf.get(key) ?? new Set()).add(host))
  }
  for (const event of events) {
    const { host } = event
    if (event.event === 'task') {
      const why = event.status === 'changed' || !event.message ? '' : `: ${event.message}`
      note(host, event.status, `: ${event.task}${why}`)
    } else if (event.event === 'lost' || event.event === 'refused') {
      note(host, 'not done', `: ${event.message}`)
    } else if (event.event === 'settled' && event.failure !== undefined) {
      const own = events.filter((each) => each.host === host)
      if (event.did === 'rested') note(host, 'waiting', `: ${formatEvent(event)}`)
      else if (!isTold(event.failure, own)) note(host, 'failed', `: ${event.failure}`)
    }
  }
  for (const [host, own] of Map.groupBy(events, (event) => event.host)) {
    const last = own.at(-1)
    if (last?.event === 'settled' && last.failure === undefined) note(host, 'up to date')
    else if (last?.event !== 'settled' && last?.event !== 'lost') note(host, 'unfinished')
  }
  return [...hostsOf].map(([key, hosts]) => {
    const [what, detail] = JSON.parse(key) as [string, string]
    return `${what} on ${firstNames([...hosts].toSorted(), NAMES_SHOWN)}${detail}`
  })
}
