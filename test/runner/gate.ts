// The stages of the release gate, and which of them a run still has to do.

export interface Stage {
  readonly name: string
  /** Below test/lab, without `.test.ts`. */
  readonly files: readonly string[]
  /** Files that run first, and with their campaign tests. */
  readonly withCampaign?: readonly string[]
  /** Its files use the gate's one cluster, one after the other. Without it, each makes its own. */
  readonly cluster?: 'creates' | 'uses'
  /** It also runs the small labs of `make test-cluster`. */
  readonly hasSmallLabs?: boolean
  /** How many of its files run at a time. */
  readonly lanes?: number
}

export const STAGES: readonly Stage[] = [
  { name: 'upgrade', files: ['release/upgrade'], cluster: 'creates' },
  { name: 'use', files: ['release/use'], withCampaign: ['plain-services'], cluster: 'uses' },
  { name: 'faults', files: ['release/faults'], cluster: 'uses' },
  { name: 'recovery', files: ['release/recovery'], cluster: 'uses' },
  {
    name: 'labs',
    withCampaign: ['tunnels'],
    hasSmallLabs: true,
    files: ['release/operate', 'release/logins'],
    lanes: 2,
  },
  { name: 'stick', files: ['vm/live-root', 'vm/ready-root', 'vm/image-root', 'vm/setup'] },
]

/** What the gate has done so far, as it is stored between runs. */
export interface Progress {
  readonly version: 1
  readonly commit: string
  /** The milliseconds of each stage that has passed. */
  readonly passed: Readonly<Record<string, number>>
}

/** The stored progress if it is of this commit, and else none. */
export function progressOf(text: string, commit: string): Progress {
  try {
    const stored = JSON.parse(text) as Progress
    if (stored.version === 1 && stored.commit === commit && stored.passed) return stored
  } catch {
    // A missing or damaged file only means that the gate starts over.
  }
  return { version: 1, commit, passed: {} }
}

/** Those that have not passed. If they need the upgraded cluster and it is gone, it is made again. */
export function stagesLeft({ passed }: Progress, hasCluster: boolean): Stage[] {
  const left = STAGES.filter(({ name }) => passed[name] === undefined)
  const needsCluster = !hasCluster && left.some(({ cluster }) => cluster === 'uses')
  return STAGES.filter(
    (stage) => left.includes(stage) || (needsCluster && stage.cluster === 'creates'),
  )
}
