// Checks whether a role's folder may become a bundle: it finds what a run would reject, and what no
// member can do. Each member executes the play itself, with only the bundle, signed records and the
// cluster's configuration.

import { join, relative, resolve } from 'node:path'
import { ClusterError, formatWhere, isPosition, type Position } from '../../shared/errors.ts'
import { fileKind, listFolder, readFile } from '../../shared/sys/files.ts'
import { decodeText } from '../../shared/text/encoding.ts'
import type { YamlNode } from '../../shared/yaml/node.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { isVault } from '../vault/envelope.ts'
import { codeInText, codeInTree, codeProblems, namesMadeIn } from './bundle-expressions.ts'
import { certainGaps } from './bundle-gaps.ts'
import { type Problem, taskProblems } from './bundle-rules.ts'
import { compareFindings, type Finding } from './finding.ts'
import { lint } from './lint.ts'
import { MISTAKE } from './rules.ts'

/**
 * `playbooks`: their paths below the folder. None of what it finds can be passed over. What only some
 * members may reach gives a warning.
 */
export function lintRole(folder: string, ...playbooks: readonly string[]): Finding[] {
  const home = resolve(folder)
  const sources = {
    extraVars: new Map(),
    rolesPath: [],
    isLenient: true,
    onRead: refuseOutside(home),
  }
  const files = filesBelow(home).map((file) => ({ file, text: readFile(file) }))
  const sealed = files.filter(({ text }) => isVault(text)).map(({ file }) => sealedFile(file))
  const open = files.filter(({ text }) => !isVault(text))
  const trees = open.flatMap(({ file, text }) => treeOf(file, text))
  const made = new Set(trees.flatMap(namesMadeIn))
  const byFile = new Map(trees.map((tree) => [tree.at.file, tree]))
  const code = [
    ...trees.flatMap(codeInTree),
    ...open
      .filter(({ file }) => /\.j2$|\/templates\//.test(file))
      .flatMap(({ file, text }) =>
        codeInText(decodeText(text, file), { file, line: 1, column: 1 }),
      ),
  ]
  const problems = [
    ...sealed,
    ...trees.flatMap((tree) => taskProblems(tree, home, byFile)),
    ...code.flatMap((each) => codeProblems(each, made)),
  ]
  const own = problems.map(({ message, hint, at }): Finding => {
    return { rule: 'bundle', severity: 'error', message, hint, at }
  })
  const { findings } = lint([home], { sources, skip: [], enable: [] })
  const places = new Set(own.map(({ at }) => placeOf(at)))
  const mistakes = findings.filter(({ rule, at }) => rule === MISTAKE && !places.has(placeOf(at)))
  const all = [...own, ...mistakes].toSorted(compareFindings)
  if (all.length > 0) return all
  // This also refuses a playbook that lint did not take for one.
  const gaps = playbooks.flatMap((path) => certainGaps(join(home, path), sources))
  return gaps.map(({ message, hint, code: errorCode, where }): Finding => {
    const at = where !== undefined && isPosition(where) ? where : undefined
    return { rule: MISTAKE, severity: 'error', message, hint, code: errorCode, at }
  })
}

const placeOf = (at: Position | undefined): string => (at === undefined ? '' : formatWhere(at))

function filesBelow(folder: string): string[] {
  return listFolder(folder).flatMap((name) => {
    const path = join(folder, name)
    if (name === '.git') return []
    return fileKind(path) === 'folder' ? filesBelow(path) : [path]
  })
}

function treeOf(file: string, content: Buffer): YamlNode[] {
  if (!/\.ya?ml$/.test(file)) return []
  try {
    return parseYaml(decodeText(content, file), file, undefined, 'warn')
  } catch (error) {
    // Reported with the other load errors.
    if (error instanceof ClusterError) return []
    throw error
  }
}

function sealedFile(file: string): Problem {
  return {
    at: { file, line: 1, column: 1 },
    message: 'members have no password for a vault',
    hint: 'let the role make its secrets on each machine, or read them there',
  }
}

/** By a name that the rules cannot follow, such as a role's. */
function refuseOutside(home: string): (path: string) => void {
  return (path) => {
    if (!relative(home, path).startsWith('..')) return
    throw new ClusterError('BUNDLE', `the playbook reads ${path}, which is outside of ${home}`, {
      hint: 'copy it into the folder: members have nothing else',
    })
  }
}
