// The flags of the commands that ask or change a cluster.
import { type Option, saying } from './option.ts'

/** Whose key it is that signs. */
export const WHOSE: readonly Option[] = [
  ['--cluster <name>', 'the cluster, where ~/.cluster-os has several'],
  ['--password-file <file>', 'file with the password of the key, instead of asking for it'],
]

/** What a command needs that signs with the keys of an operator. */
const SIGNING: readonly Option[] = [...WHOSE, ['--force', 'put new files where some are already']]

const ROOT_KEY: readonly Option[] = [
  ['--root-key <file>', 'file of the root key, where it is not in ~/.cluster-os/NAME'],
  ['--new-password-file <file>', 'file with the password of the key that is made'],
]

const EXPIRES: Option = ['--expires <time>', 'good for so long: 90s, 15m, 12h, 7d, 52w']

const IDENTITY: readonly Option[] = [
  ['--identity <folder>', "folder of this machine's identity (that of its agent)"],
]

const TAKING: Option = ['--take-admitted', 'revoke: the machines that it let in are taken out too']

/** Commands of operators. */
const OPERATING = {
  cluster: [
    ...SIGNING,
    ['--name <name>', 'init: the name of the cluster (cluster)'],
    ['--here', 'init: make this machine the first member; needs --root-key'],
    ['--ipv4 <network>', 'init: the network of the overlay, 10.A.0.0/16'],
    ['--services <names>', 'init: the built-in services that are on: all, none or a list (all)'],
    ...saying([EXPIRES], { '--expires': 'init: the operator key is good for so long (365d)' }),
    ...saying(ROOT_KEY, {
      '--root-key': 'init: write the root key there; rotate-root: it is there now',
      '--new-password-file': 'rotate-root: file with the password of the new key',
    }),
    ['--new-root-key <file>', 'rotate-root: write the new root key there'],
    ...IDENTITY,
  ],
  operator: [
    ...SIGNING,
    ...ROOT_KEY,
    ...saying([EXPIRES], { '--expires': 'add: the key is good for so long (365d)' }),
    ['-o, --out <folder>', 'add: write the folder of the new operator there'],
    TAKING,
  ],
  seed: [
    ...SIGNING,
    ['-o, --out <file>', 'create: write the seed there'],
    ...saying([EXPIRES], { '--expires': 'create: it lets machines in for so long (7d)' }),
    ['--most-joins <count>', 'create: so many machines (256); 0 for no bound'],
    ['--most-coordinators <count>', 'create: so many of them may coordinate (0: no bound)'],
    ['--no-coordinate', 'create: none of its machines may coordinate'],
    ['--roles <roles>', 'create: its machines may have these roles only, a,b'],
    ['--expect <count>', 'create: how many members the cluster is to have'],
    ['--hint <address>', 'create: where a member is found, ADDRESS:PORT; may be repeated'],
    ['--wifi-ssid <name>', 'create: the wireless network that machines join'],
    ['--wifi-password-file <file>', 'create: file with the password of that network'],
    TAKING,
  ],
  bundle: [
    ...SIGNING,
    ['-o, --output <file>', 'build: write the bundle there (NAME-VERSION.bundle)'],
    ['--settings <file>', 'push, list: instead of /etc/cluster-os/agent.yml'],
    ['--json', 'list: for programs'],
  ],
  id: [...IDENTITY, ['--settings <file>', 'instead of /etc/cluster-os/agent.yml']],
} as const satisfies Record<string, readonly Option[]>

export const SOCKET: Option = ['--socket <file>', "the agent's control socket"]
const JSON_FLAG: Option = ['--json', 'for programs']
const PRESSING: Option = ['--pressing', 'also machines that rest after failures']
const FOLLOWING = [
  ['-f, --follow', 'go on as it happens, with the next ones too'],
  JSON_FLAG,
  SOCKET,
] as const

const WAITING: readonly Option[] = [
  ['--wait', 'wait until every role is ready on every node that is up, with progress'],
  ['--timeout <time>', 'with --wait: give up after this: 90s, 15m, 2h (no limit)'],
]

export const CLUSTER_OPTIONS = {
  agent: [['--settings <file>', 'instead of /etc/cluster-os/agent.yml']],
  status: [JSON_FLAG, ...WAITING, SOCKET],
  member: [JSON_FLAG, SOCKET],
  selftest: [
    JSON_FLAG,
    ['--user <name>', 'run the jobs as this user (the first of the configuration, or nobody)'],
    ...WAITING,
    SOCKET,
  ],
  user: [
    ['--uid <number>', 'add: the uid (one that follows from the name)'],
    ['--groups <names>', 'add: further groups, a,b; those that a node lacks are created'],
    ['--comment <text>', 'add: the full name'],
    ['--shell <path>', 'add: the login shell (/bin/bash)'],
    ['--ssh-key <file>', 'add: file with the public SSH keys, one a line'],
    ['--ask-user-password', 'add: ask for a password for the user'],
    ['--user-password-file <file>', 'add: file with a password for the user'],
    ['--json', 'list: for programs'],
    ...WAITING,
    ...WHOSE,
    SOCKET,
  ],
  members: [JSON_FLAG, ['--watch', 'again whenever it changes'], SOCKET],
  revoke: [
    ...SIGNING,
    ['--explain', 'sign nothing, and ask all members what they still have of it'],
    SOCKET,
  ],
  leave: [['--drain', 'first take no more jobs, and wait for those that run here'], SOCKET],
  role: [SOCKET],
  voters: [
    ...SIGNING,
    ['--to <node>', 'reset: this node votes from now on; may be repeated'],
    JSON_FLAG,
    SOCKET,
  ],
  act: [
    ['--play <number>', 'of its playbook, from 0'],
    ['--basis <digest>', 'what the coordinator goes by'],
    ['--here', 'by this machine itself, all plays'],
    ['--remove', 'with --here: the removal playbook of a role that is off'],
    ['--more', 'a later play is for this machine too'],
    PRESSING,
    ['-C, --check', 'look only, and change nothing'],
    SOCKET,
  ],
  coordinate: [
    ['-C, --check', 'have members look only, and tell'],
    PRESSING,
    ['--prepared', 'wait until this node is elected'],
    SOCKET,
  ],
  runs: FOLLOWING,
  logs: FOLLOWING,
  config: [
    ...SIGNING,
    ['--replaces <version>', 'apply: the version in force, where no agent tells it'],
    ['--json', 'show, history: for programs'],
    ...WAITING,
    SOCKET,
  ],
  pause: [['--for <time>', 'so long: 90s, 15m, 12h, 7d, 52w'], ...SIGNING.slice(0, 2), SOCKET],
  unpause: [...SIGNING.slice(0, 2), SOCKET],
  statement: [SOCKET],
  metrics: [SOCKET],
  reload: [SOCKET],
  doctor: [JSON_FLAG, ['--settings <file>', 'instead of /etc/cluster-os/agent.yml'], SOCKET],
  ...OPERATING,
} as const satisfies Record<string, readonly Option[]>
