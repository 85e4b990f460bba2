// The flags of `cluster-os setup`: one for each of its questions.
import { DISTRIBUTION } from '../../cluster/services/first-choices.ts'
import type { Option } from '../common/option.ts'

export const SETUP_OPTIONS: readonly Option[] = [
  ['--name <name>', 'the name of the cluster; an existing one gets more machines (cluster)'],
  ['--method <method>', 'ssh for machines that run Debian 13, stick to install them, or live'],
  ['--here', 'make this machine the first node, and operate the cluster by SSH'],
  ['--hosts <hosts>', 'ssh: the machines, as USER@HOST,USER@HOST:PORT'],
  ['--accept-host-keys', 'trust SSH host keys that are not known yet, without asking'],
  ['--image <file>', 'stick: the node image, or build to make it in a checkout'],
  ['-o, --out <path>', 'stick: a removable device such as /dev/sdb, or a file'],
  ['--force', 'stick: erase the device without asking, or replace the file'],
  ['--network <kind>', 'stick: wired or wifi (wired)'],
  ['--wifi-ssid <name>', 'stick: the wireless network that machines join'],
  ['--wifi-password-file <file>', 'stick: file with the password of that network'],
  ['--node <address>', 'stick, live: one running machine, to finish the setup'],
  ['--until <time>', 'live: when all PCs restart, such as 18:00; or none'],
  ['--keep <place>', 'live: where the work is kept: usb, an SFTP or S3 target, or nothing'],
  ['--keep-with <file>', 'live: the private SSH key or the S3 credentials for that server'],
  ['--user <name>', 'the first user, or none'],
  ['--user-password-file <file>', "file with that user's password"],
  ['--ssh-key <file>', 'public SSH key of that user, and of root after a stick; or none'],
  ['--timezone <zone>', "the nodes' time zone, or keep (that of this machine)"],
  ['--address <what>', 'what the site gives: a spare IP address, a DNS name, both, or nothing'],
  ['--password-file <file>', "file with the password of the cluster's keys"],
  ['--services <names>', 'the built-in services of a new cluster: all, none or a list (all)'],
  [`--${DISTRIBUTION.role} <distribution>`, 'upstream (the default) or k3s'],
  ['--no-science', 'a new cluster gets no environment science, with numpy and pandas'],
  ['-C, --check', 'ask and check, then only print the commands'],
  ['--restart', 'forget the answers of an unfinished setup'],
]

/** The flags whose values are saved until the setup has finished. */
type Answered =
  | 'name'
  | 'method'
  | 'hosts'
  | 'image'
  | 'out'
  | 'network'
  | 'wifiSsid'
  | 'node'
  | 'until'
  | 'keep'
  | 'keepWith'
  | 'user'
  | 'sshKey'
  | 'timezone'
  | 'address'
  | 'services'
  | 'leftOut'

export type Answers = Partial<Record<Answered, string>>

export interface SetupFlags extends Readonly<Answers> {
  readonly verbosity: number
  readonly here?: boolean
  readonly acceptHostKeys?: boolean
  /** False with --no-science, which is saved as `leftOut`. */
  readonly science?: boolean
  readonly force?: boolean
  readonly check?: boolean
  readonly restart?: boolean
  readonly passwordFile?: string
  readonly userPasswordFile?: string
  readonly wifiPasswordFile?: string
}
