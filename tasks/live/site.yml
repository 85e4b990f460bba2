# For PCs that run from memory: docs/operate/live.md. The boot has prepared the machine, and the
# controller does the rest.
- name: Live machines
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Look for the files of a live boot
      stat: {path: /var/lib/cluster-os-live/live.txt, get_checksum: false}
      register: live_terms

    # The controller would restart it at the end time.
    - name: Refuse an installed machine
      assert:
        that: live_terms.stat.exists
        fail_msg: this machine was not started from a live stick, and the role live is only for those
        quiet: true
