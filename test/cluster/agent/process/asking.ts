// Queries an agent through its control socket.
import { askUnix } from '../../../../agent/src/shared/net/unix.ts'

/** All lines of an answer. */
export async function answersAt(socket: string, request: unknown): Promise<unknown[]> {
  const answers: unknown[] = []
  for await (const line of askUnix(socket, JSON.stringify(request))) answers.push(JSON.parse(line))
  return answers
}
