// Dask and Ray, started as docs/use/jobs.md shows, serve their own user and no other.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { ROOT } from '../../../lab/site.ts'
import type { Suite } from '../../harness.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

const USERS = ['dora', 'nils']
const example = (path: string): string => readFileSync(join(ROOT, 'examples', path), 'utf8')
const python = (code: string): string => `module load ray; python -c ${quoteWord(code)}`

/** Ends a program that has its cluster: it names the address, and waits for the test. */
const hold = (address: string): string => `
import pathlib, time
pathlib.Path("address").write_text(${address})
while pathlib.Path("address").exists(): time.sleep(1)`

const DASK = `from dask_jobqueue import SLURMCluster
cluster = SLURMCluster(cores=1, memory="1GB", n_workers=1)
cluster.wait_for_workers(1)
nodes = [cluster.scheduler, *cluster.scheduler.workers.values()]
ports = [cluster.scheduler.http_server.port, nodes[1].services["dashboard"]]
hosts = [each.address.rpartition(":")[0].replace("tls", "http") for each in nodes]
open("pages", "w").write(" ".join(f"{h}:{p}/health" for h, p in zip(hosts, ports)))${hold('cluster.scheduler_address')}
cluster.close()`

const askDask = (at: string, more = ''): string =>
  python(`from distributed import Client, Security
print(Client("${at}", ${more}).submit(abs, -7).result())`)

/** Both tools look up their route to the internet, and Ray would ask the clouds where it runs. */
const NO_CALLS_OUT = `nft -f - <<'END'
table inet no_calls_out { chain output { type filter hook output priority 0;
  meta skuid { ${USERS.join(', ')} } ip daddr != { 10.0.0.0/8, 127.0.0.0/8, 172.29.0.0/16 } reject; }; }
END`

/** Runs `use` with the address that dora's program has written. */
async function whileServing(lab: ServicesLab, use: (address: string) => Promise<void>) {
  await untilThere(lab.node, 'test -s ~dora/address || ! tail -n 3 ~dora/*.out')
  try {
    await use(await lab.node.read('cat ~dora/address'))
  } finally {
    await lab.node.read('rm ~dora/address')
  }
  await untilThere(lab.node, 'test -z "$(squeue -hu dora)"')
}

/** Those of the scheduler and of the worker answer dora on one node, and nobody else. */
async function assertOwnDashboards(lab: ServicesLab): Promise<void> {
  for (const url of (await lab.node.read('cat ~dora/pages')).split(' ')) {
    const curl = `curl -s --noproxy '*' -o /dev/null -w '%{http_code}' ${url}`
    const codes = (user: string) => Promise.all(lab.nodes.map((node) => lab.as(user, curl, node)))
    assert.deepEqual((await codes('dora')).toSorted(), ['200', '403', '403'])
    assert.deepEqual(await codes('nils'), ['403', '403', '403'])
  }
}

export function toolKeyTests(test: Suite, lab: ServicesLab): void {
  test('tool keys: two users have an environment with Ray and Dask', async () => {
    const file = await lab.operator.write(`${example('ray/environment.yml')}  - dask-jobqueue\n`)
    await lab.operator.operated(`env add ray ${file}`)
    for (const name of USERS) await lab.operate(`user add ${name} --wait`)
    for (const node of lab.nodes) await node.read(NO_CALLS_OUT)
    for (const name of USERS) await lab.as(name, 'echo {} >ray_bootstrap_config.yaml')
  })

  test("tool keys: Dask refuses another user's client", async () => {
    await lab.as('dora', `{ ${python(DASK)}; } >dask.out 2>&1 &`)
    await whileServing(lab, async (address) => {
      assert.equal(await lab.as('dora', askDask(address), lab.nodes[1]), '7')
      await assertOwnDashboards(lab)
      // The certificate is no secret, so the scheduler itself has to refuse.
      const certificate = await lab.as('dora', 'openssl x509 -in .config/dask/cluster-os.pem')
      await lab.as('nils', `echo '${certificate}' >dora.pem`)
      for (const [at, security] of [
        [address, 'None'],
        [address, 'Security(tls_ca_file="dora.pem")'],
        [address.replace('tls:', 'tcp:'), 'Security(require_encryption=False)'],
      ] as const) {
        const { stdout, stderr } = await lab.tryAs('nils', askDask(at, `security=${security}`))
        assert.equal(stdout, '')
        assert.match(stderr, /CommClosedError|Timed out trying to connect/)
      }
    })
  })

  test("tool keys: Ray refuses another user's client", async () => {
    const program = example('ray/primes.py') + hold('os.environ["RAY_ADDRESS"]')
    const files = `echo ${quoteWord(program)} >primes.py; echo ${quoteWord(example('ray/primes.sbatch'))} >job`
    await lab.as('dora', `${files}; sbatch -o primes.out job`)
    await whileServing(lab, async (address) => {
      assert.match(await lab.node.read('cat ~dora/primes.out'), /^49098 primes/m)
      const ask = `module load ray; ray status --address ${address}`
      assert.match(await lab.as('dora', ask), /CPU/)
      for (const mode of ['token', 'disabled']) {
        const { stdout, stderr } = await lab.tryAs('nils', `export RAY_AUTH_MODE=${mode}; ${ask}`)
        assert.doesNotMatch(stdout, /CPU/)
        assert.match(stderr, /authenticat/i)
      }
    })
  })

  test('tool keys: the users and their environment are removed', async () => {
    for (const node of lab.nodes) await node.read('nft delete table inet no_calls_out')
    await lab.operate(`user remove ${USERS.join(' ')}`)
    await lab.operator.operated('env remove ray')
    await lab.node.read(`rm -rf /shared/home/{${USERS.join()}}`)
  })
}
