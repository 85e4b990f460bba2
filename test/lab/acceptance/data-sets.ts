// cluster-os data, as the operator and as a user.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness.ts'
import { overlayOf } from '../agents.ts'
import { runCell } from '../kubernetes.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

const DATA = '/opt/cluster-os/data'
const WAIT = '--wait --timeout 10m'

const write = (text: string): string => `umask 077; mkdir -p 'set/a b'; echo ${text} >'set/a b/é'`

const readInJob = (lab: ServicesLab, name: string, nodes: number): Promise<string> =>
  lab.as('other', `srun -N${nodes} --constraint=data_${name} cat '${DATA}/${name}/a b/é'`)

async function add(lab: ServicesLab, text: string, flags = ''): Promise<string> {
  await lab.node.read(`cd /root; ${write(text)}`)
  return lab.operate(`data add words /root/set ${flags} ${WAIT}`)
}

async function untilGone(lab: ServicesLab): Promise<void> {
  const isGone = `! grep -q DATA-words /proc/mounts && ! ls ${DATA} | grep -q words`
  for (const node of lab.nodes) await untilThere(node, isGone)
}

export function dataSetTests(test: Suite, lab: ServicesLab): void {
  test('data: jobs and a notebook read a folder, and the notebook knows the nodes by name', async () => {
    assert.match(await add(lab, 'one'), /every user can read it at \/opt\/cluster-os\/data\/words;/)
    assert.equal(await readInJob(lab, 'words', 3), 'one\none\none')
    assert.notEqual((await lab.tryAs('demo', `touch ${DATA}/words/x`)).exitCode, 0)
    assert.match(await lab.as('demo', 'cluster-os data list'), /^words +\w+ +in use +3\/3 .* all$/m)
    assert.doesNotMatch(await lab.node.read('cluster-os env list'), /words/)
    const cell = `import socket\nprint(socket.gethostbyname("node2"), *open("${DATA}/words/a b/é"))`
    const inPod = await runCell(lab.node, 'kubernetes', cell, false)
    assert.equal(inPod.trim(), `${await overlayOf(lab.nodes[1])} one`)
    await lab.operate(`data remove words ${WAIT}`)
    await untilGone(lab)
  })
}

export function dataVersionTests(test: Suite, lab: ServicesLab): void {
  test('data: versions, a rollback, a packed file and a group of nodes', async () => {
    await add(lab, 'one')
    assert.match(await add(lab, 'one'), /already active/)
    await lab.node.read(
      `cd /root; ${write('two')}; rm -f words.data; cluster-os data build words set`,
    )
    await lab.operate(`data add words /root/words.data ${WAIT}`)
    assert.equal(await readInJob(lab, 'words', 1), 'two')
    await lab.operate(`data rollback words ${WAIT}`)
    assert.equal(await readInJob(lab, 'words', 1), 'one')
    const { stderr } = await lab.operator.operate('data add words /root/set --group none')
    assert.match(stderr, /has no group none/)
    await lab.operator.configure(['groups', 'big'], '{nodes: [node2, node3]}')
    await add(lab, 'three', '--group big')
    assert.equal(await readInJob(lab, 'words', 2), 'three\nthree')
    await lab.node.read(
      `! grep DATA-words /proc/mounts && ! sinfo -h -n node1 -o %f | grep data_words`,
    )
    assert.match(await lab.node.read('cluster-os data list'), /in use +2\/2 .* big$/m)
    await lab.operate(`data remove words ${WAIT}`)
    await untilGone(lab)
  })

  test('data: a file that would fill the disks is refused before anything is copied', async () => {
    await lab.node.read(`cd /root; ${write('one')}; rm -f *.data; cluster-os data build words set
      cp words.data huge.data; truncate -s 8T huge.data; tail -c 4096 words.data >>huge.data`)
    const { stderr } = await lab.operator.operate('data add words /root/huge.data')
    await lab.node.read('rm /root/huge.data')
    assert.match(stderr, /free on each node, but node1 has .*, node2 has /)
  })

  test('data: a user adds their own, within their limit and their rights', async () => {
    const added = `${write('mine')}; cluster-os data add words set 2>&1`
    assert.match(await lab.as('demo', added, lab.nodes[1]), /^demo\/words\/\w+ is in use$/m)
    await lab.as('demo', 'cluster-os data share words --public')
    assert.equal(await readInJob(lab, 'demo.words', 3), 'mine\nmine\nmine')
    assert.match(await lab.as('demo', added), /the folder is unchanged/)
    const refusal = async (script: string): Promise<string> =>
      (await lab.tryAs('demo', `cd $(mktemp -d); ${script}; cluster-os data add bad .`)).stderr
    assert.match(await refusal('truncate -s 21G big'), /has more than the 20.0 GiB/)
    assert.match(await refusal('ln -s /etc/shadow'), /shadow: Permission denied/)
    const { stderr } = await lab.tryAs('other', 'cluster-os data remove demo/words')
    assert.match(stderr, /demo\/words belongs to demo/)
    await lab.operate(`data remove demo.words ${WAIT}`)
    await untilGone(lab)
  })
}
