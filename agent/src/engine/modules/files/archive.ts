// archive: packs files of the host. The archive is written again only if its members would differ.
import { posix } from 'node:path'
import * as z from 'zod'
import { Unknown } from '../../../shared/value/value.ts'
import { pathWord, quoteWord, quoteWords } from '../../connection/quote.ts'
import type { Change } from '../../host/change.ts'
import { ownershipLines, removePath, setAttributes } from '../../host/file-changes.ts'
import type { Host } from '../../host/host.ts'
import {
  attributeParams,
  modeText,
  parseMode,
  planAttributes,
  wantedOwnership,
} from '../common/file-attributes.ts'
import { defineModule, known, type Outcome } from '../common/module.ts'
import { bool, choice, path, words } from '../common/params.ts'

const schema = z.object({
  path: words().describe('files and folders of the host; patterns may be given'),
  dest: path().optional().describe('the archive; for a single file its name with the format added'),
  format: choice(['gz', 'bz2', 'xz', 'tar', 'zip']).default('gz').describe('how it is packed'),
  exclude_path: words().default([]).describe('paths or patterns that are taken out of path'),
  exclusion_patterns: words().default([]).describe('patterns of members that are left out'),
  force_archive: bool().default(false).describe('put a single file into a tar archive too'),
  remove: bool().default(false).describe('remove the files once they are packed'),
  ...attributeParams,
})

type Params = z.output<typeof schema>

const COMPRESSORS = { gz: 'gzip -n', bz2: 'bzip2', xz: 'xz' } as const

/** Comparing reads all files and the archive, silently. */
const COMPARE_LIMIT_MS = 3_600_000

/** Writes a zip archive, or with `same` exits with 0 if it has these members already. */
const ZIP = `import fnmatch, os, sys, zipfile, zlib
action, dest, count = sys.argv[1:4]
patterns, tops = sys.argv[4:4 + int(count)], sys.argv[4 + int(count):]
names = [t for t in tops if not os.path.isdir(t)]
names += [os.path.join(d, n) for t in tops for d, ds, fs in os.walk(t) for n in ds + fs]
names = sorted(n for n in names if os.path.exists(n) and not any(fnmatch.fnmatch(n, p) or fnmatch.fnmatch(n, '*/' + p) for p in patterns))
def crc(name):
    value = 0
    with open(name, 'rb') as file:
        for block in iter(lambda: file.read(1 << 20), b''): value = zlib.crc32(block, value)
    return value
if action == 'same':
    have = {i.filename: i.CRC for i in zipfile.ZipFile(dest).infolist() if not i.is_dir()}
    sys.exit(have != {n: crc(n) for n in names if not os.path.isdir(n)})
with zipfile.ZipFile(dest, 'w', zipfile.ZIP_DEFLATED, strict_timestamps=False) as out:
    for name in names: out.write(name)`

