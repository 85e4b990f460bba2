// Random cases of file, copy, lineinfile and blockinfile.
import * as fc from 'fast-check'
import {
  argsOf,
  fileWith,
  type Generator,
  merged,
  modes,
  oneOf,
  ownership,
  textOf,
} from './case.ts'

type Args = Record<string, unknown>

/** Makes `source`, a folder to copy and to link to. It runs on the controller too. */
export const SOURCE_TREE =
  'mkdir -p source/private source/empty; echo one >source/one; echo two >source/private/two; ' +
  'chmod 700 source/private; chmod 755 source/one; ln -s one source/link'

const attributes = { mode: modes, ...ownership }

/** The source tree, and one of all that the path `it` can be. */
const pathStart = oneOf(
  ':',
  ':',
  'echo one >it',
  'echo old >it; chown daemon: it; chmod 4750 it',
  'mkdir it',
  'mkdir -p it/private; echo old >it/one; echo out >out; ln -s ../out it/link; chmod 2770 it',
  'echo old >real; ln -s real it',
  'mkdir real; ln -s real it',
  'ln -s nowhere it',
  'ln source/one it',
).map((command) => [SOURCE_TREE, command])

export const file: Generator = ({ folder }) => {
  const force = fc.boolean()
  const time = oneOf('preserve', '202001020304.05')
  const times = { modification_time: time, access_time: time }
  const targets = oneOf(`${folder}/source/one`, 'source/one', 'source', 'nowhere')
  return fc.record({
    module: oneOf('file'),
    args: merged(
      argsOf(
        { path: oneOf(`${folder}/it`, `${folder}/it`, `${folder}/it`, `${folder}/new/it`) },
        { ...attributes, follow: fc.boolean() },
      ),
      fc.oneof(
        argsOf({}, { state: oneOf('file', 'absent') }, 2),
        argsOf({ state: oneOf('directory'), recurse: fc.boolean() }, times, 5),
        argsOf({ state: oneOf('touch', 'file') }, times, 1),
        argsOf({ state: oneOf('link'), src: targets }, { force }, 1),
        argsOf({ state: oneOf('hard'), src: oneOf(`${folder}/source/one`) }, { force }, 1),
      ),
    ),
    start: pathStart,
  })
}

export const copy: Generator = ({ folder }) => {
  const sources = oneOf('source/one', 'source/link', 'source', 'source/')
  const dest = oneOf(`${folder}/it`, `${folder}/it`, `${folder}/it/`, `${folder}/new/it/`)
  const optional = { mode: oneOf('preserve'), directory_mode: oneOf('0750', '0700') }
  const remote = { src: sources.map((src) => `${folder}/${src}`), remote_src: oneOf(true) }
  return fc.record({
    module: oneOf('copy'),
    args: merged(
      argsOf(
        {},
        { ...attributes, force: fc.boolean(), follow: fc.boolean(), backup: fc.boolean() },
      ),
      fc.oneof(
        argsOf({ dest: oneOf(`${folder}/it`), content: oneOf('', 'one\n', 'new') }, {}),
        argsOf({ dest, src: sources }, { ...optional, local_follow: fc.boolean() }),
        argsOf({ dest, ...remote }, optional),
      ),
    ),
    start: pathStart,
  })
}

const LINES = ['[main]', 'port=1', 'port=2', '#port=1', 'name=é', '', '  port=1', 'port=1\r']
const ANCHORS = [String.raw`^\[main\]`, 'port', '^name', '^$', 'nothing']

const editArgs = (folder: string) =>
  merged(
    argsOf({ path: oneOf(`${folder}/text`) }, { create: oneOf(true) }, 2),
    argsOf({}, { ...attributes, backup: oneOf(true) }, 6),
    fc.oneof(
      oneOf<Args[]>({}),
      argsOf({ insertafter: oneOf('EOF', ...ANCHORS) }, {}),
      argsOf({ insertbefore: oneOf('BOF', ...ANCHORS) }, {}),
    ),
  )

export const lineinfile: Generator = ({ folder }) => {
  const line = oneOf('port=1', 'port=3', 'name=é', '', 'port=3\n')
  const regexp = oneOf('^port=', '^#?port', '=2$', 'nothing')
  const search_string = oneOf('port', '[main]', 'nothing')
  const backrefs = { line: oneOf(String.raw`\1=3`), regexp: oneOf('^(port)=', '(name|port)=[^3]') }
  return fc.record({
    module: oneOf('lineinfile'),
    args: merged(
      editArgs(folder),
      argsOf({}, { firstmatch: oneOf(true), state: oneOf('present', 'absent') }),
      fc.oneof(
        argsOf({ line }, {}),
        argsOf({ line, regexp }, {}),
        argsOf({ line, search_string }, {}),
        argsOf({ ...backrefs, backrefs: oneOf(true) }, {}),
      ),
    ),
    start: fileWith('text', textOf(oneOf(...LINES))),
  })
}

export const blockinfile: Generator = ({ folder }) => {
  const [begin, end] = ['# BEGIN ANSIBLE MANAGED BLOCK', '# END ANSIBLE MANAGED BLOCK']
  const blocks = [`${begin}\nport=1\n${end}`, `${begin}\nold\n${end}`, begin, end]
  return fc.record({
    module: oneOf('blockinfile'),
    args: merged(
      editArgs(folder),
      argsOf(
        { block: oneOf('port=1', 'port=1\n', 'one\n\nname=é\n', '') },
        {
          state: oneOf('present', 'absent'),
          marker: oneOf('; {mark}', '# {mark} ANSIBLE MANAGED BLOCK'),
          append_newline: oneOf(true),
          prepend_newline: oneOf(true),
        },
      ),
    ),
    start: fileWith('text', textOf(oneOf(...LINES, ...blocks))),
  })
}
