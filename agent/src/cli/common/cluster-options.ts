// The flags of the commands that ask or change a cluster.
import { DISTRIBUTION } from '../../cluster/services/first-choices.ts'
import { type Option, saying } from './option.ts'

/** Options that select and unlock the signing key. */
export const WHOSE: readonly Option[] = [
  ['--cluster <name>', 'the cluster to use, if ~/.cluster-os has several'],
  ['--password-file <file>', 'read the password of the key from this file'],
]

/** Options of commands that sign with an operator's key. */
const SIGNING: readonly Option[] = [...WHOSE, ['--force', 'overwrite existing files']]

const ROOT_KEY: readonly Option[] = [
  ['--root-key <file>', 'the root key, if it is not in ~/.cluster-os/NAME'],
  ['--new-password-file <file>', 'read the password of the new key from this file'],
]

export const SOCKET: Option = ['--socket <file>', "the agent's control socket"]

const EXPIRES: Option = ['--expires <time>', 'validity: 90s, 15m, 12h, 7d, 52w']

const IDENTITY: readonly Option[] = [
  ['--identity <folder>', "folder of this node's identity (as in agent.yml)"],
]

const TAKING: Option = ['--take-admitted', 'revoke: also revoke the nodes that it admitted']

/** Commands of operators. */
const OPERATING = {
  cluster: [
    ...SIGNING,
    ['--name <name>', 'init: the name of the cluster (cluster)'],
    ['--here', 'init: make this machine the first member; needs --root-key'],
    ['--ipv4 <network>', 'init: the mesh network, 10.A.0.0/16'],
    [`--${DISTRIBUTION.role} <distribution>`, 'init: upstream (the default) or k3s'],
    ['--services <names>', 'init: the built-in services that are on: all, none or a list (all)'],
    ['--no-science', 'init: sticks and setup leave out the environment science'],
    ['--live', 'init: its machines run from memory, started by usb --live'],
    ...saying([EXPIRES], { '--expires': 'init: validity of the operator key (365d)' }),
    ...saying(ROOT_KEY, {
      '--root-key': 'init: write the root key there; rotate-root: the current root key',
      '--new-password-file': 'rotate-root: file with the password of the new key',
    }),
    ['--new-root-key <file>', 'rotate-root: write the new root key there'],
    ...IDENTITY,
  ],
  operator: [
    ...SIGNING,
    ...ROOT_KEY,
    ...saying([EXPIRES], { '--expires': 'add, renew, store: validity of the key (365d)' }),
    ['-o, --out <folder>', 'add: write the folder of the new operator there'],
    SOCKET,
    TAKING,
  ],
  seed: [
    ...SIGNING,
    ['-o, --out <file>', 'create: write the seed there'],
    ...saying([EXPIRES], { '--expires': 'create: how long it admits nodes (7d)' }),
    ['--most-joins <count>', 'create: the most nodes that it admits (256); 0 for no limit'],
    ['--most-coordinators <count>', 'create: the most nodes that may coordinate (0: no limit)'],
    ['--no-coordinate', 'create: none of its nodes may coordinate'],
    ['--roles <roles>', 'create: the node roles that its nodes may have, a,b'],
    ['--expect <count>', 'create: the expected number of members'],
    ['--hint <address>', 'create: the address of a member, ADDRESS:PORT; may be repeated'],
    ['--wifi-ssid <name>', 'create: the wireless network that machines join'],
    ['--wifi-password-file <file>', 'create: file with the password of that network'],
    ['--no-wifi', 'create: machines join no wireless network'],
    ['--ssh-key <file>', 'create: public SSH keys that may log in as root on the node image'],
    TAKING,
  ],
  usb: [
    ['--seed <file>', 'the seed that machines join with'],
    ['-o, --out <path>', 'write the stick there: a file, or a removable device such as /dev/sdb'],
    ['--live', 'machines run from memory, and no disk is touched; needs cluster init --live'],
    ['--config <file>', 'with --live: the first configuration, from live prepare'],
    ['--data <file>', 'a data set from data build, which all nodes get; may be repeated'],
    ['--env <file>', 'an environment from env build, which all nodes offer; may be repeated'],
    ['--artifact <file>', 'a large file that each node adds to its artifacts; may be repeated'],
    ['--erase-disk <serial>', 'install on this disk even if it has data; may be repeated'],
    ['--user-data <file>', 'a cloud-init configuration for the first boot'],
    ['--force', 'replace an existing file; erase the device without asking'],
  ],
  'first-boot': [['--root <folder>', 'the root of the system to configure (/)']],
  bundle: [
    ...SIGNING,
    ['-o, --output <file>', 'build: write the bundle there (NAME-VERSION.bundle)'],
    ['--settings <file>', 'push, list: settings file (/etc/cluster-os/agent.yml)'],
    ['--json', 'list: print JSON'],
  ],
  id: [...IDENTITY, ['--settings <file>', 'settings file (/etc/cluster-os/agent.yml)']],
} as const satisfies Record<string, readonly Option[]>

const JSON_FLAG: Option = ['--json', 'print JSON']
const PRESSING: Option = ['--pressing', 'ignore the backoff after failures']
const FOLLOWING = [['-f, --follow', 'follow this run and later ones'], JSON_FLAG, SOCKET] as const

