# The cluster's name and address on the LAN: docs/operate/address.md.
- name: The cluster's address
  hosts: all
  become: true
  gather_facts: false
  vars_files: [vars.yml]
  tasks:
    - name: Read the settings
      role_settings: {role: address, others: [../lib]}

    # The controller compares it with the other nodes: here that would start a play at every join.
    - name: Check that the cluster's address is free
      assert:
        that: address_settings.address != ansible_host
        fail_msg: lan_address is a node's address; it takes a free IPv4 address of the nodes' network
        quiet: true

    - import_tasks: ../lib/packages.yml
      vars: {packages_wanted: [python3, openssl]}

    - name: Create the folder
      file: {path: "{{ address_state }}", state: directory, owner: root, group: root, mode: '0755'}

    - name: Install the units
      template: {src: "{{ item }}.j2", dest: "/etc/systemd/system/{{ item }}", mode: '0644'}
      loop: "{{ address_units }}"
      notify: Reload systemd

    - name: Write the settings
      copy: {content: "{{ address_settings | to_json }}\n", dest: "{{ address_state }}/settings-v1.json", mode: '0644'}
      notify: Apply them on the leader
  handlers:
    - import_tasks: ../lib/reload.yml
      vars: {reload_units: "{{ address_units }}"}

    # The unit of release 1.1 fails as it stops during the upgrade.
    - name: Apply them on the leader
      shell: | # noqa command-instead-of-module
        systemctl reset-failed cluster-os-lan-address.service
        systemctl try-restart cluster-os-lan-address.service
