// Goal: the installer writes unasked only to a machine's one blank disk, or to the one that the
// stick lists. Method: its script, on sparse files with real partition tables and file systems.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  closeSync,
  mkdtempSync,
  openSync,
  rmSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { chosen } from '../../tasks/netboot/commands/machines.ts'
import { ensurePrograms } from '../../tooling/programs.ts'
import { suite } from '../harness.ts'

const test = suite('images/choose-disk', { timeoutMs: 120_000 })

const SCRIPT = resolve(import.meta.dirname, '../../images/installer/choose-disk')
const MIB = 2 ** 20
const [IMAGE_BYTES, DISK_BYTES] = [16 * MIB, 64 * MIB]
const STICK = '1234-ABCD'

const folder = mkdtempSync(join(tmpdir(), 'choose-disk-'))
const at = (name: string): string => join(folder, name)
test.before(() => ensurePrograms({ sfdisk: 'fdisk', mke2fs: 'e2fsprogs' }))
test.after(() => rmSync(folder, { recursive: true }))

function bytesAt(offset: number): (file: string) => void {
  return (file) => {
    const descriptor = openSync(file, 'r+')
    writeSync(descriptor, 'data', offset)
    closeSync(descriptor)
  }
}

const table = (script: string) => (file: string) =>
  void execFileSync('sfdisk', ['-q', file], { input: script })

const CONTENTS = {
  blank: () => undefined,
  ext4: (file: string) => void execFileSync('mke2fs', ['-q', '-t', 'ext4', file]),
  'empty table': table('label: dos\n'),
  'raw start': bytesAt(70_000),
  'raw middle': bytesAt(DISK_BYTES / 2),
  'raw end': bytesAt(DISK_BYTES - 4),
  interrupted: bytesAt(DISK_BYTES / 8),
  ours: table(`label: gpt\nname=cluster-os-${STICK}\n`),
  older: table('label: gpt\nname=cluster-os-9999-0000\n'),
  unreadable: (file: string) => rmSync(file),
}

/** Disks are called a, b and c, with the serial numbers SN-A, SN-B and SN-C. */
type Disk = [content: keyof typeof CONTENTS, kind?: string, bytes?: number, sector?: number]

function decide(disks: readonly Disk[], list: string | Buffer = ''): string[] {
  const lines = disks.map(([content, kind = 'fixed', bytes = DISK_BYTES, sector = 512], index) => {
    const name = 'abc'.charAt(index)
    writeFileSync(at(name), '')
    truncateSync(at(name), bytes)
    CONTENTS[content](at(name))
    return `${name}|${bytes}|${sector}|${kind}|SN-${name.toUpperCase()}|Disk $(model)\n`
  })
  writeFileSync(at('list'), list)
  const options = { input: lines.join(''), cwd: folder, encoding: 'utf8', stdio: 'pipe' } as const
  return execFileSync(SCRIPT, [String(IMAGE_BYTES), STICK, 'list'], options)
    .trim()
    .split('\n')
}

const NONE = 'ask|no disk is blank'
const INSTALLED = 'ask|Cluster-OS is already installed on a'

const CASES: [sentence: string, disks: Disk[], list: string | Buffer, verdict: string][] = [
  ['the only blank disk is chosen', [['ext4'], ['blank'], ['ext4', 'stick']], '', 'chosen|b'],
  ['two blank disks need a question', [['blank'], ['blank']], '', 'ask|2 disks are blank'],
  ['a machine without disks needs a question', [], '', NONE],
  ['a file system and an empty table are data', [['ext4'], ['empty table']], '', NONE],
  ['bytes without a header are data', [['raw start'], ['raw middle'], ['raw end']], '', NONE],
  ['a disk that cannot be read is not blank', [['unreadable']], '', NONE],
  ['an interrupted installation starts again', [['interrupted']], '', 'chosen|a'],
  [
    'removable and read-only disks are left',
    [
      ['blank', 'removable'],
      ['blank', 'read-only'],
    ],
    '',
    NONE,
  ],
  [
    'a hidden NVMe disk needs a question',
    [['unreadable', 'hidden'], ['blank']],
    '',
    "ask|the firmware's RAID mode hides a disk",
  ],
  ['a small disk does not count', [['blank', 'fixed', IMAGE_BYTES], ['blank']], '', 'chosen|b'],
  ['a disk with 4096-byte sectors is left', [['blank', 'fixed', DISK_BYTES, 4096]], '', NONE],
  ['a listed disk goes before a blank one', [['blank'], ['ext4']], 'X\nSN-B\n', 'chosen|b'],
  [
    'two listed disks need a question',
    [['ext4'], ['ext4']],
    'SN-A\nSN-B',
    'ask|2 disks are listed to erase',
  ],
  ['comments, parts and patterns list nothing', [['ext4']], '# SN-A\nSN\nSN-*\n*\n@\n', NONE],
  ['the stick is never chosen', [['ext4', 'stick']], 'SN-A\n', NONE],
  ['a list from Notepad is read', [['ext4']], '\ufeff sn-a \r\n', 'chosen|a'],
  ['a list in UTF-16 is read', [['ext4']], Buffer.from('\ufeffSN-A\r\n', 'utf16le'), 'chosen|a'],
  ['an installed machine gets no second system', [['older'], ['blank']], '', INSTALLED],
  ['a listed disk is installed once by a stick', [['ours']], 'SN-A\n', INSTALLED],
  ['another stick that lists it installs again', [['older']], 'SN-A\n', 'chosen|a'],
]

for (const [sentence, disks, list, verdict] of CASES) {
  test(sentence, () => assert.equal(decide(disks, list).at(-1), verdict))
}

test('each disk is listed with its state, size, model and serial number', () => {
  assert.equal(decide([['ext4']])[0], 'a|has data|64 MiB, Disk $(model), serial SN-A')
})

test('netboot accepts a machine unforced only if the installer then asks nothing', () => {
  const kinds: Disk[] = [
    ['blank'],
    ['raw start'],
    ['older'],
    ['blank', 'removable'],
    ['blank', 'read-only'],
    ['unreadable', 'hidden'],
    ['blank', 'fixed', IMAGE_BYTES],
    ['blank', 'fixed', DISK_BYTES, 4096],
  ]
  const pairs = kinds.flatMap((first) => kinds.slice(0, 2).map((second) => [first, second]))
  for (const pair of pairs) {
    // As images/installer/install reports them, before the machine has a list.
    const disks = decide(pair)
      .slice(0, -1)
      .map((line) => line.replace(/^(.*)\|(.*)\|(.*)$/, '$1: $2 ($3)'))
    const about = { fingerprint: '', key: '', address: '', mac: '', model: '', server: '' }
    for (const named of [[], ['SN-A'], ['SN-A', 'SN-B']]) {
      const serials = named.filter((serial) => disks.join().includes(serial))
      const accepted = chosen([{ ...about, state: 'waiting', disks }], [], serials, false)
      const result = decide(pair, serials.join('\n')).at(-1) ?? ''
      const title = JSON.stringify({ disks, serials, result })
      assert.equal(accepted.length === 1, result.startsWith('chosen|'), title)
    }
  }
})

test.run()
