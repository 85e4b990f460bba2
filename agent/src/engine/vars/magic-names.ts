// The names of the magic variables. Their values are made in engine/run.

/** The release of ansible-core whose answers the tests compare with. */
export const ANSIBLE_VERSION = {
  full: '2.19.15',
  major: 2,
  minor: 19,
  revision: 15,
  string: '2.19.15',
}

export const MAGIC = new Set([
  'inventory_hostname',
  'inventory_hostname_short',
  'group_names',
  'groups',
  'hostvars',
  'vars',
  'omit',
  'ansible_facts',
  'ansible_check_mode',
  'ansible_diff_mode',
  'ansible_forks',
  'ansible_verbosity',
  'ansible_version',
  'ansible_run_tags',
  'ansible_skip_tags',
  'ansible_limit',
  'ansible_inventory_sources',
  'ansible_play_name',
  'ansible_play_hosts',
  'ansible_play_hosts_all',
  'ansible_play_batch',
  'play_hosts',
  'ansible_playbook_python',
  'ansible_role_names',
  'ansible_play_role_names',
  'ansible_dependent_role_names',
  'ansible_parent_role_names',
  'ansible_parent_role_paths',
  'ansible_config_file',
  'role_names',
  'environment',
  'ansible_search_path',
  'playbook_dir',
  'inventory_dir',
  'inventory_file',
  'role_name',
  'ansible_role_name',
  'ansible_collection_name',
  'role_path',
])

/** Variables that depend on other hosts, or on their results. */
export const OF_OTHERS = new Set([
  'hostvars',
  'ansible_play_hosts',
  'ansible_play_batch',
  'play_hosts',
])
