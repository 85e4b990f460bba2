// Goal: revoke lists each secret that the cluster does not replace. Method: a real agent on
// loopback. test/lab/lost-machine.test.ts runs the commands.
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import type { ConfigView } from '../../../agent/src/cluster/config/active-config.ts'
import { readSeed } from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { pause, systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { type Running, startAgent } from '../../cluster/agent/running.ts'
import { suite } from '../../harness.ts'
import { at, done, failed, WITH, withHome } from '../operator.ts'

const test = suite('cli/operator/known-secrets')
withHome(test)

const NODE = `ed25519:${createHash('sha256').update('a node').digest('hex')}`

let agent: Running
test.before.each(async () => {
  agent = await startAgent({ seed: readSeed(at('first.yml')) })
})
test.after.each(() => agent.stop())

const there = (words: string): Promise<string> => done(`${words} ${WITH} --socket ${agent.socket}`)
const commandsIn = (text: string): string[] => text.match(/(?<=^ {4}).*/gm) ?? []

/** The limit of the test ends this. */
async function untilActive(version: number): Promise<void> {
  while (((await agent.ask({ ask: 'config' })) as [ConfigView])[0].version !== version) {
    await pause(systemClock, 5)
  }
}

test('sealed values, passwords and valid seeds are listed, also those of a role that is off', async () => {
  const sealed = (await done('config seal HOME/pw')).trim()
  writeFileSync(
    at('cluster.yml'),
    `users:
  ada: {password: "${sealed}"}
  bob: {}
  cy: {password: "${sealed}", expires: "2020-01-01"}
roles:
  backup: {state: off, secrets: {password: "${sealed}", s3_key_id: "${sealed}", s3_secret: "${sealed}"}}
  jupyterhub: {state: off}
  kubernetes: {state: off}
  slurm: {state: off, secrets: {munge: "${sealed}", mail_password: "${sealed}"}}
`,
  )
  await there('config apply HOME/cluster.yml')
  await untilActive(1)
  assert.deepEqual(commandsIn(await there(`revoke ${NODE}`)), [
    'cluster-os seed revoke first',
    'cluster-os backup setup TARGET --credentials FILE',
    'cluster-os backup rotate-password',
    'cluster-os config set roles.slurm.secrets.munge "$(openssl rand -hex 32 | cluster-os config seal /dev/stdin)"',
    'cluster-os config set roles.slurm.secrets.mail_password "$(cluster-os config seal FILE)"',
    'for name in ada; do cluster-os user add $name --ask-user-password; done',
  ])
})

test("a site's role lists the secrets that never rotate, with its own command if it has one", async () => {
  mkdirSync(at('db'))
  writeFileSync(at('db/site.yml'), '- hosts: all\n')
  writeFileSync(
    at('db/role.yml'),
    `name: db
version: 1.0.0
secrets: {peers: {}, disk: {rotate: never}, token: {rotate: never, kind: base64}}
after_revoke: [{about: the disk's key, command: db-rekey, secrets: [disk]}]
`,
  )
  await there('deploy HOME/db --no-wait')
  await untilActive(1)
  const commands = commandsIn(await there('revoke --secrets')).filter((each) => /db/.test(each))
  assert.deepEqual(commands, [
    'db-rekey',
    'cluster-os config set roles.db.secrets.token "$(openssl rand -base64 32 | cluster-os config seal /dev/stdin)"',
  ])
})

test('without a member the revocation is written, and names the command for the list', async () => {
  const nowhere = `${WITH} --socket ${at('none')}`
  assert.match(await done(`revoke ${NODE} ${nowhere}`), /^written: [^]*revoke --secrets$/m)
  assert.match((await failed(`revoke --secrets ${nowhere}`)).hint ?? '', /--via/)
})

test.run()
