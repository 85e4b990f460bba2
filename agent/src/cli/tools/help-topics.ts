// What `cluster-os help` says beyond the table of commands: groups, actions and examples.
import { SERVICE_FACTS } from '../../cluster/services/builtin-roles.ts'
import { providerOf } from '../../cluster/services/providers.ts'

/** The short overview. It also lists the commands of a site's roles, under "Other". */
export const DAILY: Readonly<Record<string, readonly string[]>> = {
  'Set up a cluster': ['setup', 'cluster', 'join', 'seed', 'usb'],
  'See how it is doing': ['status', 'members', 'logs', 'doctor', 'selftest', 'report'],
  'Change what it runs': ['user', 'env', 'config', 'deploy'],
  'Maintain it': ['backup', 'upgrade', 'maintenance', 'shutdown', 'remove'],
  'Run playbooks': ['run', 'exec'],
}

/** The cluster's commands that need neither root nor an operator key. */
export const FOR_USERS = [
  ['env add NAME FILE', 'Put a conda environment of your own on every node'],
  ['env list', 'List each environment with its versions'],
  ['env show NAME', 'Show the state of one on each node'],
  ['env share NAME [GROUP]', 'Let a group use one of yours; with --public, everybody'],
  ['env rollback NAME', 'Return yours to its previous version'],
  ['env remove NAME', 'Remove one of yours'],
  ['data add NAME FOLDER', 'Put a data set on every node; list, show, share and remove as for env'],
  ['du', 'Show the size of your home'],
  ['folder share', 'Share a private folder with a colleague'],
  ['hand-in submit COURSE PATH', 'For students: hand in a file or folder'],
  ['hand-in list COURSE', "For teachers: show the students' work; collect copies it"],
  ['take-over', "For teachers: become the owner of files in a course's common"],
  ['backup list [FOLDER]', 'List the backups, or your files in one'],
  ['backup restore PATH', 'Restore a file or a folder of your home'],
] as const

function serviceGroups(): Record<string, string[]> {
  const groups: Record<string, string[]> = {}
  for (const [heading, names] of SERVICE_FACTS.flatMap(({ help = {} }) => Object.entries(help))) {
    groups[heading] = [...(groups[heading] ?? []), ...names]
  }
  return groups
}

/** `help --all`, by job. A command that is in none of them is listed under "Other". */
export const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Set up a cluster': ['setup', 'cluster', 'join', 'seed', 'usb'],
  'See how it is doing': [
    'status',
    'members',
    'member',
    'logs',
    'runs',
    'events',
    'doctor',
    'selftest',
    'report',
    'metrics',
  ],
  'Users and their software': [
    'user',
    'course',
    'env',
    'data',
    'du',
    'folder',
    'hand-in',
    'take-over',
  ],
  'Change what it runs': ['deploy', 'config', 'artifact', 'bundle', 'pause', 'unpause'],
  'Maintain nodes': [
    'upgrade',
    'maintenance',
    'shutdown',
    'wake',
    'sleep',
    'disk',
    'remove',
    'revoke',
    'leave',
    'reload',
    'id',
  ],
  ...serviceGroups(),
  Keys: ['operator', 'statement'],
  'Leaders and elections': ['roles', 'role', 'voters'],
  'Run playbooks': ['run', 'plan', 'apply', 'resume', 'exec', 'facts', 'inventory'],
  'Write playbooks': ['lint', 'doc', 'explain', 'vault', 'schema'],
  'This program': ['help', 'version', 'completion'],
}

/** Units, agents and scripts start these. */
export const INTERNAL = [
  'agent',
  'act',
  'coordinate',
  'executor',
  'key',
  'complete',
  'first-boot',
  'banner',
  'hook',
]

/** Second names, with the commands that they stand for. */
export const ALIASES: Readonly<Record<string, string>> = { nodes: 'members' }

