// Every setting that is read, and those of ansible.cfg that are reported as not read.
import type { Flags } from '../../engine/api/run-flags.ts'

type Kind = 'text' | 'yes' | 'path' | 'paths' | 'files' | 'ids' | 'list'

export interface Row {
  /** In cluster-os.yml, and in ansible.cfg unless `cfg` says otherwise. */
  readonly name: string
  readonly flag: keyof Flags
  readonly kind: Kind
  /** Section of ansible.cfg; `defaults` unless given. */
  readonly section?: string
  readonly cfg?: string
  /** An older `section.name` of ansible.cfg that still counts. */
  readonly formerly?: string
  readonly about: string
  /** In [ssh_connection] and as ANSIBLE_SSH_NAME too, which go first, as in Ansible. */
  readonly isOfSsh?: boolean
  /** Stands beside what the command line says, not behind it. */
  readonly isAdded?: boolean
}

const BECOME = { section: 'privilege_escalation' }
const SSH = { section: 'ssh_connection' }

/** Every setting that is read. The variable is ANSIBLE_NAME. */
export const SETTINGS: readonly Row[] = [
  { name: 'inventory', flag: 'inventory', kind: 'files', about: 'inventories, as with -i' },
  {
    name: 'forks',
    flag: 'forks',
    kind: 'text',
    about: 'hosts to run in parallel (20; Ansible 5)',
  },
  { name: 'remote_user', flag: 'user', kind: 'text', about: 'log in as this user' },
  { name: 'private_key_file', flag: 'privateKey', kind: 'path', about: 'key to log in with' },
  { name: 'timeout', flag: 'timeout', kind: 'text', about: 'connection timeout in seconds' },
  {
    name: 'task_timeout',
    flag: 'taskTimeout',
    kind: 'text',
    about: 'seconds a task without `timeout:` may take (no limit, as in Ansible)',
  },
  { name: 'transport', flag: 'connection', kind: 'text', about: 'ssh or local' },
  { name: 'ask_pass', flag: 'askPass', kind: 'yes', about: 'ask for the SSH password' },
  {
    name: 'host_key_checking',
    flag: 'hostKeyChecking',
    kind: 'text',
    isOfSsh: true,
    about: 'false accepts any host key that is not revoked; also in [ssh_connection]',
  },
  { name: 'roles_path', flag: 'rolesPath', kind: 'paths', about: 'folders to search for roles' },
  { name: 'gathering', flag: 'gathering', kind: 'text', about: 'implicit, explicit or smart' },
  {
    name: 'ansible_managed',
    flag: 'managed',
    kind: 'text',
    about: 'text of {{ ansible_managed }} in templates',
  },
  { name: 'become', flag: 'become', kind: 'yes', ...BECOME, about: 'run tasks as another user' },
  { name: 'become_user', flag: 'becomeUser', kind: 'text', ...BECOME, about: 'the user to become' },
  { name: 'become_method', flag: 'becomeMethod', kind: 'text', ...BECOME, about: 'sudo, su, doas' },
  {
    name: 'become_ask_pass',
    flag: 'askBecomePass',
    kind: 'yes',
    ...BECOME,
    about: 'ask for the sudo password',
  },
  {
    name: 'ssh_args',
    flag: 'sshArgs',
    kind: 'text',
    ...SSH,
    about: 'ssh options; ControlMaster and related options are ignored',
  },
  {
    name: 'ssh_common_args',
    flag: 'sshCommonArgs',
    kind: 'text',
    ...SSH,
    about: 'ssh options',
  },
  {
    name: 'vault_password_file',
    flag: 'vaultPasswordFile',
    isAdded: true,
    kind: 'files',
    about: 'file or program with the vault password',
  },
  {
    name: 'vault_identity_list',
    flag: 'vaultId',
    isAdded: true,
    kind: 'ids',
    about: 'LABEL@FILE, separated by commas',
  },
  {
    name: 'ask_vault_pass',
    flag: 'askVaultPass',
    kind: 'yes',
    about: 'ask for the vault password',
  },
  {
    name: 'diff_always',
    flag: 'diff',
    kind: 'yes',
    section: 'diff',
    cfg: 'always',
    about: 'show what changes in files',
  },
  {
    name: 'retry_files_enabled',
    flag: 'retryFiles',
    kind: 'yes',
    about: 'write NAME.retry with the hosts that failed',
  },
  {
    name: 'retry_files_save_path',
    flag: 'retryFolder',
    kind: 'path',
    about: 'where NAME.retry is written, if not beside the playbook',
  },
  { name: 'remote_port', flag: 'remotePort', kind: 'text', about: 'port of the SSH server' },
  {
    name: 'any_errors_fatal',
    flag: 'anyErrorsFatal',
    kind: 'yes',
    about: 'a failure ends the play for all hosts',
  },
  {
    name: 'force_handlers',
    flag: 'forceHandlers',
    kind: 'yes',
    about: 'failed hosts run notified handlers',
  },
  { name: 'strategy', flag: 'strategy', kind: 'text', about: 'linear, free or host_pinned' },
  {
    name: 'no_log',
    flag: 'noLog',
    kind: 'yes',
    about: 'keep arguments and results out of all output',
  },
  { name: 'executable', flag: 'shell', kind: 'text', about: 'the shell of the module shell' },
  {
    name: 'private_role_vars',
    flag: 'privateRoleVars',
    kind: 'yes',
    about: 'the play does not see the variables of its roles',
  },
  {
    name: 'error_on_missing_handler',
    flag: 'errorOnMissingHandler',
    kind: 'text',
    about: 'false makes an unknown name in notify a warning',
  },
  {
    name: 'host_pattern_mismatch',
    flag: 'patternMismatch',
    kind: 'text',
    section: 'inventory',
    about: 'warning or ignore lets a play name an unknown host or group',
  },
  {
    name: 'collections_path',
    flag: 'collectionsPath',
    formerly: 'defaults.collections_paths',
    kind: 'paths',
    about: 'folders to search for the roles and playbooks of collections',
  },
  {
    name: 'module_name',
    flag: 'defaultModule',
    kind: 'text',
    about: 'the module of exec without -m',
  },
  {
    name: 'become_exe',
    flag: 'becomeExe',
    kind: 'text',
    ...BECOME,
    about: 'the program for privilege escalation',
  },
  {
    name: 'become_flags',
    flag: 'becomeFlags',
    kind: 'text',
    ...BECOME,
    about: 'flags of that program',
  },
  {
    name: 'ssh_extra_args',
    flag: 'sshExtraArgs',
    kind: 'text',
    ...SSH,
    about: 'extra ssh options',
  },
  {
    name: 'run_tags',
    flag: 'tags',
    kind: 'list',
    section: 'tags',
    cfg: 'run',
    isAdded: true,
    about: 'added to --tags',
  },
  {
    name: 'skip_tags',
    flag: 'skipTags',
    kind: 'list',
    section: 'tags',
    cfg: 'skip',
    isAdded: true,
    about: 'added to --skip-tags',
  },
  { name: 'lint_skip', flag: 'skipRule', kind: 'text', about: 'rules that lint skips' },
  {
    name: 'lint_enable',
    flag: 'enableRule',
    kind: 'text',
    about: 'rules that lint enables, which are off by default',
  },
]

