// The ways in which tests take a coordinator down, and bring it back.
import assert from 'node:assert/strict'
import { pause, systemClock } from '../../agent/src/shared/sys/clock.ts'
import { $ } from '../../tooling/command.ts'
import { membersOn, put } from './agents.ts'
import { askBy } from './gate/asker.ts'
import type { TestNode } from './nodes.ts'
import { until } from './wait.ts'

export interface Loss {
  readonly way: string
  /** Seconds since 1970 when it was lost. */
  lose(one: TestNode): Promise<number>
  mend(one: TestNode, lostS: number): Promise<unknown>
}

/** Runs a command on a node, and returns the time at which it finished. */
async function at(one: TestNode, command: string): Promise<number> {
  return Number(await one.read(`${command}; date +%s.%N`))
}

const PID = '$(systemctl show -p MainPID --value cluster-os)'
export const LOSSES: readonly Loss[] = [
  {
    way: 'its agent is killed',
    lose: (one) => at(one, 'systemctl kill -s KILL cluster-os'),
    mend: () => Promise.resolve(),
  },
  {
    way: 'its machine is switched off',
    lose: async (one) => {
      await one.kill()
      await $`docker wait ${one.container}`
      const ended = await $`docker inspect -f {{.State.FinishedAt}} ${one.container}`
      return Date.parse(ended.stdout.trim()) / 1000
    },
    mend: (one) => one.start(),
  },
  {
    way: 'its cable is pulled',
    lose: (one) =>
      at(
        one,
        "nft 'table inet cut { chain a { type filter hook input priority 0; iifname eth0 drop; }; " +
          "chain b { type filter hook output priority 0; oifname eth0 drop; }; }'",
      ),
    mend: (one) => one.read('nft flush ruleset; systemctl reload cluster-os-gate'),
  },
  {
    way: 'its agent stands still for half a minute',
    lose: async (one) => {
      const token = JSON.stringify(await askBy(one, '- token - steps'))
      await put(one, Buffer.from(token), '/root/token')
      return at(one, `kill -STOP ${PID}`)
    },
    mend: async (one, lostS) => {
      await pause(systemClock, Math.max(0, (lostS + 30) * 1000 - Date.now()))
      await one.read(`kill -CONT ${PID}`)
      await untilFenced(one)
    },
  },
]

/** A coordinator that wakes with an old term logs that it is fenced, and no member obeys it. */
async function untilFenced(one: TestNode): Promise<void> {
  await until(`${one.name} says that it is fenced`, async () => {
    return (
      (await one.sh("journalctl -u cluster-os | grep 'steps has .*: this node is fenced'"))
        .exitCode === 0
    )
  })
  const members = await membersOn(one)
  const self = members.find(({ isSelf }) => isSelf)?.id
  for (const { id, hostname } of members.filter(({ isSelf }) => !isSelf)) {
    assert.equal((await askBy(one, `${self} act ${id} /root/token`)).error, 'fenced', hostname)
  }
}
