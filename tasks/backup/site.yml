# Backups with restic: docs/operate/backup.md. The controller takes its settings from the view.
- name: Backup
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Look for restic and Python
      shell: command -v restic && command -v python3
      register: backup_programs
      check_mode: false
      changed_when: false
      failed_when: false

    - name: Install them
      apt: {name: [restic, python3], update_cache: true, install_recommends: false, lock_timeout: 900}
      when: backup_programs.rc != 0

    - name: Create the folder
      file: {path: /var/lib/cluster-os-backup, state: directory, mode: '0700'}

    - name: Record where the artifacts are
      copy:
        content: "{{ cluster_os_artifact_folder | default('') }}"
        dest: /var/lib/cluster-os-backup/artifact-folder
        mode: '0600'
