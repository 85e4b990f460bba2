// Lists, creates, starts, awaits and removes a lab's containers. Everything goes through docker's
// own client.
import { ClusterError } from '../agent/src/shared/errors.ts'
import { $ } from '../tooling/command.ts'
import { giveIdentity, makeIdentity } from './keys.ts'
import { createArguments, type NodeDescription, optionsDigest } from './node.ts'
import {
  isLiveRun,
  LABEL_OPTIONS,
  LABEL_PROJECT,
  LABEL_RUN,
  type Lab,
  PROJECT,
  removeRunFolders,
} from './site.ts'

/** A node that starts all its services beside two others can take minutes. */
const START_LIMIT_SECONDS = 600

export interface Container {
  readonly name: string
  readonly run: string
  /** Equals the node's when it was made from the very same description. */
  readonly digest: string
  readonly isRunning: boolean
  readonly image: string
}

/** Every container of this checkout, of all runs. */
export async function listContainers(): Promise<Container[]> {
  const format = `{{.Names}}\t{{.Label "${LABEL_RUN}"}}\t{{.Label "${LABEL_OPTIONS}"}}\t{{.State}}\t{{.Image}}`
  const filter = `label=${LABEL_PROJECT}=${PROJECT}`
  const listed = await $`docker ps -a --no-trunc --filter ${filter} --format ${format}`
  return linesOf(listed.stdout).map((line) => {
    const [name = '', run = '', digest = '', state = '', image = ''] = line.split('\t')
    return { name, run, digest, isRunning: state === 'running', image }
  })
}

/** A new node: container, identity, start. It is not awaited; see `awaitRunning`. */
export async function startNew(lab: Lab, node: NodeDescription): Promise<void> {
  await makeIdentity(lab, node.name)
  const label = `${LABEL_OPTIONS}=${optionsDigest(node)}`
  await $`docker create --label ${label} ${createArguments(node)}`
  await giveIdentity(lab, node.name, node.container)
  await $`docker start ${node.container}`
}

// PID 1 opens its bus a moment after the container's start, hence the loop.
const AWAIT = `until state=$(systemctl is-system-running --wait 2>/dev/null) ||
  test "$state" = degraded; do sleep 0.1; done
echo "$state"; systemctl --failed --no-legend --plain; test "$state" = running`

/** Returns when systemd says `running`, which includes sshd. */
export async function awaitRunning(container: string): Promise<void> {
  const awaited = await $({
    nothrow: true,
  })`docker exec ${container} timeout ${START_LIMIT_SECONDS} sh -c ${AWAIT}`
  if (awaited.exitCode === 0) return
  throw new ClusterError('LAB', `${container} did not reach the state running`, {
    hint: `${linesOf(awaited.stdout).join('; ')} ${awaited.stderr.trim()}`.trim(),
  })
}

export async function removeContainers(names: readonly string[]): Promise<void> {
  if (names.length > 0) await $`docker rm -f -v ${names}`
}

/** Removes what dead runs of this checkout have left. Returns the containers' names. */
export function removeStale(): Promise<string[]> {
  return removeRuns((run) => !isLiveRun(run))
}

/** Removes the containers, networks and folders of the chosen runs. Returns the containers' names. */
export async function removeRuns(isChosen: (run: string) => boolean): Promise<string[]> {
  const names = (await listContainers()).filter(({ run }) => isChosen(run)).map(({ name }) => name)
  await removeContainers(names)
  const filter = `label=${LABEL_PROJECT}=${PROJECT}`
  const format = `{{.Name}}\t{{.Label "${LABEL_RUN}"}}`
  const listed = await $`docker network ls --filter ${filter} --format ${format}`
  const networks = linesOf(listed.stdout)
    .map((line) => line.split('\t'))
    .filter(([, run = '']) => isChosen(run))
    .map(([name = '']) => name)
  if (networks.length > 0) await $({ nothrow: true })`docker network rm ${networks}`
  removeRunFolders(isChosen)
  return names
}

function linesOf(text: string): string[] {
  return text.split('\n').filter((line) => line !== '')
}
