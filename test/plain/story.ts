// A story is a text file of command lines in the order in which a user types them:
//
//   == a sentence        starts a test
//   $ LINE               is typed on the workstation; `node2$` is root there, `ada@node2$` that user
//   > LINE               is one more line for the same shell
//   < TEXT               is typed at the next prompt; other password prompts get the usual password
//   < $password          is the usual password, where a later prompt needs an answer
//     PATTERN            is a regular expression that the output must match
//   ? exit 2             is the exit code, if not 0
//   ? ctrl-c             is pressed once the output matches
//   ? node7=node4        replaces a word of an example by what this lab has
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface Step {
  /** File and line. */
  readonly where: string
  readonly user: string
  /** Undefined for the workstation. */
  readonly node: string | undefined
  readonly lines: string[]
  readonly answers: string[]
  readonly patterns: RegExp[]
  readonly words: Record<string, string>
  exitCode: number
  isInterrupted: boolean
}

export interface Scene {
  readonly title: string
  readonly steps: Step[]
}

export function readStory(name: string): Scene[] {
  return parseStory(readFileSync(join(import.meta.dirname, name), 'utf8'), `test/plain/${name}`)
}

export function parseStory(text: string, path: string): Scene[] {
  const scenes: Scene[] = []
  for (const [index, line] of text.split('\n').entries()) {
    if (line === '' || line.startsWith('#')) continue
    const where = `${path}:${index + 1}`
    const steps = scenes.at(-1)?.steps
    const [, user = 'root', node, typed] = /^(?:(\w+)@)?(node\d)?\$ (.+)/.exec(line) ?? []
    if (line.startsWith('== ')) scenes.push({ title: line.slice(3), steps: [] })
    else if (steps !== undefined && typed !== undefined) {
      const rest = { answers: [], patterns: [], words: {}, exitCode: 0, isInterrupted: false }
      steps.push({ where, user, node, lines: [typed], ...rest })
    } else if (!extend(steps?.at(-1), line)) throw new Error(`${where}: cannot read ${line}`)
  }
  return scenes
}

function extend(step: Step | undefined, line: string): boolean {
  if (step === undefined) return false
  const [mark, rest] = [line.slice(0, 2), line.slice(2)]
  const [, word, replacement = ''] = /^\? (\S+?)=(.+)/.exec(line) ?? []
  if (mark === '> ') step.lines.push(rest)
  else if (mark === '< ') step.answers.push(rest)
  else if (mark === '  ') step.patterns.push(new RegExp(rest, 'm'))
  else if (line === '? ctrl-c') step.isInterrupted = true
  else if (/^\? exit \d+$/.test(line)) step.exitCode = Number(rest.slice('exit '.length))
  else if (word !== undefined) step.words[word] = replacement
  else return false
  return true
}
