# Runs SLURM without accounting and limits. The packages and the database stay.
- name: Switch accounting off
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Find SLURM's accounting settings
      stat: {path: /etc/slurm/accounting.conf}
      register: accounting_file

    # slurm.conf includes the file, so it has to exist.
    - name: Clear SLURM's accounting settings
      copy: {dest: /etc/slurm/accounting.conf, content: "# Accounting is off.\n", mode: '0644'}
      when: accounting_file.stat.exists
      notify: Reconfigure SLURM

    - name: Remove the default times and seff
      file: {path: "{{ item }}", state: absent}
      loop: [/etc/slurm/default-times, /usr/local/bin/seff]
  handlers:
    - name: Reconfigure SLURM
      command: /usr/local/sbin/cluster-os-slurm reconfigure
