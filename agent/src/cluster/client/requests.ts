// The requests of the agent's control socket, shared by its server and its clients.

/** What is asked about one role. */
export const ROLE_QUESTIONS = ['work', 'turn', 'drifted', 'resume'] as const
type RoleQuestion = (typeof ROLE_QUESTIONS)[number]

export type Request =
  | { readonly ask: 'status' | 'members' | 'metrics' | 'events' | 'leave' | 'doctor' | 'reload' }
  | { readonly ask: 'roles' | 'config' }
  | { readonly ask: RoleQuestion; readonly role: string }
  | { readonly ask: 'move'; readonly role: string; readonly to: string }
  | { readonly ask: 'add'; readonly statements: readonly string[] }
