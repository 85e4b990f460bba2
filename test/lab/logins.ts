// Passwords on the nodes, as PAM sees them.
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import type { TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

export const isPassword = (user: string, password: string): string =>
  `printf '%s\\0' ${quoteWord(password)} | unix_chkpwd ${user} nonull`

export async function untilPassword(nodes: readonly TestNode[], user: string, password: string) {
  for (const node of nodes) await untilThere(node, isPassword(user, password))
}

export async function passwd(node: TestNode, user: string, old: string, fresh: string) {
  const lines = [old, fresh, fresh].map(quoteWord).join(' ')
  await node.read(`printf '%s\\n' ${lines} | runuser -u ${user} -- passwd`)
}

export const classList = (count: number): string =>
  `Name,Email\n${Array.from({ length: count }, (_, n) => `Student ${n},student.${n}@example.edu\n`).join('')}`
