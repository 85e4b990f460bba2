// Runs one target, by ansible-core or by us, as root in a fresh container without a network.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { awaitRunning, removeContainers } from '../../../lab/containers.ts'
import { ensureImage } from '../../../lab/image.ts'
import { currentRun, LABEL_PROJECT, LABEL_RUN, PROJECT, ROOT } from '../../../lab/site.ts'
import { cached, contentOf } from '../../../tooling/cache.ts'
import { $ } from '../../../tooling/command.ts'
import { replaceRefused } from './refusals.ts'
import type { Source } from './source.ts'
import { callsOf, ROLE_PLAYBOOK, WEB_TARGETS } from './targets.ts'

const BASE = 'debian13-targets'
const CALL_LIMIT_SECONDS = 3000
const EXIT_LOAD_ERROR = 65
const EXIT_TIMEOUT = 124
const RESULTS = 'results.jsonl'

const INVENTORY = `[testgroup]
testhost ansible_connection=local ansible_python_interpreter=/usr/bin/python3
`
const VARIABLES = '-e output_dir=/root/output -e httpbin_host=localhost'
const ENVIRONMENT = 'HOME=/root LANG=C.UTF-8 OUTPUT_DIR=/root/output ANSIBLE_ROLES_PATH=/targets'

const ANSIBLE = `ANSIBLE_PIPELINING=1 ANSIBLE_STDOUT_CALLBACK=results
  ANSIBLE_CALLBACK_PLUGINS=/callbacks
 ANSIBLE_LIBRARY=/ansible/source/test/support/integration/plugins/modules
  python3 -c 'import sys; sys.path.insert(0, "/ansible/site"); from ansible.cli.playbook import main; main()'`.replaceAll(
  '\n',
  '',
)
const OURS = '/node /checkout/agent/src/bin/cli.ts run --no-lease --output jsonl'

const WEB_SERVER = `cd /usr/local/share/ca-certificates
  openssl req -x509 -newkey rsa:2048 -nodes -keyout /root/web.key -out web.crt \
-subj /CN=localhost \\
    -addext subjectAltName=DNS:localhost
  update-ca-certificates
  gunicorn -D -b localhost:80 httpbin:app
  gunicorn -D -b localhost:443 --certfile $PWD/web.crt --keyfile /root/web.key httpbin:app
  for scheme in http https; do curl -fsS --retry 60 --retry-all-errors --retry-delay 1 $scheme://localhost/get; done`

/** The target removes python3-apt, which Ansible needs, and installs packages. Here they are empty. */
const APT_ARCHIVE = `cp -r /usr/lib/python3/dist-packages/apt* /usr/local/lib/python3.*/dist-packages
  mkdir /archive; cd /archive
  for name in hello tree; do
    mkdir -p $name/DEBIAN
    printf '%s\\n' "Package: $name" Version:2.0 Architecture:all Description:empty >$name/DEBIAN/control
    dpkg-deb -b $name .
  done
  dpkg-scanpackages . >Packages
  : >/etc/apt/sources.list
  echo 'deb [trusted=yes] file:/archive ./' >/etc/apt/sources.list.d/archive.list
  apt-get update`

/** The target expects package lists that are over 10 s old, as they are at Ansible's speed. */
const APT_PAUSE = `sed -i '/^- name: .* Test update_cache 1 (check mode)/i - command: sleep 11' /targets/apt/tasks/apt.yml`

const SETUPS: Readonly<Record<string, string>> = {
  apt: `${APT_ARCHIVE}; ${APT_PAUSE}`,
  dpkg_selections: APT_ARCHIVE,
}

/** Ansible's results, as JSON lines. They are cached, as they take ten times as long as ours. */
export async function runByAnsible(source: Source, target: string): Promise<string> {
  const callback = contentOf(join(import.meta.dirname, 'results.py'))
  const inputs = [
    source,
    await ensureImage(BASE),
    callback,
    ANSIBLE,
    setupOf(target),
    commandsOf(target, ''),
  ]
  const folder = await cached(`ansible-results/${target}`, inputs, (into) =>
    runTarget(source, target, ANSIBLE, into),
  )
  return join(folder, RESULTS)
}

