# What `cluster-os netboot` needs: docs/operate/install.md. The node image has it already, so the role
# can stay off there. It starts nothing.
- name: Network boot
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Look for dnsmasq and Python
      shell: test -x /usr/sbin/dnsmasq && command -v python3
      register: netboot_programs
      check_mode: false
      changed_when: false
      failed_when: false

    - name: Install them
      apt: {name: [dnsmasq-base, python3], update_cache: true, install_recommends: false, lock_timeout: 900}
      when: netboot_programs.rc != 0
