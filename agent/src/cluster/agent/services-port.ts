// What services-setup.ts needs of the rest of the agent.
import type { Clock } from '../../shared/sys/clock.ts'
import type { Desired } from '../config/document.ts'
import type { Elections } from '../election/driver/driver.ts'
import type { Gate } from '../gate/gate.ts'
import type { Published } from '../node/published.ts'
import type { AgentSettings } from '../node/settings.ts'
import type { RoleWork, TokenView } from '../reconciler/assignment.ts'
import type { RoleSecrets } from '../reconciler/role-secrets.ts'
import type { Network } from './gate-setup.ts'

export interface ServicesPort {
  readonly clock: Clock
  readonly settings: Pick<AgentSettings, 'state' | 'socket' | 'identity'>
  readonly network: Network
  readonly gate: Pick<Gate, 'calls' | 'peers'>
  readonly secrets: RoleSecrets
  readonly log: (line: string) => void
  readonly elections: () => Pick<Elections, 'core' | 'input'> | undefined
  readonly token: (role: string) => TokenView | undefined
  readonly desired: () => Desired
  /** The roles that are on and that this node can run. */
  readonly works: () => readonly RoleWork[]
  /** Null while it is not known yet whether the role has a removal playbook. */
  readonly removalOf: (role: string) => RoleWork | undefined | null
  readonly canElect: () => boolean
  readonly isPlayingAlone: (role: string) => boolean
  readonly publish: (published: Published | undefined) => void
  /** An input of the rounds, the elections or the mesh may have changed. */
  readonly onChange: () => void
}
