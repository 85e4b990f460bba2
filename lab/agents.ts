// Installs agents on the lab's nodes: the release package, and a seed for a cluster that is created
// with the operator's own commands.
import { spawnSync } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { PROGRAMS } from '../agent/src/cli/common/program-digest.ts'
import { AGENT_SOCKET } from '../agent/src/cluster/node/live-inventory.ts'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { $ } from '../tooling/command.ts'
import type { NodeDescription } from './node.ts'
import { type Lab, ROOT } from './site.ts'

const SEED = '/etc/cluster-os/seed.yml'
const JOINED = '/var/lib/cluster-os/identity/cluster'

export { ensurePackage } from '../tooling/node-package.ts'

export const labDistribution = (): string => process.env['KUBERNETES'] || 'upstream'

/** The same package as a later version, whose programs and built-in role are others to the byte. */
export async function newerPackage(deb: string, folder: string): Promise<string> {
  const [tree, file] = [join(folder, 'newer'), join(folder, 'newer.deb')]
  await $`dpkg-deb -R ${deb} ${tree}`
  const lib = join(tree, 'usr/lib/cluster-os')
  const hash = createHash('sha256')
  for (const name of PROGRAMS) {
    const program = join(lib, name)
    writeFileSync(program, `${readFileSync(program, 'utf8')}\n// newer\n`)
    hash.update(readFileSync(program))
  }
  writeFileSync(join(lib, 'digest'), `${hash.digest('hex')}\n`)
  appendFileSync(join(tree, 'usr/share/cluster-os/playbooks/mesh.yml'), '# newer\n')
  const control = join(tree, 'DEBIAN/control')
  writeFileSync(control, readFileSync(control, 'utf8').replace(/^Version: .*$/m, '$&+newer'))
  // `upgrade` distinguishes packages by this list.
  await $({ cwd: tree })`find usr -type f -exec md5sum {} + > DEBIAN/md5sums`
  await $`dpkg-deb --root-owner-group -Zgzip -z1 --build ${tree} ${file}`
  return file
}

/** What an operator of the lab's cluster has: a home with its keys, made at the first call. */
export class Operator {
  readonly #home: string
  readonly #password: string
  readonly #main: string

