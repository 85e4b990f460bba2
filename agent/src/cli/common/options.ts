// The flags of commands: groups that several have in common, and which command takes which.

import { CLUSTER_OPTIONS, SOCKET, WHOSE } from './cluster-options.ts'
import { type Option, saying } from './option.ts'

export { type Option, saying }

/** What vault can be asked to do. */
export const VAULT_ACTIONS = [
  'create',
  'encrypt',
  'decrypt',
  'view',
  'edit',
  'rekey',
  'encrypt-string',
] as const

/** What those commands can be asked to do. */
export const CLUSTER_ACTIONS = ['init', 'rotate-root'] as const
export const CONFIG_ACTIONS = [
  'show',
  'settings',
  'set',
  'unset',
  'enable',
  'edit',
  'apply',
  'history',
  'diff',
  'revert',
  'seal',
] as const
export const USER_ACTIONS = ['add', 'import', 'invite', 'remove', 'purge', 'list'] as const
export const ARTIFACT_ACTIONS = ['add', 'list'] as const
export const OPERATOR_ACTIONS = ['add', 'list', 'renew', 'revoke', 'store', 'withdraw'] as const
export const BUNDLE_ACTIONS = ['build', 'sign', 'push', 'list'] as const
export const SEED_ACTIONS = ['create', 'list', 'revoke'] as const

/** What schema can be asked for. */
export const SCHEMAS = ['playbook', 'tasks', 'config'] as const

export const INVENTORY: readonly Option[] = [
  ['-i, --inventory <source>', 'inventory file, folder, script or host list; may be repeated'],
]

const LIMIT: readonly Option[] = [
  ['-l, --limit <pattern>', 'only these hosts: names, groups, patterns, or @FILE'],
]

export const VAULT: readonly Option[] = [
  ['--vault-password-file <file>', 'file or program with the vault password; may be repeated'],
  ['--vault-id <id>', 'LABEL@FILE, LABEL@PROGRAM or LABEL@prompt; may be repeated'],
  ['-J, --ask-vault-pass', 'ask for the vault password'],
]

export const CONNECTION: readonly Option[] = [
  ['-c, --connection <type>', 'ssh, or local for this machine'],
  ['-u, --user <name>', 'log in as this user'],
  ['--private-key <file>', 'private key file to log in with'],
  ['--ssh-common-args <args>', 'extra ssh options, such as "-o ProxyJump=gate"'],
  ['-k, --ask-pass', 'ask for the SSH password'],
  ['-b, --become', 'run tasks as another user, with sudo by default'],
  ['--become-user <name>', 'the user to become (root)'],
  ['--become-method <method>', 'sudo, su or doas'],
  ['-K, --ask-become-pass', 'ask for the sudo or su password'],
  ['-T, --timeout <seconds>', 'connection timeout (10)'],
  ['--task-timeout <seconds>', 'time limit for tasks that set no timeout (no limit)'],
]

/** Those of them that say how a host is reached, and need nobody to type a secret. */
const REACH = CONNECTION.filter(([flags]) => !/-pass|task-timeout/.test(flags))

const EXTRA: readonly Option[] = [
  ['-e, --extra-vars <vars>', 'variables: key=value, JSON, YAML or @FILE; may be repeated'],
]

const PACE: readonly Option[] = [['-f, --forks <count>', 'number of hosts to run in parallel (20)']]

const DIFF: Option = ['-D, --diff', 'show what changes in files, line by line']

const TRYING: readonly Option[] = [
  ['-C, --check', 'predict what would happen, and change nothing'],
  DIFF,
]

const FORCING: readonly Option[] = [
  ['--force-handlers', 'run notified handlers even on hosts that fail'],
]

const SHOWING: readonly Option[] = [
  ['-v, --verbose', 'show the results of tasks; -vv and -vvv show more'],
  ['--output <format>', 'text, json, jsonl (one event a line) or junit'],
]

/** All that a plan is made with, and that it then keeps: apply takes no other. */
export const KEPT: Readonly<Record<string, string>> = Object.fromEntries(
  (
    '--inventory --limit --tags --skip-tags --connection --user --private-key --ssh-common-args ' +
    '--become --become-user --become-method --force-handlers --roles-path --operator --cluster'
  )
    .split(' ')
    .map((flag) => [flag, 'taken from the plan; a different value is refused']),
)

export const PLAYBOOK: readonly Option[] = [
  ['-t, --tags <tags>', 'only tasks with one of these tags, a,b; may be repeated'],
  ['--skip-tags <tags>', 'skip tasks with one of these tags; may be repeated'],
]

const STRICT: Option = [
  '--strict',
  'refuse unsupported modules, arguments and filters before the run',
]

const ROLES: readonly Option[] = [
  ['--roles-path <folders>', 'more folders to search for roles, separated by :'],
]

const EXPLAIN: readonly Option[] = [
  ['--host <name>', 'the host to show the value for (required)'],
  ['--play <play>', 'number or name of the play (the first, or that of --task)'],
  ['--task <text>', 'as seen by the first task with this in its name'],
  ['--output <format>', 'text or json'],
]

const LINT: readonly Option[] = [
  ['--fix', 'apply the safe fixes'],
  ['--list-rules', 'list the rules'],
  ['--skip-rule <rules>', 'skip these rules; may be repeated'],
  ['--enable-rule <rules>', 'enable rules that are off by default; may be repeated'],
  ['--output <format>', 'text or json'],
]

