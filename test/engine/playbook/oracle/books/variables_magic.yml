# args: -f 5
# args: --diff
- hosts: web
  gather_facts: false
  tasks:
    - debug: { msg: "{{ inventory_hostname }} {{ inventory_hostname_short }} {{ group_names }} {{ groups.web }} {{ groups.keys() | sort | list }}" }
    - debug: { msg: "{{ ansible_play_name }} {{ ansible_play_hosts }} {{ ansible_check_mode }} {{ ansible_diff_mode }} {{ ansible_forks is number }}" }
    - debug: { msg: "{{ playbook_dir | basename }} {{ role_name | default('no role') }} {{ ansible_version.major }}" }
    - debug: { msg: "{{ hostvars.h3.inventory_hostname }} {{ 'h3' in hostvars }}" }
    - debug: { msg: "{{ ansible_run_tags }} {{ ansible_skip_tags }} {{ ansible_limit | default('none') }}" }
    - debug: { msg: "{{ omit is defined }} {{ ansible_loop is defined }} {{ item is defined }}" }
