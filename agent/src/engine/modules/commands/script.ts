// script: a program of the controller, sent to the host and run there.
import { basename } from 'node:path'
import * as z from 'zod'
import { pathWord, quoteWord } from '../../connection/quote.ts'
import { defineModule, known } from '../common/module.ts'
import { path, text } from '../common/params.ts'
import { complete } from './command.ts'

export const script = defineModule({
  name: 'script',
  summary: 'Copy a script to the host and run it.',
  params: z.object({
    cmd: text().describe('path of the script on the controller, and its arguments in shell syntax'),
    creates: path().optional().describe('skip the script if this path exists'),
    removes: path().optional().describe('skip the command unless this path exists'),
    chdir: path().optional().describe('the folder to run in'),
    executable: text().optional().describe('a program that runs it, such as python3'),
    decrypt: text().optional().describe('ignored'),
  }),
  freeForm: 'cmd',
  effect: 'runs',
  returns: {
    rc: 'its exit code',
    stdout: 'its output',
    stdout_lines: 'its output, a list of lines',
    stderr: 'standard error',
    stderr_lines: 'the same, a list of lines',
  },
  examples: `- script: setup-disk.sh /dev/vdb
  args:
    creates: /dev/disk/by-label/data`,
  notes: ['The script keeps its name, and runs from a private temporary folder.'],
  probe: async (params, { host, controller, environment }) => {
    if (params.creates !== undefined && known(await host.stat(params.creates)) !== null) {
      return { skipReason: `${params.creates} exists, matching creates option` }
    }
    if (params.removes !== undefined && known(await host.stat(params.removes)) === null) {
      return { skipReason: `${params.removes} does not exist, matching removes option` }
    }
    const [, quoted, plain, rest = ''] =
      /^\s*(?:"([^"]+)"|'[^']+'|(\S+))(?:\s+([^]*))?$/.exec(params.cmd) ?? []
    const name = quoted ?? plain ?? /'([^']+)'/.exec(params.cmd)?.[1]
    if (name === undefined) return { failure: 'no script given' }
    const content = controller.readFile(controller.findFile(name, 'files'))
    const program = params.executable === undefined ? '' : `${params.executable} `
    const lines = [
      'd=$(umask 077; mktemp -d "${TMPDIR:-/tmp}/.cluster-os.XXXXXXXX") || exit 1',
      `trap 'rm -rf -- "$d"' EXIT; trap 'exit 143' HUP INT TERM`,
      `f=$d/${quoteWord(basename(name))}`,
      `base64 -d > "$f" <<'COS_END' && chmod 0700 "$f" || exit 1`,
      content.toString('base64'),
      'COS_END',
      ...(params.chdir === undefined ? [] : [`cd -P -- ${pathWord(params.chdir)} || exit 1`]),
      // What the program leaves unread of its input would be taken for lines of this script.
      `( ${program}"$f" ${rest.trim()}`,
      ') </dev/null; exit $?',
    ]
    return {
      run: { argv: ['/bin/sh', '-s'], stdin: `${lines.join('\n')}\n`, environment },
      isChanged: true,
      unrun: { isChanged: params.creates !== undefined || params.removes !== undefined },
      finish: ([ran]) => complete(ran, false),
    }
  },
})
