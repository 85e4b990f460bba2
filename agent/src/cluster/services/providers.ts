// The program names no service. Where a command needs one, it asks here which service does that
// job: each says so in its role.yml, under `built_in.provides`.
import { SERVICE_FACTS } from './builtin-roles.ts'

interface Duties {
  /** It creates the accounts of `cluster-os user`. The setting lists groups that need no SSH key. */
  readonly accounts: { readonly ssh_passwords: string }
  /** Its command is `upgrade --system`. */
  readonly updates: object
  /** It keeps earlier versions of the homes, and this command takes the purged ones out. */
  readonly versions: { readonly command: string }
  /** It runs the jobs that `setup` suggests, and cancels those of removed users. */
  readonly jobs: object
  /** It keeps a desktop from suspending its machine. */
  readonly awake: object
  /** A machine's own firewall must let this network in. */
  readonly pods: { readonly network: string }
  /** Where `setup --timezone` stores its value. */
  readonly timezone: { readonly setting: string }
  /** Where `setup` stores the name of a cluster that it creates, for its web pages. */
  readonly title: { readonly setting: string }
  /** Where `setup` stores the cluster's name and spare address, and the command that shows them. */
  readonly address: { readonly name: string; readonly ip: string; readonly command: string }
  /** `cluster init` has a flag for it, which is named after the role. */
  readonly distribution: {
    readonly setting: string
    readonly choices: readonly [usual: string, ...others: string[]]
    readonly unrecorded: string
  }
  /** This command's file says what an upgrade changes for users. */
  readonly upgrade_notes: { readonly command: string }
  /** This command's file lists what is deleted with a user's account. */
  readonly belongings: { readonly command: string }
  /** A new cluster's environment, and the command that adds it. */
  readonly first_environment: { readonly command: string; readonly name: string }
  /** A cluster that was created with this role consists of PCs that run from memory: decision 0042. */
  readonly live: {
    /** The end time. */
    readonly setting: string
    /** Ends the name of the release's file for a boot from the network. */
    readonly loaders: string
    readonly forget_after_s: number
    /** The settings that `cluster init --live` chooses. */
    readonly vars: Readonly<Record<string, string>>
  }
}

export function providerOf<Duty extends keyof Duties>(duty: Duty): Duties[Duty] & { role: string } {
  const found = SERVICE_FACTS.find(({ provides }) => provides?.[duty] !== undefined)
  if (found === undefined) throw new Error(`no built-in service provides ${duty}`)
  return { ...(found.provides?.[duty] as Duties[Duty]), role: found.role }
}
