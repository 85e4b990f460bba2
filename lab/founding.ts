// The first configuration of a new lab. An agent accepts a document only once the mesh is up, when
// its roles have already started. So each node starts with it in its state, and the signature
// follows.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { storeDocuments } from '../agent/src/cluster/config/history.ts'
import { sealValue } from '../agent/src/cluster/config/sealed.ts'
import { readSigned } from '../agent/src/cluster/config/signed-file.ts'
import { uidFor } from '../agent/src/cluster/config/users.ts'
import { STATE_FOLDER } from '../agent/src/cluster/identity/files/node-store.ts'
import { parseSeed } from '../agent/src/cluster/identity/files/seed-file.ts'
import { nodeIdOf } from '../agent/src/cluster/protocol/encoding/node-id.ts'
import { hashPassword } from '../agent/src/engine/template/filters/password.ts'
import { randomFraction } from '../agent/src/shared/sys/random.ts'
import { $ } from '../tooling/command.ts'
import { say } from '../tooling/say.ts'
import { type Operator, put } from './agents.ts'
import type { NodeDescription } from './node.ts'
import { LAB_USER, PASSWORD_FILE, withSwitched } from './services.ts'
import type { Lab } from './site.ts'

const SIGNED_FILE = '/root/founding.yml'
/** The gate, which takes the document, opens a moment after the tunnels. */
const GATE_OPEN_WITHIN_MS = 60_000
const RETRY_MS = 1000

export interface FirstUsers {
  /** Of the lab's user. */
  readonly password: string
  /** Further users, who have no password. */
  readonly others?: readonly string[]
}

interface Founding {
  /** Of the lab's user. */
  readonly password: string
  /** Version 1, as `config apply` takes it. */
  readonly file: string
  /** The same, as an agent stores it. */
  readonly state: string
}

export async function signFounding(
  lab: Lab,
  operator: Operator,
  seedText: string,
  services: readonly string[],
  { password, others = [] }: FirstUsers,
): Promise<Founding> {
  const seed = parseSeed(seedText, 'the seed')
  const sealed = sealValue(
    hashPassword(password, 'sha512', { rounds: 5000 }, randomFraction),
    seed.discoverySecret,
  )
  const users = [
    'users:\n',
    `  ${LAB_USER}: {uid: ${uidFor(LAB_USER)}, password: "${sealed}"}\n`,
    ...others.map((name) => `  ${name}: {uid: ${uidFor(name)}}\n`),
  ].join('')
  // The keys, and so the seed's services, may be those of an earlier lab.
  const text = withSwitched(users, seed.services ?? [], services)
  const file = String(operator.config(text, 0))
  const { signed } = readSigned(file, SIGNED_FILE)
  if (signed === undefined) throw new Error('the first configuration is not signed')
  const { version, document: digest, date, signer } = signed.body
  const folder = join(lab.folder, 'founding')
  await storeDocuments(folder, nodeIdOf(seed.clusterId), [
    { version, digest, date, operator: seed.operator.body.name, key: nodeIdOf(signer), text },
  ])
  return { password, file, state: readFileSync(join(folder, 'desired'), 'utf8') }
}

/** Call it before the nodes get their seeds. */
export async function putFounding(
  nodes: readonly NodeDescription[],
  { password, file, state }: Founding,
): Promise<void> {
  say(`founding the cluster with the user ${LAB_USER}`)
  const first = nodes[0]?.container ?? ''
  await put(first, password, PASSWORD_FILE)
  await put(first, file, SIGNED_FILE)
  await Promise.all(nodes.map(({ container }) => put(container, state, `${STATE_FOLDER}/desired`)))
}

/** Hands in the signature if that is still due, as it is after an interrupted `make up` too. */
export async function completeFounding({ container }: NodeDescription): Promise<void> {
  const script = '[ ! -e "$0" ] || { cluster-os config apply "$0" && rm "$0"; }'
  const untilMs = Date.now() + GATE_OPEN_WITHIN_MS
  for (; ; await sleep(RETRY_MS)) {
    const nothrow = Date.now() < untilMs
    const { exitCode } = await $({
      nothrow,
    })`docker exec ${container} sh -c ${script} ${SIGNED_FILE}`
    if (exitCode === 0) return
  }
}
