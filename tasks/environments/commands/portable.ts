// `env export`: an image's lock as an environment.yml, which conda builds without Cluster-OS.

const PUBLIC_CHANNELS = 'https://conda.anaconda.org/'
const PACKAGE = /^(.+)\/[^/]+\/([^/]+)-([^/-]+)-([^/-]+)\.(?:conda|tar\.bz2)(?:#.*)?$/
const HASHES = /\s+--hash[= ]\S+/g
/** Of pip's lines: a path, also after -f. */
const LOCAL = /^(?:-f )?\./

interface Package {
  readonly channel: string
  readonly spec: string
}

function packageOf(line: string): Package[] {
  const [, channel, name, version, build] = (!line.startsWith('#') && PACKAGE.exec(line)) || []
  if (channel === undefined) return []
  const spec = decodeURIComponent(`${name}=${version}=${build}`)
  return [{ channel: channel.replace(PUBLIC_CHANNELS, ''), spec }]
}

const isHashed = (line: string): boolean => line.startsWith('-') || line.includes('--hash')

/** pip wants a hash for every line or for none, and a repository or a folder can have none. */
function pipLines(lock: readonly string[]): string[] {
  const lines = lock.filter((line) => line.startsWith('# pip ')).map((line) => line.slice(6))
  const keepsHashes = lines.every((line) => isHashed(line) && !LOCAL.test(line))
  return keepsHashes ? lines : lines.map((line) => line.replaceAll(HASHES, ''))
}

/** The lines of `activation` in controller/build.py. A value with the prefix is a package's own. */
function variablesIn(activation: string, prefix: string): [string, string][] {
  return [...activation.matchAll(/^export (\w+)=(.*)$/gm)]
    .filter(([line]) => !line.includes(prefix))
    .map(([, name = '', quoted = '']) => [
      name,
      quoted.replace(/^'(.*)'$/, '$1').replaceAll(`'"'"'`, "'"),
    ])
}

/** JSON's strings are YAML's too. */
const items = (all: readonly string[], indent: string): string[] =>
  all.map((each) => `${indent}- ${JSON.stringify(each)}`)

export interface Portable {
  readonly text: string
  /** What the reader needs beside the file. */
  readonly notes: readonly string[]
}

/** `module`: NAME/VERSION, or USER/NAME/VERSION. */
export function portableFile(
  module: string,
  prefix: string,
  files: { readonly lock: string; readonly activation: string },
): Portable {
  const lock = files.lock.split('\n')
  const packages = lock.flatMap(packageOf)
  const channels = [...new Set(packages.map(({ channel }) => channel))]
  const pip = pipLines(lock)
  const variables = variablesIn(files.activation, prefix)
  const notes = [
    ...channels.filter((each) => each.startsWith('file:')).map((each) => `the channel ${each}`),
    ...pip.filter((line) => LOCAL.test(line) || /file:|^(?:-f|--find-links)[ =]\//.test(line)),
  ].map((what) => `the reader also needs a copy of ${what}`)
  // A reader's own channels come on top of these, and some condas take nodefaults for a channel.
  const specs = packages.map(({ channel, spec }) => `${channel}::${spec}`)
  const platform = /^# platform: (\S+)/m.exec(files.lock)?.[1] ?? 'Linux'
  const lines = [
    `# ${module}, for ${platform}. Build it with: conda env create --file FILE`,
    ...notes.map((note) => `# Note: ${note}`),
    `name: ${module.split('/').at(-2)}`,
    'channels:',
    ...items(channels, '  '),
    'dependencies:',
    ...items(specs, '  '),
    ...(pip.length === 0 ? [] : ['  - pip:', ...items(pip, '      ')]),
    ...(variables.length === 0 ? [] : ['variables:']),
    ...variables.map(([name, value]) => `  ${JSON.stringify(name)}: ${JSON.stringify(value)}`),
  ]
  return { text: `${lines.join('\n')}\n`, notes }
}
