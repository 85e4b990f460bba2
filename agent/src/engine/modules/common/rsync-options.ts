// The words of `rsync_opts` that synchronize understands, with the filter rules of rsync(1).
import { posix } from 'node:path'

export interface RsyncOptions {
  /** `name` is relative to the top of the transfer. */
  readonly isExcluded: (name: string, isFolder: boolean) => boolean
  readonly user?: string
  readonly userGroup?: string
  readonly delete?: boolean
  readonly checksum?: boolean
  readonly owner?: boolean
  readonly group?: boolean
  readonly perms?: boolean
  readonly times?: boolean
}

const FLAGS: Readonly<Record<string, Omit<RsyncOptions, 'isExcluded'>>> = {
  '--delete': { delete: true },
  '--delete-after': { delete: true },
  '--checksum': { checksum: true },
  '-c': { checksum: true },
  '--no-owner': { owner: false },
  '--no-group': { group: false },
  '--no-perms': { perms: false },
  '--no-times': { times: false },
}

/** These concern rsync's own output and transport, or what is never done here. */
const WITHOUT_EFFECT = /^(?:-[vzqO]+|--(?:verbose|quiet|compress|no-motd|progress|omit-dir-times))$/

interface Rule {
  readonly isExclusion: boolean
  readonly pattern: RegExp
  readonly isForFolders: boolean
}

function ruleOf(kind: string, written: string): Rule {
  const bare = written.replace(/^(["'])(.*)\1$/s, '$2')
  const body = bare
    .replace(/^\/|\/$/g, '')
    .replaceAll(/\/\*\*\*$|\*\*|\*|\?|\[[^\]]+\]|[^\w/]/g, (part) => {
      if (part === '/***') return '(?:/.*)?'
      if (part === '**') return '.*'
      if (part === '*' || part === '?') return part === '*' ? '[^/]*' : '[^/]'
      return part.length > 1 ? part.replace(/^\[!/, '[^') : `\\${part}`
    })
  const pattern = new RegExp(`${bare.startsWith('/') ? '^' : '(?:^|/)'}${body}$`, 's')
  return { isExclusion: kind === 'exclude', pattern, isForFolders: bare.endsWith('/') }
}

/** The options, or the first word that is not understood. */
export function readRsyncOptions(words: readonly string[]): RsyncOptions | string {
  const rules: Rule[] = []
  const options: Omit<RsyncOptions, 'isExcluded'> = {}
  for (const word of words) {
    const [, name = '', value = ''] = /^--(exclude|include|chown)[= ](.+)$/s.exec(word) ?? []
    if (name === 'chown') {
      const [user, userGroup] = value.split(':')
      Object.assign(options, user ? { user } : {}, userGroup ? { userGroup } : {})
    } else if (name !== '') rules.push(ruleOf(name, value))
    else if (Object.hasOwn(FLAGS, word)) Object.assign(options, FLAGS[word])
    else if (!WITHOUT_EFFECT.test(word)) return word
  }
  // The first rule that matches decides, and nothing below an excluded folder is examined.
  const isExcluded = (name: string, isFolder: boolean): boolean => {
    if (name === '.' || name === '') return false
    const rule = rules.find((each) => (isFolder || !each.isForFolders) && each.pattern.test(name))
    return rule?.isExclusion === true || isExcluded(posix.dirname(name), true)
  }
  return { ...options, isExcluded }
}
