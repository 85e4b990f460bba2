// Every option of every command has a line of help, and is refused where it means nothing.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { OPTIONS } from '../../agent/src/cli/common/options.ts'
import { INTERNAL } from '../../agent/src/cli/tools/help-topics.ts'
import { suite } from '../harness.ts'
import { callCli } from './call.ts'

const test = suite('cli/options')

const SOURCES = resolve(import.meta.dirname, '../../agent/src')

for (const [command, options] of Object.entries(OPTIONS)) {
  test(`${command}: every option has one line of its own in the help`, () => {
    const seen = new Set<string>()
    for (const [flags, about] of options) {
      assert.ok(
        about.length >= 10 && about.length <= 75 && !about.endsWith('.'),
        `${flags} ${about}`,
      )
      for (const [flag] of flags.matchAll(/(?<![\w-])--?[a-zA-Z][a-z0-9-]*/g)) {
        assert.ok(!seen.has(flag), `${command} has ${flag} twice`)
        seen.add(flag)
      }
    }
  })
}

test('help tells no default for what is switched off', async () => {
  const { stdout } = await callCli(['run', '--help'])
  assert.match(stdout, /--no-lease +do not lock the hosts/)
  assert.doesNotMatch(stdout, /default: true/)
})

test('the page of commands names each, and no other', async () => {
  const page = readFileSync(resolve(SOURCES, '../../docs/reference/cli.md'), 'utf8')
  const cells = [...page.matchAll(/^\| ([a-z][^|]*) \| /gm)].flatMap(([, cell = '']) =>
    cell.split(', ').map((words) => words.replace(/ .*/, '')),
  )
  const { stdout } = await callCli(['complete', '--', ''])
  const commands = [...stdout.trimEnd().split('\n'), ...INTERNAL]
  assert.deepEqual([...new Set(cells)].toSorted(), commands.toSorted())
})

const BOOK = resolve(SOURCES, '../../playbooks/site.yml')

/** Arguments that the command does not accept, and the expected message. */
const REFUSED: readonly (readonly [words: string, said: RegExp])[] = [
  [`run ${BOOK} --detailed-exitcode`, /needs check mode/],
  [`plan ${BOOK} --check`, /--check is not supported/],
  [`plan ${BOOK} -C`, /-C is not supported/],
  ['apply x.plan --check', /--check is not supported/],
  ['apply x.plan --detailed-exitcode', /no flag --detailed-exitcode/],
  ['facts all --check', /--check is not supported/],
  ['facts all --no-lease', /no flag --no-lease/],
  ['exec all --force-handlers', /no flag --force-handlers/],
  ['inventory --limit all', /--limit is not supported/],
  ['inventory --vars', /--vars is for --graph/],
  ['inventory --graph --yaml', /--graph cannot print YAML/],
  ['inventory --graph --list', /exclude each other/],
  ['inventory web', /web is for --graph/],
  ['inventory --list --export', /--export is not supported/],
  ['explain var x --host localhost --play 1', /--play needs the playbook/],
  ['explain var x --host localhost --task a', /--task needs the playbook/],
  ['env list --lock', /env list has no --lock/],
  ['env list --wait', /env list has no --wait/],
  ['kubernetes purge --snapshot x', /kubernetes purge has no --snapshot/],
  ['vault view x.yml --name n', /vault view has no --name/],
  ['vault rekey x.yml --output -', /vault rekey has no --output/],
  ['vault encrypt x.yml --new-vault-id a@b', /vault encrypt has no --new-vault-id/],
]

for (const [words, expected] of REFUSED) {
  test(`refused where it means nothing: ${words.replace(BOOK, 'site.yml')}`, async () => {
    const { error } = await callCli(words.split(' '))
    assert.match(String(error), expected)
    assert.ok((error as { hint?: string }).hint)
  })
}

test('--force and --cancel of upgrade need --system', async () => {
  for (const flag of ['--force', '--cancel']) {
    assert.match(String((await callCli(['upgrade', flag])).error), RegExp(`${flag} needs --system`))
  }
})

test('help promises to wait only for the commands that do', async () => {
  for (const name of ['backup', 'env', 'image']) {
    assert.match((await callCli([name, '--help'])).stdout, /--wait +wait until/)
  }
  for (const name of ['disk', 'kubeconfig', 'netboot']) {
    assert.doesNotMatch((await callCli([name, '--help'])).stdout, /--wait/)
  }
})

test.run()
