// Sizes, durations, addresses, code pages and package versions. Python gives the expected answers.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import * as fc from 'fast-check'
import { table } from '../../../agent/src/cli/common/table.ts'
import { decodeAs, encodeAs } from '../../../agent/src/shared/text/codecs.ts'
import { durationMs, parseDuration } from '../../../agent/src/shared/text/duration.ts'
import { ipText, readIpv4, readIpv6 } from '../../../agent/src/shared/text/ip.ts'
import { sizeText } from '../../../agent/src/shared/text/size.ts'
import { fits } from '../../../agent/src/shared/value/pep440.ts'
import { ROOT } from '../../../tooling/paths.ts'
import { suite } from '../../harness.ts'

const test = suite('shared/text/forms')

/** `program` defines `answer`, which is called with each input. */
function python(program: string, inputs: readonly unknown[]): unknown {
  const script = `import json, sys\n${program}\nprint(json.dumps([answer(x) for x in json.load(sys.stdin)]))`
  const options = { input: JSON.stringify(inputs), cwd: `${ROOT}/tasks/lib` }
  return JSON.parse(String(execFileSync('/usr/bin/python3', ['-Bc', script], options)))
}

test('a size has the largest unit that it fills, in commands and in controllers', () => {
  const shown = [0, 1023, 1024, 1.5 * 2 ** 20, 2 ** 50].map(sizeText)
  assert.deepEqual(shown, ['0 B', '1023 B', '1.0 KiB', '1.5 MiB', '1024.0 TiB'])
  const powers = Array.from({ length: 45 }, (_, power) => 2 ** power)
  const sizes = powers.flatMap((size) => [size - 1, size, Math.round(size * 1.25), size * 3 + 1])
  const program = 'from cluster_os.progress import size_text as answer'
  assert.deepEqual(sizes.map(sizeText), python(program, sizes))
})

test('a duration may be in days or weeks, and a flag takes no zero', () => {
  const texts = ['0s', '90s', '2d', '1w', '5', '1y', '9999w']
  const none = [undefined, undefined, undefined]
  assert.deepEqual(texts.map(durationMs), [0, 90_000, 172_800_000, 604_800_000, ...none])
  assert.deepEqual(['0s', '2d'].map(parseDuration), [undefined, 172_800])
})

test('addresses are read and written as by Python, valid or not', async () => {
  const part = fc.constantFrom(
    ...'0 0 0 1 ffff AbC 00001 g 1.2.3.4 01.2.3.4 1.2.3'.split(' '),
    '',
    '',
  )
  const joined = fc.array(part, { maxLength: 9 }).map((parts) => parts.join(':'))
  const texts = await fc.sample(fc.oneof(joined, fc.ipV6(), fc.ipV4Extended()), {
    seed: 1,
    numRuns: 5000,
  })
  const program = `import ipaddress
def answer(text):
    try: found = ipaddress.ip_address(text)
    except ValueError: return None
    return [list(found.packed), None if getattr(found, "ipv4_mapped", None) else str(found)]`
  const answers = python(program, texts) as ([number[], string | null] | null)[]
  for (const [at, text] of texts.entries()) {
    const [bytes, shown] = answers[at] ?? []
    assert.deepEqual(readIpv4(text) ?? readIpv6(text), bytes, text)
    if (bytes && shown) assert.equal(ipText(bytes), shown)
  }
})

test("code pages give Python's bytes, also those with several bytes for a character", () => {
  const cases = Object.entries({
    'latin-1': 'é\u0080',
    cp1252: 'é€',
    cp1250: 'Jiří',
    cp437: 'Ç─',
    'koi8-r': 'Иван',
    shift_jis: '山田',
    gbk: '你好',
    euc_kr: '한글',
    'utf-16': 'a😀',
    'utf-16-be': '\ufeffa',
    'utf-8-sig': 'é',
  })
  const bytes = python('answer = lambda case: case[1].encode(case[0]).hex()', cases) as string[]
  for (const [at, [name, text]] of cases.entries()) {
    assert.equal(encodeAs(text, name).toString('hex'), bytes[at], name)
    assert.equal(decodeAs(Buffer.from(bytes[at] ?? '', 'hex'), name), text, name)
  }
})

test('a character that an encoding lacks is refused, and a raw byte stays', () => {
  for (const [name, text] of Object.entries({ ascii: 'é', 'latin-1': '€', cp1252: 'ř' })) {
    assert.throws(() => encodeAs(text, name), {
      message: `the encoding '${name}' has no '${text}'`,
    })
  }
  assert.throws(() => encodeAs('61', 'hex'), /is not supported/)
  assert.equal(encodeAs('a\udce9', 'cp1250').toString('hex'), '61e9')
})

test('an installed version fits a specifier as pip decides', () => {
  const rows: [string, string, boolean | undefined][] = [
    ['1.2.3', '', true],
    ['1.2.3', '>= 1.2, <2', true],
    ['2.0rc1', '>=1.2', true],
    ['1.0.post1', '>1.0', false],
    ['2.1+cpu', '==2.1', true],
    ['1.5', '~=1.4.2', false],
    ['1.5', '=>1', undefined],
  ]
  for (const [version, range, expected] of rows) assert.equal(fits(version, range), expected, range)
})

test("a table's columns stay aligned with wide and combining letters", () => {
  const rows = ['山田 太郎', 'Rene\u0301', 'Ada'].map((name) => [name, 'x'])
  assert.equal(table(rows), '山田 太郎  x\nRene\u0301       x\nAda        x')
})

test.run()
