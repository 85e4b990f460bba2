# The backups on the target stay.
- name: Stop making backups
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Delete the versions
      shell: rm -rf "$(readlink /var/lib/cluster-os-backup/versions)"
      args: {removes: /var/lib/cluster-os-backup/versions}

    - name: Remove the cache, the socket and the record of the last backup
      file: {path: "{{ item }}", state: absent}
      loop: [/var/lib/cluster-os-backup, /run/cluster-os-backup]
