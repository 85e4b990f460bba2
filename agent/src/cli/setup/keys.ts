// The cluster that is set up: its name, its services, and the step that creates its keys.
import { isName } from '../../cluster/identity/files/cluster-file.ts'
import { nodeIdOf } from '../../cluster/protocol/encoding/node-id.ts'
import { DISTRIBUTION, firstDistribution } from '../../cluster/services/first-choices.ts'
import { providerOf } from '../../cluster/services/providers.ts'
import {
  clusterNames,
  operatorFolder,
  operatorHand,
  passwordFileOf,
} from '../common/operator-keys.ts'
import { newPasswordOf } from '../common/password-prompt.ts'
import { choicesOf, distributionOf } from '../operator/cluster.ts'
import { type Dialog, refuse } from './dialog.ts'
import type { Step } from './steps.ts'

export interface Target {
  readonly name: string
  /** Undefined before the cluster has keys. */
  readonly clusterId: string | undefined
  readonly services: readonly string[]
  readonly distribution: string
  /** Selects it in a command, if this machine has several. */
  readonly words: readonly string[]
}

const { role: FLAG } = DISTRIBUTION

export const KEYS_CREATED = 'keys'

export async function askTarget(dialog: Dialog): Promise<Target> {
  const { flags, state, context } = dialog
  const names = clusterNames(context)
  const hint = 'lowercase letters, digits and dashes, at most 32'
  const name = await dialog.answer('name', {
    text: 'Name of the cluster',
    proposal: names.length > 1 ? undefined : (names[0] ?? 'cluster'),
    check: (text) => (isName(text) ? text : refuse(`${text} is not a valid cluster name`, hint)),
  })
  const words = names.some((other) => other !== name) ? ['--cluster', name] : []
  if (names.includes(name)) {
    const { clusterId, services = [] } = operatorFolder({ cluster: name }, context).cluster()
    dialog.say(`The cluster ${name} exists; its keys and its choice of services stay.`)
    const distribution = firstDistribution(services)
    return { name, words, clusterId: nodeIdOf(clusterId), services, distribution }
  }
  const given = { ...state.answers, ...flags }
  const chosen = {
    services: flags.services ?? state.answers.services ?? 'all',
    [FLAG]: distributionOf(given),
  }
  if (flags.science === false) state.answers.leftOut = providerOf('first_environment').name
  const init = { ...chosen, science: state.answers.leftOut === undefined, verbosity: 0 }
  const services = choicesOf(init)
  Object.assign(state.answers, chosen)
  // Steps that were done with keys which have since been deleted do not count.
  state.done.length = 0
  state.save()
  return { name, words, clusterId: undefined, services, distribution: distributionOf(given) }
}

/** Asks for the password. Afterwards the operator key is open, or the returned step opens it. */
export async function keySteps(target: Target, dialog: Dialog): Promise<Step[]> {
  const { flags, context, state } = dialog
  const { name, distribution } = target
  const file = passwordFileOf(flags, context)
  const open = (given: typeof flags, by: typeof context): Promise<unknown> => {
    const folder = operatorFolder({ cluster: name }, context)
    return operatorHand(folder, folder.cluster(), given, by)
  }
  if (target.clusterId !== undefined) {
    if (flags.check !== true) await dialog.retry(() => open(flags, context), file === undefined)
    return []
  }
  let password = ''
  const askSecret = (): Promise<string> => Promise.resolve(password)
  const { services = 'all', leftOut } = state.answers
  const choices = [`--${FLAG}`, distribution, '--services', services]
  if (leftOut !== undefined) choices.push('--no-science')
  if (state.answers.method === 'live') choices.push('--live')
  const step: Step = {
    title: "create the cluster's keys",
    argv: ['cluster-os', 'cluster', 'init', '--name', name, ...choices],
    id: KEYS_CREATED,
    isAtomic: true,
    advice: flags.here === true ? /^operator key:[^]*/m : /\nTo add nodes:[^]*/,
    prepare: async () => {
      const ask = (): Promise<string> =>
        newPasswordOf(`keys of ${name}`, file, '--password-file', context)
      password = await dialog.retry(ask, file === undefined)
      return askSecret
    },
    // The file may be a pipe, which can be read only once.
    after: () => open({ verbosity: 0 }, { ...context, askSecret, environment: () => undefined }),
  }
  return [step]
}
