// (Campaign.) From a class list to the first login, on one node.
import assert from 'node:assert/strict'
import { quoteWords } from '../../agent/src/engine/connection/quote.ts'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { linksOf, PASSWORD } from './acceptance/students.ts'
import { put } from './agents.ts'
import { startBareHub } from './bare-hub.ts'
import { inBrowser, logIn } from './browser.ts'
import { Cluster } from './cluster.ts'
import { Environments } from './environments.ts'
import { classList } from './logins.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/invitations', { timeoutMs: 600_000, campaign: true })

const HUB = '--url https://hub.invalid'
/** The request that the hub's gate passes on. */
const REDEEM = `import pathlib, sys
from cluster_os import wire
request = {"ask": "set", "token": sys.argv[1], "password": sys.argv[2], "ssh_key": ""}
with wire.request_here(pathlib.Path("/run/cluster-os-logins/root.sock"), request) as users:
    users.result()`

const lab = new ServicesLab()
let links: string[] = []

const redeem = (student: number, password: string) =>
  lab.node.sh(quoteWords(['python3', '-c', REDEEM, links[student]?.split('#')[1] ?? '', password]))

const untilListed = (student: number, state: string): Promise<void> =>
  untilThere(lab.node, `cluster-os user list | grep '^student.${student} .* ${state} '`)

test.before(async () => {
  lab.cluster = await Cluster.start(1, 'users')
  await lab.cluster.join(lab.node)
  lab.operator = await Environments.on(lab.node, lab.cluster)
  await lab.cluster.ready('users')
  await put(lab.node, Buffer.from(classList(11)), '/root/class.csv')
  links = await linksOf(lab, `import /root/class.csv ${HUB}`)
})
test.after(() => lab.cluster.started.remove())

test('user list shows whose link is used, unused or expired', async () => {
  assert.match((await redeem(3, 'password')).stderr, /easy to guess/)
  for (const student of [1, 2]) assert.equal((await redeem(student, PASSWORD)).stderr, '')
  for (const student of [1, 2]) await untilListed(student, 'yes')
  await untilListed(3, 'link unused')
  await linksOf(lab, `invite student.1 ${HUB} --valid-for 1s`)
  await untilListed(1, 'link expired')
  const users = JSON.parse(await lab.node.read('cluster-os user list --json')) as Record<
    string,
    unknown
  >[]
  assert.deepEqual(
    users
      .filter(({ link }) => link === 'used')
      .map(({ name, hasPassword, isInvited }) => [name, hasPassword, isInvited]),
    [['student.2', false, true]],
  )
})

test('the hub takes the e-mail address for the login name, and says how to get a password', async () => {
  await redeem(5, PASSWORD)
  const url = await startBareHub(lab.node)
  await inBrowser(async (browser) => {
    const page = await logIn(browser, url, ' Student.5@example.edu', PASSWORD)
    assert.match(await page.innerText('nav'), /student\.5\s/)
    for (const address of ['student.5@other.edu', 'student.6@example.edu']) {
      const refused = await logIn(browser, url, address, PASSWORD)
      assert.match(await refused.innerText('form'), /Invalid login name.*invitation.*new link/s)
    }
  })
})

test.run()
