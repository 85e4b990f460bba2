// The error for a wrong word or flag of `course`.
import { ClusterError } from '../../../agent/src/cli/service-api.ts'

export const usage = (message: string, hint: string): ClusterError =>
  new ClusterError('USAGE', message, { hint })