export const WAITING: readonly Option[] = [
  ['--wait', 'wait until every role is ready on every node that is up, with progress'],
  ['--timeout <time>', 'with --wait: give up after this: 90s, 15m, 2h (no limit)'],
]

export const CLUSTER_OPTIONS = {
  agent: [['--settings <file>', 'settings file (/etc/cluster-os/agent.yml)']],
  status: [
    JSON_FLAG,
    ['-w, --watch', 'keep it up to date'],
    ['-v, --verbose', 'also show ids, coordinators and their terms'],
    ...WAITING,
    SOCKET,
  ],
  member: [JSON_FLAG, SOCKET],
  selftest: [
    JSON_FLAG,
    ['--user <name>', 'run the jobs as this user (the first of the configuration, or nobody)'],
    ...WAITING,
    SOCKET,
  ],
  user: [
    ['--uid <number>', 'add: the uid (an unused one)'],
    ['--same-person', "add, import: give a removed user's uid and files back"],
    ['--groups <names>', 'add: further groups, a,b; replaces those of an existing user'],
    ['--comment <text>', 'add: the full name'],
    ['--shell <path>', 'add: the login shell (/bin/bash)'],
    ['--ssh-key <file>', 'add: file with the public SSH keys, of OpenSSH or PuTTY'],
    ['--ask-user-password', 'add: ask for a password for the user'],
    ['--user-password-file <file>', 'add: file with a password for the user'],
    ['--link', 'add, invite: print a link by which one user sets a password'],
    ['--email <address>', 'add: the address by which a class list finds this account'],
    ['--expires <day>', 'add, import: the last day of the account, as 2027-06-30, or never'],
    ['--group <names>', 'import: add everybody to these groups, a,b'],
    ['--prefix <letters>', 'import: goes before a student number (s)'],
    ['--columns <headings>', 'import: headings that are not known, as login=Kennung,number=Nr'],
    ['--encoding <name>', 'import: the code page of a list that is not Unicode (detected)'],
    ['--keep-ids', "import: take the list's columns uid, gid and group, as for an old cluster"],
    ['--no-invite', 'import: create no invitations'],
    ['--out <file>', 'add, import, invite: the CSV file for the links (beside the operator key)'],
    ['--force', 'add, import, invite: replace that file; remove, purge: do not ask'],
    ['--archive <folder>', 'purge: first save each home there, as a tar file'],
    ['--valid-for <time>', 'add, import, invite: how long a link works (14d)'],
    ['--url <address>', "add, import, invite: the hub's address in the links (as in status)"],
    ['-C, --check', 'show what would change, and change nothing'],
    ['--json', 'list: print JSON'],
    ...WAITING,
    ...WHOSE,
    SOCKET,
  ],
  artifact: [JSON_FLAG, SOCKET],
  members: [JSON_FLAG, ['--watch', 'print again on every change'], SOCKET],
  revoke: [
    ...SIGNING,
    ['--explain', 'sign nothing; check that all members have dropped the node'],
    ['--secrets', 'sign nothing; list the secrets to replace after a node is lost'],
    SOCKET,
  ],
  leave: [['--drain', 'stop accepting jobs and wait for running ones first'], SOCKET],
  role: [SOCKET],
  voters: [
    ...SIGNING,
    ['--to <node>', 'reset: this node votes from now on; may be repeated'],
    JSON_FLAG,
    SOCKET,
  ],
  act: [
    ['--play <number>', 'index of the play, from 0'],
    ['--basis <digest>', "the coordinator's input digest"],
    ['--agreed <version>', "the role's version, if the agent has compared the views"],
    ['--here', 'apply all plays without a coordinator'],
    ['--remove', 'with --here: the removal playbook of a role that is off'],
    ['--preview', 'dry run of the configuration on standard input'],
    ['--more', 'a later play also targets this node'],
    PRESSING,
    ['-C, --check', 'dry run: change nothing'],
    SOCKET,
  ],
  coordinate: [['-C, --check', 'dry run on all members'], PRESSING, SOCKET],
  runs: FOLLOWING,
  logs: [['-D, --diff', 'show every event of every node, with the differences'], ...FOLLOWING],
  config: [
    ...WHOSE,
    ['--force', 'overwrite existing files; apply, set, unset, edit, revert: do not ask first'],
    ['--replaces <version>', 'apply: the active version, if no local agent is running'],
    ['--json', 'show, settings, history: print JSON'],
    ['-C, --check', 'apply, set, unset, edit, revert: show the difference only'],
    ['-D, --diff', 'history: show each change; with --check: also the changes on each node'],
    ['--same-person', 'removed users who return get their uids and files back'],
    ['--no-wait', 'set, unset, edit, revert: return when the cluster has accepted it'],
    ...WAITING,
    SOCKET,
  ],
  pause: [['--for <time>', 'duration: 90s, 15m, 12h, 7d, 52w'], ...SIGNING.slice(0, 2), SOCKET],
  unpause: [...SIGNING.slice(0, 2), SOCKET],
  statement: [SOCKET],
  metrics: [SOCKET],
  banner: [SOCKET],
  reload: [SOCKET],
  doctor: [JSON_FLAG, ['--settings <file>', 'settings file (/etc/cluster-os/agent.yml)'], SOCKET],
  ...OPERATING,
} as const satisfies Record<string, readonly Option[]>
