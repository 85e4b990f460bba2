// What the site gives the cluster: a spare IP address, a DNS name, both or nothing.
import { providerOf } from '../../cluster/services/providers.ts'
import { type Dialog, refuse } from './dialog.ts'
import { KEYS_CREATED, type Target } from './keys.ts'
import { configStep, type Step } from './steps.ts'

const { role: ROLE, name: NAME, ip: IP, command: COMMAND } = providerOf('address')
const NOTHING = 'nothing'
const IPV4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/
const DNS_NAME = /^(?=.{1,253}$)(?:[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?\.)+[a-z][a-z\d-]{0,62}$/

export function parseSiteAnswer(answer: string): { name?: string; ip?: string } {
  const words = answer
    .toLowerCase()
    .split(/[\s,]+/)
    .map((word) => word.replace(/^https?:\/\//, '').replace(/[./]$/, ''))
    .filter((word) => !['', 'none', NOTHING].includes(word))
  const [ip, name] = [IPV4, DNS_NAME].map((pattern) => words.find((word) => pattern.test(word)))
  const stray = words.find((word) => word !== ip && word !== name)
  if (stray === undefined) return { ...(name && { name }), ...(ip && { ip }) }
  return refuse(
    `${stray} is not the one IPv4 address or the one DNS name`,
    `write 192.168.1.240, hub.example.edu, both, or ${NOTHING}`,
  )
}

const isNew = (target: Target, { state }: Dialog): boolean =>
  target.clusterId === undefined || state.done.includes(KEYS_CREATED)

/** A cluster that exists keeps what it has, unless the flag is given. */
export async function askAddress(target: Target, dialog: Dialog): Promise<void> {
  const isGiven = dialog.flags.address !== undefined
  if (!target.services.includes(ROLE)) {
    const hint = `cluster-os config set vars.${NAME} NAME, or vars.${IP} ADDRESS`
    if (isGiven) refuse(`--address needs a cluster that was created with the service ${ROLE}`, hint)
    return
  }
  if (!isGiven && !isNew(target, dialog)) return
  await dialog.answer('address', {
    text: `What your site gives the cluster: a spare IP address, a DNS name, both, or ${NOTHING}`,
    proposal: NOTHING,
    check: (answer) => Object.values(parseSiteAnswer(answer)).join(' ') || NOTHING,
  })
}

/** Many clusters are called `cluster`, so such a one keeps the name that its id gives it. */
export function addressSteps(target: Target, via: readonly string[], dialog: Dialog): Step[] {
  const { address } = dialog.state.answers
  if (address === undefined) return []
  const local = `${target.name}.local`
  const isNamed = isNew(target, dialog) && target.name !== 'cluster' && DNS_NAME.test(local)
  const { ip, name = isNamed ? local : undefined } = parseSiteAnswer(address)
  const set = (setting: string, value: string, title: string): Step =>
    configStep(`vars.${setting}`, value, title, via)
  return [
    ...(ip ? [set(IP, ip, 'take the spare address')] : []),
    ...(name ? [set(NAME, name, 'give the cluster its name in the network')] : []),
  ]
}

export function showAddressSteps(via: readonly string[], dialog: Dialog): Step[] {
  if (dialog.state.answers.address === undefined) return []
  return [{ title: 'show how people reach the cluster', argv: ['cluster-os', COMMAND, ...via] }]
}
