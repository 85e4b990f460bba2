// A package for system updates to install, and the reboots that it asks for.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { NO_UPDATES } from '../../lab/keys.ts'
import { $ } from '../../tooling/command.ts'
import type { TestNode } from './nodes.ts'

export const VERSION = "dpkg-query -Wf '${Version} ${db:Status-Status}' sample"
export const SERVE = 'systemd-run -qG python3 -m http.server -b 127.0.0.1 -d /srv/archive 8099'
/** As if the node had been on for half an hour, and its next attempt were due. */
export const SETTLE = `touch -d '31 minutes ago' /run/cluster-os-system/started
  systemctl restart cluster-os-controller-system`

/** Builds /srv/archive/sample.deb, and the index of that folder. */
export function publish(node: TestNode, version: number, postinst: string): Promise<string> {
  return node.read(`set -e; mkdir -p /srv/archive /srv/sample/DEBIAN; cd /srv/sample/DEBIAN
    printf 'Package: sample\\nVersion: ${version}\\nArchitecture: all\\nMaintainer: lab\\nDescription: a test\\n' >control
    printf '#!/bin/sh\\n${postinst}\\n' >postinst; chmod 755 postinst
    cd /srv/archive; dpkg-deb -b /srv/sample sample.deb; dpkg-scanpackages . >Packages
    tar -cf /root/updates.tar sample.deb`)
}

/** Version 1 is installed. Version 2 records what a login would be told, and asks for a reboot. */
export async function prepareForWeekly(node: TestNode): Promise<void> {
  await publish(node, 1, 'true')
  await node.read(`set -e; dpkg -i /srv/archive/sample.deb
    rm -f /etc/${NO_UPDATES} /etc/apt/sources.list.d/*
    echo 'deb [trusted=yes] http://127.0.0.1:8099/ ./' >/etc/apt/sources.list`)
  await publish(node, 2, 'cat /run/nologin >/root/told; touch /run/reboot-required')
}

/** Starts nodes that have stopped, until `work` ends. Gives their names in that order. */
export async function asFirmware(
  nodes: readonly TestNode[],
  work: Promise<unknown>,
): Promise<string[]> {
  const rebooted: string[] = []
  const ended = work.then(() => true)
  while (!(await Promise.race([ended, sleep(1000, false)]))) {
    const containers = nodes.map(({ container }) => container)
    const states = (await $`docker inspect -f ${'{{.State.Running}}'} ${containers}`).lines()
    const [off, ...more] = nodes.filter((_, at) => states[at] === 'false')
    assert.deepEqual(more, [])
    if (off === undefined) continue
    rebooted.push(off.name)
    await $`docker start ${off.container}`
  }
  return rebooted
}