export const archive = defineModule({
  name: 'archive',
  summary: 'Pack files of the host into an archive, or compress one file.',
  params: schema,
  effect: 'changes',
  returns: {
    dest: 'the archive',
    dest_state: 'absent, compress, archive, or incomplete when a path was missing',
    expanded_paths: 'the paths that were packed',
    missing: 'paths that did not exist',
    arcroot: 'the folder that the names of members start from',
  },
  examples: `- archive:
    path: /etc/nginx
    dest: /var/backups/nginx.tar.gz`,
  notes: ['The host needs GNU tar and the compressor, or python3 for zip.'],
  probe: async (params, { host }): Promise<Outcome> => {
    // A pattern may match whatever is planned in its folder.
    if (host.isPlanned(params.path.map((each) => each.replace(/[^/]*[*?[].*/s, '')))) {
      return { isChanged: new Unknown('this run changes the files that are packed', host.name) }
    }
    const excluded = await expand(host, params.exclude_path)
    const paths = (await expand(host, params.path)).filter((each) => !excluded.includes(each))
    const missing = params.path.filter(
      (each) => !isPattern(each) && ![...paths, ...excluded].includes(trimmed(each)),
    )
    const isSingle = await isOneFile(params, host)
    const dest = params.dest ?? (isSingle ? `${params.path[0]}.${params.format}` : undefined)
    if (dest === undefined) return { failure: 'dest is required to pack several files or a folder' }
    const before = known(await host.stat(dest, { follow: true }))
    const root = commonFolder(paths)
    const packed = isSingle ? 'compress' : missing.length > 0 ? 'incomplete' : 'archive'
    const state = paths.length === 0 && before === null ? 'absent' : packed
    const result = { dest, dest_state: state, expanded_paths: paths, missing, arcroot: root }
    if (paths.length === 0) return { result }
    if (params.remove && paths.some((each) => `${dest}/`.startsWith(`${each}/`))) {
      return { failure: 'the archive cannot be inside the paths that remove deletes' }
    }
    const scripts = scriptsOf(params, { paths, root, dest, isSingle })
    const removals = params.remove ? paths.map((each) => removePath(each, true)) : []
    if (before === null || (await host.ask(scripts.compare, COMPARE_LIMIT_MS)).rc !== 0) {
      return {
        changes: [await writeArchive(params, host, dest, scripts.write), ...removals],
        result,
      }
    }
    const { desired } = await planAttributes(host, dest, before, params, true)
    return {
      changes: [...(desired === undefined ? [] : [setAttributes(desired)]), ...removals],
      result,
    }
  },
})

const isPattern = (text: string): boolean => /[*?[]/.test(text)
const trimmed = (text: string): string => text.replace(/(?<=.)\/+$/, '')

async function expand(host: Host, patterns: readonly string[]): Promise<string[]> {
  if (patterns.length === 0) return []
  const unquoted = patterns.map((each) =>
    trimmed(each).replaceAll(/[^\w/.*?[\]!~-]+/g, (part) => `'${part.replaceAll("'", "'\\''")}'`),
  )
  const script = `( for p in ${unquoted.join(' ')}; do [ -e "$p" ] || [ -L "$p" ] && printf '%s\\0' "$p"; done )`
  return [...new Set((await host.ask(script)).stdout.toString('utf8').split('\0').slice(0, -1))]
}

async function isOneFile({ path: given, force_archive }: Params, host: Host): Promise<boolean> {
  const [only, second] = given
  if (force_archive || only === undefined || second !== undefined || isPattern(only)) return false
  return known(await host.stat(only, { follow: true }))?.type !== 'directory'
}

function commonFolder(paths: readonly string[]): string {
  let folder = posix.dirname(paths[0] ?? '/')
  const isAbove = (each: string): boolean => !posix.relative(folder, each).startsWith('../')
  while (!paths.every(isAbove) && folder !== posix.dirname(folder)) folder = posix.dirname(folder)
  return folder.endsWith('/') ? folder : `${folder}/`
}

/** `write` fills the file "$t"; `compare` exits with 0 where dest has the same members. */
function scriptsOf(
  { format, exclusion_patterns: patterns }: Params,
  {
    paths,
    root,
    dest,
    isSingle,
  }: { paths: string[]; root: string; dest: string; isSingle: boolean },
): { write: string; compare: string } {
  const members = quoteWords(paths.map((each) => posix.relative(root, each)))
  const own = [posix.basename(dest), '.cluster-os.*']
  const skipped = paths.some((each) => dest.startsWith(`${each}/`))
    ? [...patterns, ...own]
    : patterns
  const enter = `cd -- ${pathWord(root)}`
  if (format === 'zip') {
    const zip = (action: string, file: string): string =>
      `( f=$(readlink -f -- ${file}); ${enter} && python3 -c ${quoteWord(ZIP)} ${action} "$f" ${skipped.length} ${quoteWords(skipped)} ${members} )`
    return { write: zip('write', '"$t"'), compare: zip('same', pathWord(dest)) }
  }
  const excludes = quoteWords(skipped.map((pattern) => `--exclude=${pattern}`))
  const stream =
    isSingle && format !== 'tar'
      ? `( ${enter} && cat -- ${members} )`
      : `( ${enter} && tar -cf - --format=gnu --sort=name ${excludes} -- ${members} )`
  const [pack, unpack] =
    format === 'tar' ? ['cat', 'cat'] : [COMPRESSORS[format], `${COMPRESSORS[format]} -d`]
  return {
    // A POSIX shell has no pipefail: the failure of tar is passed around the pipe.
    write: `failed=$({ { ${stream} || echo yes >&3; } | ${pack} > "$t" || echo yes; } 3>&1) && [ -z "$failed" ]`,
    compare: `[ "$( ${stream} | sha1sum)" = "$(${unpack} < ${pathWord(dest)} | sha1sum)" ]`,
  }
}

async function writeArchive(
  params: Params,
  host: Host,
  dest: string,
  write: string,
): Promise<Change> {
  const identity = await host.identity()
  const before = known(await host.stat(dest, { follow: true }))
  const fresh = before?.mode ?? 0o666 & ~identity.umask
  const mode = params.mode === undefined ? fresh : parseMode(params.mode, fresh, false)
  const script = [
    `t=$(mktemp ${pathWord(posix.dirname(dest))}/.cluster-os.XXXXXXXX) || exit 1`,
    `trap 'rm -f -- "$t"' EXIT; trap 'exit 143' HUP INT TERM`,
    `${write} || exit 1`,
    ...ownershipLines('"$t"', await wantedOwnership(host, params, before, identity), identity),
    `chmod ${modeText(mode)} "$t" && mv -f -- "$t" ${pathWord(dest)}`,
  ].join('\n')
  const reason = new Unknown(`${dest} is packed by this run`, host.name)
  return { summary: `pack ${dest}`, script, effects: [{ kind: 'taint', words: [dest], reason }] }
}