export const ACTIONS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  cluster: {
    init: 'create the keys of a new cluster in ~/.cluster-os',
    'rotate-root': 'replace the root key',
  },
  seed: {
    'create [NAME]': 'write a join token for new machines',
    list: 'list the seeds of this operator',
    'revoke NAME': 'stop a seed from admitting machines',
  },
  config: {
    'show [VERSION]': 'print the active configuration, or an earlier one',
    'settings [ROLE]': "list the roles' settings with values, defaults and help",
    'set KEY VALUE': 'change one value, and wait for the nodes',
    'unset KEY': 'remove one key, and wait for the nodes',
    'enable ROLE...': 'switch roles on, and wait for the nodes',
    edit: 'change it in $EDITOR, and wait for the nodes',
    'apply FILE': 'replace it by a file',
    history: 'list the latest versions',
    'diff [FILE|VERSION]': 'compare it with a file or an earlier version',
    'revert [VERSION]': 'undo the last change, or go back to VERSION; waits for the nodes',
    'seal [FILE]': 'encrypt a secret for use in it',
  },
  user: {
    'add NAME': 'create an account on every node, or change it',
    'import FILE': 'create the accounts of a class list in CSV, each with an invitation',
    'invite NAME...': 'replace the password by a one-time link that sets a new one',
    'remove NAME...': 'remove the account; its files stay',
    'purge [NAME...]': 'list the homes of removed users, ask, and delete them',
    list: 'list the accounts',
  },
  bundle: {
    'build FOLDER': 'pack a role into one file',
    'sign FILE': 'sign it with the operator key',
    'push FILE': 'store it on members',
    list: 'list the bundles that a member holds',
  },
  operator: {
    'add NAME': 'create another operator key, with the root key',
    list: 'list the operators',
    renew: 'extend the validity of this operator key, with the root key',
    'revoke NAME': 'revoke an operator key',
    store: 'put a new operator key on all nodes, so that SSH is enough; with the root key',
    withdraw: 'revoke and remove the key on the nodes, with the root key',
  },
  statement: { 'add FILE...': 'submit statements that were signed without a contact' },
  role: {
    'NAME move NODE': 'make that node the coordinator of the role',
    'NAME refresh': "run the role's ready and publish programs on this node now",
  },
  artifact: { 'add FILE': 'store a file, and print its SHA-256', list: 'list those of a node' },
  voters: { reset: 'replace the voters by those of --to, when too many are gone' },
  vault: {
    'create FILE': 'write a new encrypted file in $EDITOR',
    'encrypt FILE...': 'encrypt files in place',
    'decrypt FILE...': 'decrypt files in place',
    'view FILE...': 'print their content',
    'edit FILE': 'change it in $EDITOR',
    'rekey FILE...': 'change their password',
    'encrypt-string': 'encrypt one value for a YAML file',
  },
}

/** Without `cluster-os COMMAND`. */
export const EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  setup: ['--name lab --hosts root@host1,root@host2 --user alice --check'],
  report: ['-o report.tar.gz root@10.0.0.14'],
  cluster: ['init --name lab', 'init --services users'],
  join: ['root@10.0.0.11 root@10.0.0.12 root@10.0.0.13', '-i hosts.ini --check', 'ubuntu@gpu1 -K'],
  seed: ['create -o seed.yml --expires 2d'],
  usb: ['cluster-os.img.zst --seed seed.yml -o /dev/sdX'],
  selftest: ['--wait'],
  artifact: ['add corpus.tar'],
  status: ['--via root@10.0.0.11', '--watch', '--wait --timeout 10m'],
  members: ['--watch'],
  member: ['node2'],
  logs: [providerOf('jobs').role, 'motd --diff', '-f'],
  runs: ['--json'],
  events: ['--json'],
  doctor: ['--via root@10.0.0.12'],
  metrics: ['--via root@10.0.0.12'],
  deploy: ['roles/motd', 'roles/motd --check', 'roles/nginx --group web -e nginx_port=8080'],
  config: ['set roles.motd.vars.greeting hello', 'set roles.motd.state off', 'edit'],
  user: [
    'add alice --ssh-key alice.pub --wait',
    'import class.csv --group physics --expires 2027-06-30 --check',
  ],
  bundle: ['build motd', 'sign motd-1.0.0.bundle', 'push motd-1.0.0.bundle'],
  pause: ['motd --for 2h'],
  unpause: ['motd'],
  upgrade: ['--check', 'cluster-os_1.2.0_amd64.deb', '--system', '--system updates.tar'],
  wake: ['node7'],
  sleep: ['--check'],
  maintenance: ['node3', 'node3 --end'],
  shutdown: ['--requeue'],
  remove: ['node3'],
  revoke: ['node3', 'node3 --explain'],
  leave: ['--drain'],
  reload: ['--via root@10.0.0.12'],
  id: ['--via root@10.0.0.12'],
  operator: ['add admin'],
  statement: ['add lab-admin/operator.statement'],
  roles: ['--json'],
  role: [`${providerOf('jobs').role} move node2`],
  voters: ['reset --to node1'],
  run: ['site.yml -i hosts.ini --check --diff', 'site.yml -i cluster --operator'],
  plan: ['site.yml -i hosts.ini -o site.plan', '--role motd'],
  apply: ['site.plan'],
  resume: ['--list', 'motd'],
  exec: ['all -i cluster --operator -a uptime', 'web -i hosts.ini -m ping'],
  facts: ['all ansible_memtotal_mb -i hosts.ini'],
  inventory: ['-i cluster --graph'],
  lint: ['roles/motd'],
  doc: ['copy', '--list'],
  explain: ['var http_port --host web1 -i hosts.ini site.yml'],
  vault: ['edit secrets.yml'],
  schema: ['playbook > playbook.json'],
  help: ['deploy', '--all'],
  version: ['--digest'],
  completion: ['bash'],
}
