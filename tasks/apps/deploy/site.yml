- name: Keep a release of Helm applied
  hosts: all
  become: true
  gather_facts: false
  vars:
    release: "{{ (lookup('file', 'role.yml') | from_yaml).name }}"
  tasks:
    - name: Check that the role apps is on
      assert:
        that: "'apps' in cluster_os_roles"
        fail_msg: "charts and manifests need the role apps: cluster-os config enable apps"
        quiet: true

    - name: Apply the release, from one server
      command:
        argv: ["{{ playbook_dir }}/release", "{{ 'check' if ansible_check_mode else 'apply' }}", "{{ release }}"]
      register: applied
      check_mode: false
      changed_when: applied.stdout != ''
      when: inventory_hostname == groups.k8s_server | default([inventory_hostname]) | sort | first
