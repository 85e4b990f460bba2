// The settings of roles that `course add` changes.
import { activeDesired, type ConfigView, withSetting } from '../../../agent/src/cli/service-api.ts'
import { usage } from './usage.ts'

export interface Edit {
  /** For the summary. */
  readonly about: string
  readonly apply: (document: string) => string
}

interface Lesson {
  readonly nodes: string
  readonly course?: string
  readonly hours: string
}

const TIMETABLE = 'slurm_timetable'
/** As site.yml asserts. */
const NEEDED = ['shared', 'slurm', 'environments']

const unchanged = (about: string): Edit => ({ about, apply: (document) => document })

const describe = (lessons: readonly Lesson[]): string =>
  lessons.map(({ hours, nodes }) => `${hours} on ${nodes}`).join('; ') || 'none'

/** With the group of nodes of each lesson that the course then has. */
type HoursEdit = Edit & { readonly groups: readonly string[] }

const staying = (lessons: readonly Lesson[]): HoursEdit => ({
  ...unchanged(describe(lessons)),
  groups: lessons.map(({ nodes }) => nodes),
})

/** `hours` replace the course's lessons. Without them, the lessons stay. */
export function hoursEdit(
  course: string,
  { hours, nodes }: { readonly hours?: readonly string[]; readonly nodes?: string },
  view: ConfigView,
): HoursEdit {
  const { roles, vars } = activeDesired(view)
  const slurm = roles.get('slurm')
  const stored: unknown = slurm?.vars[TIMETABLE] ?? vars[TIMETABLE] ?? []
  const before = Array.isArray(stored) ? (stored as Lesson[]) : []
  const own = before.filter((each) => each.course === course)
  if (hours === undefined) {
    if (nodes === undefined) return staying(own)
    throw usage('--nodes needs --hours', '--hours "Tue 10:00-12:00"')
  }
  if (slurm?.isOff !== false || stored !== before) {
    throw usage(`--hours needs the role slurm, with ${TIMETABLE} as a list`, 'leave --hours out')
  }
  const lessons = hours
    .filter((each) => each !== 'none')
    .map((each) => ({ nodes: nodes ?? own[0]?.nodes ?? 'all', course, hours: each }))
  if (describe(lessons) === describe(own)) return staying(own)
  const value = JSON.stringify([...before.filter((each) => !own.includes(each)), ...lessons])
  const path = ['roles', 'slurm', 'vars', TIMETABLE]
  return { ...staying(lessons), apply: (document) => withSetting(document, path, value) }
}

/** Switches nbgrader on, unless the operator has switched it off. */
export function gradingEdit(view: ConfigView): Edit {
  const { roles } = activeDesired(view)
  const own = roles.get('nbgrader')
  const lacking = NEEDED.filter((name) => roles.get(name)?.isOff !== false)
  if (own?.isOff === false) return unchanged('nbgrader is on')
  if (own !== undefined) return unchanged('off; for it: cluster-os config enable nbgrader')
  if (lacking.length > 0) return unchanged(`off, as it needs ${lacking.join(', ')}`)
  const path = ['roles', 'nbgrader', 'state']
  return {
    about: 'nbgrader is switched on',
    apply: (document) => withSetting(document, path, 'on'),
  }
}
