# The backups on the target stay.
- name: Stop making backups
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Find the versions
      stat: {path: /var/lib/cluster-os-backup/versions}
      register: backup_versions

    - name: Delete the versions
      file: {path: "{{ backup_versions.stat.lnk_target }}", state: absent}
      when: backup_versions.stat.islnk | default(false)

    - name: Remove the cache, the socket and the record of the last backup
      file: {path: "{{ item }}", state: absent}
      loop: [/var/lib/cluster-os-backup, /run/cluster-os-backup]
