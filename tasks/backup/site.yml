# Backups with restic: docs/operate/backup.md. The controller takes its settings from the view.
- name: Backup
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - import_tasks: ../lib/packages.yml
      vars: {packages_wanted: [restic, python3], packages_unless: command -v restic && command -v python3}

    - name: Create the folder
      file: {path: /var/lib/cluster-os-backup, state: directory, mode: '0700'}

    - name: Record where the artifacts are
      copy:
        content: "{{ cluster_os_artifact_folder | default('') }}"
        dest: /var/lib/cluster-os-backup/artifact-folder
        mode: '0600'