const STEERING: readonly Option[] = [
  ['--step', 'ask before each task: no, yes, or continue without asking'],
  ['--start-at-task <pattern>', 'start at the first task of this name; * is a wildcard'],
  ['--retry', 'only the hosts on which the last run of the playbook failed'],
  ['--profile', 'print the duration of tasks at the end'],
]

const HOLDING: readonly Option[] = [
  ['--wait-lease <seconds>', 'how long to wait for hosts that another run has locked (0)'],
  ['--no-lease', 'do not lock the hosts against other runs'],
]

export const OWING: readonly Option[] = [
  ['--no-pending-handlers', 'discard the handlers that the last run left pending'],
]

const BY_GATE: readonly Option[] = [
  ['--operator', 'with -i cluster: log in with the operator key in ~/.cluster-os'],
  ...saying(WHOSE, {
    '--cluster': 'with --operator: the cluster, if ~/.cluster-os has several',
    '--password-file': 'with --operator: file with the password of its key',
  }),
]

/** What a command needs that goes to hosts. */
const REACHING = [
  ...INVENTORY,
  ...LIMIT,
  ...VAULT,
  ...CONNECTION,
  ...BY_GATE,
  ...EXTRA,
  ...PACE,
] as const

const LISTING: readonly Option[] = [
  ['--list-tasks', 'list the tasks and run nothing'],
  ['--list-hosts', 'list the hosts and run nothing'],
  ['--list-tags', 'list the tags and run nothing'],
  ['--syntax-check', 'check the playbook and run nothing'],
]

export const TELLING: readonly Option[] = [
  ['--detailed-exitcode', 'exit code 3 when the prediction has changes, 0 when it has none'],
]

const PREDICTING: readonly Option[] = [
  ['--run-probes', 'also run read-only commands (`changed_when: false`, or a known program)'],
  ['--probe <task>', 'also run the command of the task of this name; may be repeated'],
]

/** The options of each command. A command that is not listed takes none. */
export const OPTIONS = {
  ...CLUSTER_OPTIONS,
  run: [
    ...REACHING,
    ...TRYING,
    ...FORCING,
    ...SHOWING,
    ...PLAYBOOK,
    ...ROLES,
    ...HOLDING,
    ...OWING,
    ...saying(TELLING, { '--detailed-exitcode': 'with --check: exit code 3 if anything changes' }),
    ...saying(PREDICTING, {
      '--run-probes': 'with --check: also run read-only commands',
    }),
    STRICT,
    ...LISTING,
    ...STEERING,
  ],
  plan: [
    ...REACHING,
    DIFF,
    ...FORCING,
    ['-v, --verbose', 'also show unchanged tasks'],
    ...PLAYBOOK,
    ...ROLES,
    STRICT,
    ...TELLING,
    ...PREDICTING,
    ['-o, --out <file>', 'write the plan there, for apply'],
    ['--role <name>', 'without a playbook: only this role'],
    ['--json', 'without a playbook: print JSON'],
    SOCKET,
  ],
  apply: saying(
    [
      ...REACHING,
      DIFF,
      ...FORCING,
      ...SHOWING,
      ...PLAYBOOK,
      ...ROLES,
      ...HOLDING,
      ['--allow-unknown', 'also run tasks whose effect the plan could not predict'],
    ],
    { ...KEPT, '--extra-vars': 'repeat the variables of the plan; it stores only their digests' },
  ),
  resume: [
    ['--list', 'list the interrupted runs of this folder'],
    ['--all', 'with --list: of all folders'],
    ['--forget <run>', 'remove the journal of a run'],
    ['--force', 'continue even if files or the inventory have changed'],
    ...SHOWING,
    ...saying(EXTRA, {
      '--extra-vars': 'repeat the secret variables of the run; the others are stored',
    }),
    ...HOLDING.slice(0, 1),
    SOCKET,
  ],
  exec: [
    ['-m, --module-name <module>', 'the module (command)'],
    ['-a, --args <args>', 'its arguments, as in a task: key=value, or the command itself'],
    ...LISTING.slice(1, 2),
    ...REACHING,
    ...TRYING,
    ...SHOWING,
    ...HOLDING,
  ],
  facts: [
    ['--filter <patterns>', 'only facts of these names; * is a wildcard'],
    ['-a, --args <args>', 'names of facts, or arguments of setup as in a task'],
    ...REACHING,
    ...SHOWING,
  ],
  inventory: [
    ['--list', 'the whole inventory, as JSON (the default)'],
    ['--graph', 'the groups as a tree'],
    ['--host <name>', 'the variables of one host'],
    ['--vars', 'with --graph: variables of hosts and groups too'],
    ['-y, --yaml', 'YAML instead of JSON'],
    ['--playbook-dir <folder>', 'also read group_vars and host_vars from there (this folder)'],
    ...INVENTORY,
    ...VAULT,
  ],
  vault: [
    ...VAULT,
    ['--encrypt-vault-id <label>', 'encrypt, edit, encrypt-string: the vault id to encrypt with'],
    ['--new-vault-password-file <file>', 'rekey: file or program with the new password'],
    ['--new-vault-id <id>', 'rekey: LABEL@FILE with the new password'],
    ['--output <file>', 'encrypt, decrypt, encrypt-string: write there, - for standard output'],
    ['-n, --name <name>', 'encrypt-string: the name of the variable'],
  ],
  version: [['--digest', 'SHA-256 of this program']],
  lint: [...LINT, ...EXTRA, ...ROLES, ...VAULT],
  explain: [...EXPLAIN, ...INVENTORY, ...VAULT, ...REACH, ...EXTRA, ...ROLES],
  doc: [['-l, --list', 'list all modules, actions and keywords']],
} as const satisfies Record<string, readonly Option[]>
