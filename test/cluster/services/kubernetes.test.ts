// The Python of the role kubernetes without a lab: the choice of servers, and k3s' download and
// configuration. The release is a folder of two small text files; nothing stands in for k3s.
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { ROOT } from '../../../lab/site.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/services/kubernetes')

async function python(program: string, input: unknown): Promise<unknown> {
  const head = 'import json, sys\ngiven = json.loads(sys.argv[1])\n'
  const { stdout } = await promisify(execFile)(
    'python3',
    ['-Bc', head + program, JSON.stringify(input)],
    { cwd: join(ROOT, 'tasks/kubernetes'), env: { ...process.env, no_proxy: '*' } },
  )
  return JSON.parse(stdout)
}

// Each letter is a node, and a capital one a working server. `down` and `lost` name nodes.
const PLAN = `
from cluster_kube.planner import next_plan
from cluster_kube.view import Node, Plan, View
answers = []
for nodes, servers, down, lost, leaving in given:
    def node(letter):
        name = letter.lower()
        values = {"able": True, "leaving": name in leaving, "cluster": "0" * 16 if name in servers else "",
                  "serving": "0" * 16 + "/0" if letter.isupper() else ""}
        return Node(name, name, "", name not in down + lost, values)
    known = {letter.lower(): node(letter) for letter in nodes}
    view = View(next(iter(known.values())), known, None, frozenset(set(servers) - set(known)))
    plan = Plan("0" * 16, "k3s", 1, 0, tuple(servers), True) if servers else None
    after = next_plan(view, plan, "k3s", set(lost))
    answers.append("".join(after.servers) + "!" * (after.cluster != "0" * 16))
print(json.dumps(answers))
`

type Case = readonly [nodes: string, servers: string, down: string, lost: string, leaving: string]

/** `!`: a new cluster is founded. */
const CASES: readonly (readonly [why: string, Case, next: string])[] = [
  ['the first node that is up founds', ['abc', '', 'a', '', ''], 'b!'],
  ['two members have one server', ['Ab', 'a', '', '', ''], 'a'],
  ['three grow one at a time', ['Abc', 'a', '', '', ''], 'ab'],
  ['not to an even number', ['Abc', 'a', 'c', '', ''], 'a'],
  ['not while one is joining', ['Abc', 'ab', '', '', ''], 'ab'],
  ['six members keep three', ['ABCdef', 'abc', '', '', ''], 'abc'],
  ['seven grow to five', ['ABCdefg', 'abc', '', '', ''], 'abcd'],
  ['not while a server is down', ['ABCdefg', 'abc', 'c', '', ''], 'abc'],
  ['a lost server goes before its heir comes', ['ABCd', 'abc', '', 'a', ''], 'bc'],
  ['and stays without an heir', ['ABC', 'abc', '', 'a', ''], 'abc'],
  ['nothing changes without a quorum', ['ABCde', 'abc', '', 'ab', ''], 'abc'],
  ['a dead only server is waited for', ['Ab', 'a', '', 'a', ''], 'a'],
  ['a revoked server goes', ['BC', 'abc', '', '', ''], 'bc'],
  ['the only server hands over first', ['Ab', 'a', '', '', 'a'], 'ab'],
  ['and then goes', ['AB', 'ab', '', '', 'a'], 'b'],
  ['with all servers revoked it starts again', ['b', 'a', '', '', ''], 'b!'],
]

test('the leader makes one safe change of the servers at a time', async () => {
  const answers = (await python(
    PLAN,
    CASES.map(([, given]) => given),
  )) as string[]
  assert.deepEqual(
    CASES.map(([why], at) => `${why}: ${answers[at]}`),
    CASES.map(([why, , next]) => `${why}: ${next}`),
  )
})

const CONFIG = `
from cluster_kube.k3s import config_of
from cluster_kube.view import Node
me, other = Node("", "node2", "10.77.0.2", True), Node("", "node1", "10.77.0.1", True)
kinds = (True, None), (True, other), (False, other)
print(json.dumps([config_of(me, *each, given) for each in kinds]))
`

test("k3s' first server, further server and agent get their configuration, and no token is in it", async () => {
  const state = '/var/lib/cluster-os-kubernetes'
  const node = {
    'node-name': 'node2',
    'node-ip': '10.77.0.2',
    'flannel-iface': 'cos0',
    'kubelet-arg': ['system-reserved=cpu=6,memory=12000Mi'],
  }
  const server = {
    ...node,
    'token-file': `${state}/server/token`,
    'agent-token-file': `${state}/agent-token`,
    disable: ['traefik', 'servicelb', 'local-storage', 'metrics-server'],
  }
  const joining = { server: 'https://10.77.0.1:6443' }
  assert.deepEqual(await python(CONFIG, { reserved_cpus: 6, reserved_mb: 12_000 }), [
    { ...server, 'cluster-init': true },
    { ...server, ...joining },
    { ...node, 'token-file': `${state}/agent-token`, ...joining },
  ])
})

const DOWNLOAD = `
import pathlib, tempfile
from cluster_kube.k3s_release import Failure, download
with tempfile.TemporaryDirectory() as folder:
    try:
        print(json.dumps([path.read_text() for path in download(given, "arm64", pathlib.Path(folder))]))
    except Failure as error:
        print(json.dumps(str(error)))
`

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex')

test('a release is checked by its list or by the configuration, and a failure names two ways out', async () => {
  const files = { 'k3s-arm64': 'first', 'k3s-airgap-images-arm64.tar.zst': 'second' }
  const list = Object.entries(files).map(([name, text]) => `${sha256(text)}  ${name}\n`)
  const served = new Map(Object.entries({ ...files, 'sha256sum-arm64.txt': list.join('') }))
  const server = createServer(({ url = '' }, answer) => {
    const text = served.get(url.replace('/v1.34.9%2Bk3s1/', ''))
    answer.writeHead(text === undefined ? 404 : 200).end(text)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const got = (more: object) =>
    python(DOWNLOAD, { url, version: 'v1.34.9+k3s1', sha256: {}, ...more })
  try {
    assert.deepEqual(await got({}), ['first', 'second'])
    const pinned = { sha256: { 'k3s-arm64': sha256('other') } }
    assert.match(String(await got(pinned)), /^k3s-arm64 has the wrong SHA-256/)
    assert.match(String(await got({ version: 'v9' })), /404.*as artifacts.*distribution: upstream$/)
    served.set('k3s-airgap-images-arm64.tar.zst', 'damaged')
    assert.match(String(await got({})), /images-arm64.tar.zst has the wrong SHA-256/)
  } finally {
    server.close()
  }
})

test.run()
