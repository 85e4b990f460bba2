# What `cluster-os netboot` needs: docs/operate/install.md. The node image has it already, so the role
# can stay off there. It starts nothing.
- name: Network boot
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - import_tasks: ../lib/packages.yml
      vars: {packages_wanted: [dnsmasq-base, python3], packages_unless: test -x /usr/sbin/dnsmasq && command -v python3}