/** Settings of ansible.cfg that change what a playbook means and are not read. */
export const NOT_READ: Readonly<Record<string, string>> = {
  'defaults.error_on_undefined_vars': 'an undefined name is always an error',
  'defaults.jinja2_native': 'values always keep their types',
  'defaults.inject_facts_as_vars': 'facts are always variables',
  'defaults.library': 'modules in Python cannot be loaded',
  'defaults.filter_plugins': 'plugins in Python cannot be loaded',
  'defaults.lookup_plugins': 'plugins in Python cannot be loaded',
  'defaults.test_plugins': 'plugins in Python cannot be loaded',
  'defaults.action_plugins': 'plugins in Python cannot be loaded',
  'defaults.vars_plugins': 'plugins in Python cannot be loaded',
  'defaults.become_password_file': 'use -K, or ansible_become_password in a vault',
  'defaults.connection_password_file': 'use -k, or a key',
  'defaults.module_args': 'give -a',
  'defaults.playbook_dir': 'change to that folder first',
  'defaults.precedence': 'variables of groups have their default order',
  'defaults.playbook_vars_root': 'group_vars and host_vars are read beside the file of each play',
  'defaults.force_valid_group_names': 'names of groups stay as they are written',
  'defaults.vault_encrypt_identity': 'give --encrypt-vault-id',
  'defaults.inventory_ignore_extensions': 'the default extensions are skipped',
  'defaults.inventory_ignore_patterns': 'name the inventory files one by one',
  'defaults.gather_subset': 'write gather_subset on the play',
  'inventory.ignore_extensions': 'the default extensions are skipped',
  'inventory.ignore_patterns': 'name the inventory files one by one',
  'defaults.fact_caching': 'facts are not cached between runs',
}
