// The requests of the agent's control socket, shared by its server and its clients.
import type { Card } from '../node/published.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'

/** The requests whose only parameter is a role. */
export const ROLE_QUESTIONS = ['work', 'drifted', 'resume', 'removal', 'refresh'] as const
type RoleQuestion = (typeof ROLE_QUESTIONS)[number]

/** How far this node has come with a version of a role. */
export interface Progress {
  readonly version: string
  readonly state: 'applying' | 'ok' | 'failed'
  readonly message?: string
  /** The playbook saw this node as the role's leader. */
  readonly isLeader?: boolean
  /** With `applying`: why the play runs. */
  readonly reasons?: readonly string[]
  /** With `ok`. */
  readonly receipt?: {
    readonly inputs: Readonly<Record<string, string>>
    /** The inputs that the play has read; undefined for all. */
    readonly reads: readonly string[] | undefined
    readonly isDry: boolean
  }
}

export interface SleepRequest {
  readonly ask: 'sleep'
  readonly step: 'check' | 'begin' | 'cancel'
  readonly cards: readonly Card[]
}

export interface WakeRequest {
  readonly ask: 'wake'
  /** Node ids. */
  readonly nodes: readonly string[]
  /** One that is not up after this time counts as down. */
  readonly limitS: number
}

export type Request =
  | SleepRequest
  | WakeRequest
  | { readonly ask: 'status' | 'metrics' | 'events' | 'leave' | 'doctor' | 'reload' }
  | { readonly ask: 'roles' | 'config' }
  /** `withAbsent`: also the members that gossip has forgotten. */
  | { readonly ask: 'members'; readonly withAbsent?: boolean }
  | { readonly ask: 'progress'; readonly role: string; readonly progress: Progress }
  | {
      readonly ask: 'targets'
      readonly role: string
      readonly version: string
      readonly nodes: readonly string[]
    }
  | { readonly ask: 'due'; readonly role: string; readonly nodes: readonly NodeId[] }
  | { readonly ask: RoleQuestion; readonly role: string }
  | { readonly ask: 'move'; readonly role: string; readonly to: string }
  | { readonly ask: 'preview'; readonly document: string }
  | { readonly ask: 'add'; readonly statements: readonly string[] }
