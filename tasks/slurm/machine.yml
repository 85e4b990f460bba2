# What jobs need of the machine outside SLURM.
- name: Create the folder for logind's settings
  file: {path: /etc/systemd/logind.conf.d, state: directory, mode: '0755'}

# controller/leftovers.py deletes it instead, once the user has no process left.
- name: Keep a job's shared memory when its user logs out
  copy:
    content: "# Written by the role slurm of Cluster-OS.\n[Login]\nRemoveIPC=no\n"
    dest: /etc/systemd/logind.conf.d/cluster-os-slurm.conf
    mode: '0644'
  notify: Reload logind

# Debian gives them to the group render. SLURM's cgroups keep a job to its own.
- name: Let jobs open AMD's GPUs
  copy:
    content: |
      # Written by the role slurm of Cluster-OS.
      SUBSYSTEM=="kfd", MODE="0666"
      SUBSYSTEM=="drm", KERNEL=="renderD*", DRIVERS=="amdgpu", MODE="0666"
    dest: /etc/udev/rules.d/70-cluster-os-slurm.rules
    mode: '0644'
  when: slurm_host.gpus | select('match', '/dev/dri/') | list | length > 0
  notify: Apply the rules for devices

- name: Let MPI start on a CPU without AVX
  script: {cmd: no-omni-path /usr/local/lib/libpsm2.so.2, creates: /usr/local/lib/libpsm2.so.2}
  when: slurm_host.lacks_avx