  /**
   * `services`: what a new cluster has on, as `cluster init --services` takes it. `checkout` has the
   * command that the operator runs.
   */
  constructor(lab: Lab, name = 'operator', services = 'none', checkout = ROOT) {
    this.#main = join(checkout, 'agent/src/bin/cli.ts')
    this.#home = join(lab.folder, name)
    this.#password = join(this.#home, 'password')
    if (existsSync(this.#password)) return
    mkdirSync(this.#home, { recursive: true, mode: 0o700 })
    writeFileSync(this.#password, `${randomBytes(16).toString('hex')}\n`, { mode: 0o600 })
    const kubernetes = ['--kubernetes', labDistribution()]
    const own = /all|kubernetes/.test(services) ? kubernetes : []
    this.#call(['cluster', 'init', '--name', 'lab', '--services', services, ...own])
  }

  /** The text of a new seed. */
  seed(name: string, options: readonly string[] = []): string {
    const file = join(this.#home, `${name}.yml`)
    this.#call(['seed', 'create', name, '-o', file, '--force', ...options])
    return readFileSync(file, 'utf8')
  }

  /** Signs a revocation; the statement's bytes. */
  revoke(args: readonly string[]): Buffer {
    const said = this.#call(args)
    const path = /\S+\.statement/.exec(said)?.[0]
    if (path === undefined) throw new Error(`no statement was written: ${said}`)
    return readFileSync(path)
  }

  /** Builds and signs the bundle of a role; its file and its digest. */
  bundle(folder: string): { readonly file: string; readonly digest: string } {
    const file = join(this.#home, `${basename(folder)}.bundle`)
    this.#call(['bundle', 'build', folder, '--force', '-o', file], [])
    this.#call(['bundle', 'sign', file])
    return { file, digest: createHash('sha256').update(readFileSync(file)).digest('hex') }
  }

  /** The content of a file, sealed for the configuration. */
  seal(file: string): string {
    return this.#call(['config', 'seal', file], []).trim()
  }

  /** Signs a configuration that replaces the given version; returns the file for a member. */
  config(text: string, replaces: number): Buffer {
    const file = join(this.#home, 'desired.yml')
    writeFileSync(file, text)
    // An earlier lab may have signed this version, and an agent on this machine is not the lab's.
    const offline = ['--force', '--socket', '/nonexistent']
    const said = this.#call(['config', 'apply', file, '--replaces', String(replaces), ...offline])
    return readFileSync(/^written: (.+)$/m.exec(said)?.[1] ?? '')
  }

  /**
   * Puts its own key into the home of a node's root, and not that of the cluster; gives the words
   * that name its password.
   */
  async moveTo(container: string): Promise<string[]> {
    const files = ['.cluster-os', basename(this.#password)]
    const { stdout } =
      await $`tar -C ${this.#home} --exclude=${'root*.key'} -c ${files} | base64 -w 0`
    await $({ input: stdout })`docker exec -i ${container} sh -c ${'base64 -d | tar -x -C /root'}`
    return ['--password-file', `/root/${basename(this.#password)}`]
  }

  #call(args: readonly string[], signing = ['--password-file', this.#password]): string {
    const words = [this.#main, ...args, ...signing]
    const ended = spawnSync(process.execPath, words, {
      encoding: 'utf8',
      env: { ...process.env, HOME: this.#home },
    })
    if (ended.status === 0) return ended.stdout
    throw new ClusterError('LAB', `cluster-os ${args.join(' ')} failed: ${ended.stderr.trim()}`)
  }
}

/**
 * Puts a seed and the package on a node; the agent starts with it. It makes no tunnels unless
 * asked: most tests need none, and ten nodes on one machine that renew theirs at each change are
 * slow.
 */
export async function installAgent(
  container: string,
  deb: string,
  seed?: string,
  makesMesh = false,
): Promise<void> {
  if (seed !== undefined) await putSeed(container, seed)
  if (!makesMesh) await put(container, 'mesh: no\n', '/etc/cluster-os/agent.yml')
  const install =
    'cat > /root/agent.deb && dpkg -i /root/agent.deb >/dev/null && rm /root/agent.deb'
  await $({ input: readFileSync(deb) })`docker exec -i ${container} sh -c ${install}`
}

export function putSeed(container: string, seed: string): Promise<void> {
  return put(container, seed, SEED)
}

export async function put(container: string, text: string, path: string): Promise<void> {
  const command = `umask 077; mkdir -p ${dirname(path)} && cat > ${path}`
  await $({ input: text })`docker exec -i ${container} sh -c ${command}`
}

/** Nodes that have not joined. A member would keep a new seed, and `status` would warn of it. */
export async function nonMembers(nodes: readonly NodeDescription[]): Promise<NodeDescription[]> {
  const found = await Promise.all(
    nodes.map(async (node) => {
      const asked = await $({ nothrow: true })`docker exec ${node.container} test -e ${JOINED}`
      return asked.exitCode === 0 ? [] : [node]
    }),
  )
  return found.flat()
}

const SHARED = 'usr/share/cluster-os/'

/** Nodes whose program or playbooks are not those of the package. */
export async function nodesWithout(
  deb: string,
  nodes: readonly NodeDescription[],
): Promise<NodeDescription[]> {
  const program =
    await $`dpkg-deb --fsys-tarfile ${deb} | tar -xO ${PROGRAMS.map((name) => `./usr/lib/cluster-os/${name}`)} | sha256sum`
  const playbooks = await $`dpkg-deb --info ${deb} md5sums | grep ${SHARED}`
  const wanted = `${program.stdout.split(' ')[0]}\n${playbooks.stdout}`
  const script = `cluster-os version --digest; grep ${SHARED} /var/lib/dpkg/info/cluster-os.md5sums`
  const found = await Promise.all(
    nodes.map(async (node) => {
      const asked = await $({ nothrow: true })`docker exec ${node.container} sh -c ${script}`
      return asked.stdout === wanted ? [] : [node]
    }),
  )
  return found.flat()
}

type Nodes = readonly Pick<NodeDescription, 'container'>[]

/** When systemd started the last of their agents, in milliseconds since 1970. */
export function lastStartMs(nodes: Nodes): Promise<number> {
  const shown = 'systemctl show --timestamp=us+utc -P ExecMainStartTimestamp cluster-os.service'
  return latestMs(nodes, `date -d "$(${shown})" +%s.%N`)
}

/** When the last of them learnt of its last member, likewise. */
export function lastListedMs(nodes: Nodes): Promise<number> {
  const journal = 'journalctl -u cluster-os -o short-unix'
  return latestMs(nodes, `${journal} | grep ': member: is alive ' | tail -n 1`)
}

/** What the script prints on each begins with seconds since 1970. */
async function latestMs(nodes: Nodes, script: string): Promise<number> {
  const said = await Promise.all(
    nodes.map(({ container }) => $`docker exec ${container} sh -c ${script}`),
  )
  return Math.max(...said.map(({ stdout }) => Number.parseFloat(stdout) * 1000))
}

/** What `cluster-os members` asks, for a fraction of the work of starting it. */
const ASK_MEMBERS = `perl -MSocket -e 'socket(S, AF_UNIX, SOCK_STREAM, 0);
  connect(S, pack_sockaddr_un("${AGENT_SOCKET}")) or exit 1;
  alarm 10; syswrite S, qq({"ask":"members"}\\n); print <S>'`

/** Waits until every node lists all of them as alive. */
export async function awaitMembers(
  nodes: readonly NodeDescription[],
  limitMs: number,
): Promise<void> {
  const names = nodes
    .map(({ name }) => name)
    .toSorted()
    .join(', ')
  const startMs = performance.now()
  for (;;) {
    const listed = await Promise.all(nodes.map(({ container }) => listedOn(container)))
    if (listed.every((list) => list === names)) return
    if (performance.now() - startMs > limitMs) {
      const lists = listed.map((list, at) => `${nodes[at]?.name}: ${list || 'nobody'}`)
      const isOut = ({ name }: NodeDescription): boolean =>
        listed.filter((list) => list.split(', ').includes(name)).length < 2
      const out = nodes.filter(isOut).map(({ container }) => container)
      const again =
        out.length === 0 || nodes.length === 1
          ? ''
          : `; a revoked node stays out until it is recreated: docker rm -f ${out.join(' ')}; make up`
      throw new ClusterError('LAB', `not every agent lists all: ${lists.join('; ')}`, {
        hint: `make logs shows their journals; cluster-os doctor on a node says more${again}`,
      })
    }
    await sleep(200)
  }
}

async function listedOn(container: string): Promise<string> {
  const asked = await $({ nothrow: true })`docker exec ${container} sh -c ${ASK_MEMBERS}`
  if (asked.exitCode !== 0) return ''
  const members = asked.stdout
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as { hostname: string; state: string })
  return members
    .filter(({ state }) => state === 'alive')
    .map(({ hostname }) => hostname)
    .toSorted()
    .join(', ')
}