/** Our results, as JSON lines. */
export async function runByUs(source: Source, target: string): Promise<string> {
  const folder = join(ROOT, '.cache/targets', target)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  await runTarget(source, target, OURS, folder)
  return join(folder, RESULTS)
}

function commandsOf(target: string, program: string): string[] {
  return callsOf(target).map((call) => {
    const [, exported = '', rest = ''] = /^((?:\w+=\S* )*)(.*)$/.exec(call) ?? []
    const inventory = rest.includes(' -i ') ? '' : '-i /targets/inventory'
    const limit = `timeout ${CALL_LIMIT_SECONDS} env ${ENVIRONMENT} ${exported}`
    return `cd /targets/${target}; ${limit} ${program} ${rest} ${inventory} ${VARIABLES}`
  })
}

function setupOf(target: string): string {
  const own = SETUPS[target] ?? (WEB_TARGETS.includes(target) ? WEB_SERVER : '')
  return `mkdir /root/output; ${own}`
}

async function runTarget(
  source: Source,
  target: string,
  program: string,
  folder: string,
): Promise<void> {
  const targets = join(folder, 'targets')
  mkdirSync(targets)
  await $({ cwd: source.targets })`cp -a ${target} setup_* prepare_* ${targets}`
  writeFileSync(join(targets, 'inventory'), INVENTORY)
  writeFileSync(join(targets, target, ROLE_PLAYBOOK), `- {hosts: testhost, roles: [${target}]}\n`)
  const container = await startContainer(source, target, targets)
  const localPath = (path: string): string => join(folder, resolve('/targets', target, path))
  try {
    await $`docker exec ${container} sh -ec ${setupOf(target)}`
    let results = ''
    for (const command of commandsOf(target, program)) {
      const call = () => $({ nothrow: true })`docker exec ${container} sh -c ${command}`
      let ran = await call()
      while (ran.exitCode === EXIT_LOAD_ERROR && replaceRefused(ran.stderr, localPath))
        ran = await call()
      if (ran.exitCode === EXIT_TIMEOUT) throw new Error(`${command} took too long`)
      const end = { event: 'exit', code: ran.exitCode, stderr: ran.stderr }
      results += `${ran.stdout}\n${JSON.stringify(end)}\n`
    }
    writeFileSync(join(folder, RESULTS), results)
  } finally {
    await removeContainers([container])
  }
}

async function startContainer(
  { ansible }: Source,
  target: string,
  targets: string,
): Promise<string> {
  const volumes = [
    `${targets}:/targets`,
    // Writable, for Python's compiled files.
    `${ansible}:/ansible`,
    `${join(import.meta.dirname, 'results.py')}:/callbacks/results.py:ro`,
    `${ROOT}:/checkout:ro`,
    `${process.execPath}:/node:ro`,
  ].map((volume) => `--volume=${volume}`)
  const systemd = `--env=container=docker --cgroupns=private --tmpfs=/run --tmpfs=/run/lock
    --cap-add=SYS_ADMIN --cap-add=NET_ADMIN --security-opt=seccomp=unconfined
    --security-opt=apparmor=unconfined`.split(/\s+/)
  const labels = [`--label=${LABEL_PROJECT}=${PROJECT}`, `--label=${LABEL_RUN}=${currentRun()}`]
  const image = await ensureImage(BASE)
  // A small share of the CPU, so that it starves no lab.
  const options = [
    '--network=none',
    '--cpu-shares=200',
    `--hostname=${target.replaceAll('_', '-')}`,
  ]
  const started =
    await $`docker run -d ${options} ${systemd} ${labels} ${volumes} ${image} /sbin/init`
  const container = started.stdout.trim()
  await $`docker exec ${container} ssh-keygen -A`
  await awaitRunning(container).catch(() => undefined)
  return container
}
