// Ansible's integration targets for the modules, filters, tests and lookups that we have.
// Left out: dnf, yum_repository and rpm_key, which need an RPM host; reboot, which refuses a local
// connection; and shell, which tests Python plugins.

const words = (text: string): string[] => text.trim().split(/\s+/)

/** These are roles. */
const ROLES = words(`apt apt_key apt_repository assemble assert async blockinfile command_shell copy
  cron deb822_repository dpkg_selections facts_d file filter_encryption filter_urls filter_urlsplit
  find get_url getent git group hostname iptables known_hosts lineinfile lookup_csvfile lookup_dict
  lookup_file lookup_first_found lookup_indexed_items lookup_items lookup_lines lookup_list
  lookup_nested lookup_pipe lookup_random_choice lookup_sequence lookup_subelements lookup_template
  lookup_together lookup_url lookup_varnames lookup_vars package ping pip replace script service
  service_facts slurp stat systemd tempfile test_files test_mathstuff test_uri uri user wait_for
  wait_for_connection`)

const playbooks = (names: string, flags = ''): string[] =>
  words(names).map((name) => `${name}.yml ${flags}`)

/** These have playbooks. A call is a playbook with its flags; `NAME=value` before it is exported. */
const CALLS: Readonly<Record<string, readonly string[]>> = {
  check_mode: [
    ...playbooks('check_mode check_mode-on-cli', '--check'),
    'check_mode-not-on-cli.yml',
  ],
  debug: playbooks('main main_fqcn nosetfacts'),
  fetch: ['run_fetch_tests.yml'],
  filter_core: playbooks('runme handle_undefined_type_errors'),
  filter_mathstuff: ['runme.yml'],
  include_vars: playbooks('test_as_playbook test_as_role'),
  lookup_env: ['ENVVAR1=var1value USR= vars_set.yml', 'vars_not_set.yml'],
  lookup_fileglob: [
    ...words(
      'play_adj play_adj_subdir somepath/play_adj_subsubdir in_role otherpath/in_role_subdir',
    ).map((seed) => `find_levels/play.yml -e seed=${seed}`),
    'non_existent/play.yml -e seed=foo/bar',
    'issue72873/test.yml',
  ],
  lookup_ini: ['test_ini.yml -i inventory'],
  lookup_inventory_hostnames: ['main.yml -i inventory'],
  lookup_password: ['runme.yml'],
  lookup_unvault: ['unvault.yml --vault-password-file secret'],
  omit: ['48673.yml', '75692.yml', 'C75692.yml --check', 'C75692.yml', 'C75692.yml --check'],
  package_facts: ['runme.yml'],
  raw: ['runme.yml'],
  roles_arg_spec: playbooks('test test_complex_role_fails test_play_level_role_fails'),
  set_fact: playbooks(
    'set_fact incremental set_fact_bool_conv_jinja2_native set_fact_empty_str_key set_fact_auto_unsafe',
    '-i inventory',
  ),
  template: playbooks(`template custom_template corner_cases unused_vars_include undefined_var_info
    72615 6653 72262 unsafe template_overrides lazy_eval undefined_in_import`),
  test_core: ['runme.yml -i inventory --vault-password-file vault-password'],
  unarchive: ['runme.yml'],
}

/** The playbook that is written for a role. */
export const ROLE_PLAYBOOK = 'as-role.yml'

export const TARGETS: readonly string[] = [...ROLES, ...Object.keys(CALLS)].toSorted()

/** The targets that ask a web server. */
export const WEB_TARGETS = words('get_url lookup_url uri')

export const callsOf = (target: string): readonly string[] => CALLS[target] ?? [ROLE_PLAYBOOK]
