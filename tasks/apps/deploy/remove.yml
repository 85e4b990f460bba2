- name: Uninstall a release of Helm
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Uninstall it, on the servers
      command:
        argv: ["{{ playbook_dir }}/release", remove, "{{ (lookup('file', 'role.yml') | from_yaml).name }}"]
        removes: /usr/local/bin/helm
