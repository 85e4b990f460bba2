// The agent's metrics in the Prometheus text format. Names follow its conventions: a prefix, the
// unit last, `_total` for counters.
import { COUNTERS, type CounterName, type Counters } from '../../reconciler/counters.ts'
import type { LastGood, Risk } from './protection.ts'

export interface Metrics {
  readonly risks: readonly Risk[]
  readonly lastGood: readonly LastGood[]
  readonly nowS: number
  readonly members: Readonly<Record<string, number>>
  readonly ignored: ReadonlyMap<string, number>
  readonly failures: ReadonlyMap<string, number>
  /** Encrypted messages sent, by type. */
  readonly messages: ReadonlyMap<string, number>
  readonly statements: ReadonlyMap<string, number>
  readonly sentBytes: number
  readonly sentDatagrams: number
  readonly broadcasts: number
  readonly uptimeMs: number
  readonly counters: Counters
}

export function metricsText(figures: Metrics): string {
  const { risks, lastGood, nowS } = figures
  const sources = new Set(['disk', 'keys', ...risks.map(({ source }) => source)])
  const counts = [...sources].map(
    (name) => [name, risks.filter(({ source }) => source === name).length] as const,
  )
  const ages = lastGood.map(
    ({ role, kind, atS }) => [`${role}/${kind}`, atS && Math.max(nowS - atS, 0)] as const,
  )
  return [
    ...metric('members', 'gauge', 'Members by state', 'state', Object.entries(figures.members)),
    ...metric('ignored_total', 'counter', 'Rejected input, by reason', 'reason', figures.ignored),
    ...metric('send_failures_total', 'counter', 'Datagrams not sent', 'error', figures.failures),
    ...metric('sent_messages_total', 'counter', 'Messages sent', 'type', figures.messages),
    ...metric('sent_statements_total', 'counter', 'Statements sent', 'kind', figures.statements),
    ...metric('sent_bytes_total', 'counter', 'Payload of datagrams sent', '', [
      ['', figures.sentBytes],
    ]),
    ...metric('sent_datagrams_total', 'counter', 'Datagrams sent', '', [
      ['', figures.sentDatagrams],
    ]),
    ...metric('news_waiting', 'gauge', 'Statements queued for broadcast', '', [
      ['', figures.broadcasts],
    ]),
    ...metric('uptime_seconds', 'gauge', 'Since the agent started', '', [
      ['', Math.floor(figures.uptimeMs / 1000)],
    ]),
    ...metric('risks', 'gauge', 'Warnings about data and keys', 'source', counts),
    ...metric('last_good_age_seconds', 'gauge', 'Age of the last good copy', 'copy', ages),
    ...Object.entries(COUNTERS).flatMap(([name, about]) => [
      ...metric(`${name}_total`, 'counter', about, '', []),
      ...[...figures.counters.of(name as CounterName)].map(
        ([labels, count]) => `cluster_os_${name}_total{${labels}} ${count}`,
      ),
    ]),
    '',
  ].join('\n')
}

function metric(
  name: string,
  type: 'gauge' | 'counter',
  about: string,
  label: string,
  values: Iterable<readonly [string, number]>,
): string[] {
  const full = `cluster_os_${name}`
  const lines = [...values].map(([value, number]) =>
    label === '' ? `${full} ${number}` : `${full}{${label}="${value}"} ${number}`,
  )
  return [`# HELP ${full} ${about}`, `# TYPE ${full} ${type}`, ...lines]
}
