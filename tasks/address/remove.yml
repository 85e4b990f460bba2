# Ends SSH under the cluster's name. The leader has given up the address by now.
- name: Remove the role address
  hosts: all
  become: true
  gather_facts: false
  vars_files: [vars.yml]
  tasks:
    - name: Stop the name's SSH server
      command: # noqa command-instead-of-module
        cmd: systemctl stop cluster-os-name-sshd.service
        removes: /etc/systemd/system/cluster-os-name-sshd.service

    - name: Remove the files
      file: {path: "{{ item }}", state: absent}
      loop: "{{ address_units | map('regex_replace', '^', '/etc/systemd/system/') | list + [address_state] }}"
      notify: Reload systemd
  handlers:
    - import_tasks: ../lib/reload.yml
      vars: {reload_units: "{{ address_units }}"}
