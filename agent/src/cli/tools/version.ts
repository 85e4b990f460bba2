// cluster-os version: what this is, to the byte.
import { VERSION } from '../../cluster/node/release.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { programDigest } from '../common/program-digest.ts'

export const versionText = (): string => VERSION ?? 'checkout'

export function versionCommand(
  flags: { digest?: boolean },
  program: string,
  context: CommandContext,
): number {
  const digest = flags.digest === true ? programDigest(program) : undefined
  if (digest !== undefined) {
    context.write(`${digest}\n`)
    return 0
  }
  context.write(`cluster-os ${versionText()}\n`)
  return 0
}
