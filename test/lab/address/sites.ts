// Each kind of site: an invitation and SSH work under one name while the PC behind it is dead.
import assert from 'node:assert/strict'
import { withSetting } from '../../../agent/src/cli/config/config-edit.ts'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import { bringBack } from '../acceptance/deaths.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { put } from '../agents.ts'
import { converge } from '../kubernetes.ts'
import type { TestNode } from '../nodes.ts'
import { untilThere } from '../wait.ts'
import { type Campus, HUB_NAME } from './campus.ts'

const USER = 'newcomer'
const PASSWORD = 'a long password'

export const spareAddress = (lab: ServicesLab): string => lab.node.ipv4.replace(/\d+$/, '240')

/** Runs `work` with these settings. At the top level, they would run every role again. */
export async function withSettings(
  lab: ServicesLab,
  vars: Readonly<Record<string, string>>,
  work: () => Promise<void>,
): Promise<void> {
  const paths = ['address', 'jupyterhub'].flatMap((role) =>
    Object.keys(vars).map((name) => ['roles', role, 'vars', name]),
  )
  const change = async (isSet: boolean): Promise<void> => {
    let text = `${await lab.node.read('cluster-os config show')}\n`
    for (const path of paths)
      text = withSetting(text, path, isSet ? vars[path[3] ?? ''] : undefined)
    await lab.operator.operated(`config apply --force ${await lab.operator.write(text)}`)
  }
  await change(true)
  try {
    await work()
  } finally {
    await change(false)
  }
}

export async function whileDead(lab: ServicesLab, node: TestNode, work: () => Promise<void>) {
  await lab.cluster.kill(node)
  try {
    await work()
  } finally {
    await bringBack(lab, node)
    await untilThere(node, 'cluster-os status >/dev/null')
    await converge(node)
  }
}

/** Gives the invitation's links. `ssh`: the command that `cluster-os address` has to print. */
async function survive(lab: ServicesLab, campus: Campus, url: string, ssh: string) {
  await put(lab.node, Buffer.from(await campus.read('cat key.pub')), '/root/newcomer.pub')
  await lab.operate(`user add ${USER} --ssh-key /root/newcomer.pub`)
  await lab.operate(`user invite ${USER} --out /root/newcomer.csv --force --wait`)
  const links = (await lab.node.read('cat /root/newcomer.csv')).match(/https:[^"]+/g) ?? []
  const [link = '', ...others] = links
  assert.ok(link.startsWith(`${url}/hub/invite#`), link)
  assert.ok((await lab.node.read('cluster-os status')).includes(` ${url}`))
  assert.ok((await lab.node.read('cluster-os banner')).includes(`ready: ${url}\n`))
  assert.ok((await lab.operate('address')).includes(`shell: ${ssh} `))
  await campus.trust(url)
  for (const each of links) await campus.follow(each)
  const login = (checking: string): string =>
    `${ssh.replace('USER', USER)} -i key -o BatchMode=yes -o ConnectTimeout=5 ` +
    `-o StrictHostKeyChecking=${checking} hostname`
  await campus.read('rm -f .ssh/known_hosts')
  await untilThere(campus, login('accept-new'))
  const reached = await campus.read(login('yes'))
  const victim = lab.nodes.find(({ name }) => name === reached) ?? assert.fail(reached)
  await whileDead(lab, victim, async () => {
    await campus.follow(link, USER, PASSWORD)
    await untilThere(campus, login('yes'))
  })
  await lab.operate(`user remove ${USER}`)
  return others
}

export function siteTests(test: Suite, lab: ServicesLab, campus: () => Campus): void {
  test('site with nothing: a name in .local, and two links without it', async () => {
    const [, name] = /^name: (cluster-\w{6}\.local)$/m.exec(await lab.operate('address')) ?? []
    const others = await survive(lab, campus(), `https://${name}`, `ssh -p 222 USER@${name}`)
    const hosts = new Set(others.map((each) => new URL(each).host))
    assert.equal(lab.nodes.filter(({ ipv4 }) => hosts.has(ipv4)).length, 2)
  })

  test('site with a DNS name: it lists three PCs', () =>
    withSettings(lab, { hub_name: HUB_NAME }, async () => {
      const records = (await lab.operate('address')).match(/(?<=hub\.campus\.test\. A )\S+/g) ?? []
      assert.equal(records.length, 3)
      await campus().pointNameAt(records)
      const ssh = `ssh -p 222 USER@${HUB_NAME}`
      assert.deepEqual(await survive(lab, campus(), `https://${HUB_NAME}`, ssh), [])
    }))

  test("site with a spare address: it moves, and users' ports and nodes' keys stay off it", () => {
    const address = spareAddress(lab)
    return withSettings(lab, { lan_address: address, hub_name: 'physics.local' }, async () => {
      const holder = await lab.cluster.leaderOf('address')
      const keyAt = (host: string) =>
        campus().read(`ssh-keyscan -qt ed25519 ${host} | cut -d' ' -f3`)
      const own = await holder.read("cut -d' ' -f2 /etc/ssh/ssh_host_ed25519_key.pub")
      assert.equal(await keyAt(holder.ipv4), own)
      assert.notEqual(await keyAt(address), own)
      await holder.read('systemd-run -qGu own-port --uid demo python3 -m http.server -d /none 8124')
      try {
        await untilThere(holder, `curl -so /dev/null http://${holder.ipv4}:8124`)
        for (const from of [holder, lab.othersOf(holder)[0], campus()]) {
          assert.equal((await from.sh(`curl -sm 2 http://${address}:8124`)).exitCode, 28)
        }
      } finally {
        await holder.read('systemctl stop own-port')
      }
      await campus().read(`curl -fskm 20 https://${address}:30443/hub/health`)
      const others = await survive(lab, campus(), 'https://physics.local', 'ssh USER@physics.local')
      assert.deepEqual(
        others.map((each) => new URL(each).host),
        [address],
      )
    })
  })

  test("slips: another machine's address and name are not taken from it", async () => {
    const { ipv4 } = campus()
    const name = `${await campus().read('hostname')}.local`
    const vars = quoteWord(JSON.stringify({ lan_address: ipv4, hub_name: name }))
    try {
      await lab.operate(`config set roles.address.vars ${vars} --no-wait`)
      await untilThere(lab.node, `cluster-os status | grep 'has lan_address ${ipv4}'`)
      await untilThere(
        lab.node,
        `cluster-os status | grep '${name} belongs to the machine ${ipv4}'`,
      )
      await untilThere(lab.node, `cluster-os status | grep '^ *https://cluster-.*[.]local, or '`)
      for (const node of lab.nodes)
        assert.equal(await node.read(`ip route show table local ${ipv4}`), '')
    } finally {
      await lab.operator.operated("config set roles.address.vars '{}'")
    }
  })
}
