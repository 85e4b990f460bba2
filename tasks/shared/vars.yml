# The settings are declared in meta/argument_specs.yml.
#
# The group shared_servers, if the configuration has it, limits which nodes keep copies.

# The mount point, the units and the state are named after the role, so that a copy has its own.
shared_name: "{{ (lookup('file', 'role.yml') | from_yaml).name }}"
shared_unit: cluster-os-{{ shared_name }}
shared_table: cluster_os_{{ shared_name }}
shared_state: /var/lib/{{ shared_unit }}
shared_header: Written by the role {{ shared_name }} of Cluster-OS.
shared_run: "{{ playbook_dir }}/run"
# Written by the controller.
shared_handouts: /etc/{{ shared_unit }}-handouts.gitconfig
# Git finds it by the name in those settings.
shared_git_remote: /usr/local/bin/git-remote-{{ shared_unit }}
# `ssh NODE COMMAND` reads only /etc/bash.bashrc. A shell on a terminal has the profile from its login.
shared_bashrc: >-
  case $- in *i*) ;; *) test ! -r /etc/profile.d/{{ shared_unit }}.sh || . /etc/profile.d/{{ shared_unit }}.sh ;; esac
shared_is_nfs: "{{ role_settings.shared_nfs != '' }}"
shared_packages: "{{ ['python3', 'nfs-common' if shared_is_nfs else 'glusterfs-server'] }}"
shared_has_leases: "{{ role_settings.shared_folder_leases and not shared_is_nfs }}"
shared_compiler: "{{ [] if shared_is_nfs else ['gcc', 'libc6-dev'] }}"
shared_machine: "{{ shared_inspected.stdout | from_json }}"

# They keep the nodes' views of a file the same: docs/development/decisions/0029-coherent-homes.md.
# They are flags and not options of the volume, so that a running mount does not change under its files.
shared_mount_flags:
  # The kernel asks for names and attributes each time, and drops a file's pages when its time changes.
  - --entry-timeout=0
  - --attribute-timeout=0
  - --auto-invalidation=yes
  # An unlock would overtake the writes before it.
  - --xlator-option=*-write-behind.pass-through=on
  # A file would be opened only at its first read, when it may have been replaced.
  - --xlator-option=*-open-behind.pass-through=on
  # Small files would be read from a copy of up to a second ago.
  - --xlator-option=*-quick-read.max-file-size=0

# By template.
shared_mount_files:
  mount.service: /etc/systemd/system/{{ shared_unit }}.service
  homes.service: /etc/systemd/system/{{ shared_unit }}-homes.service
  slurmd.conf: /etc/systemd/system/slurmd.service.d/{{ shared_unit }}.conf
  slurm-mount: /etc/slurm/mounts.d/{{ shared_name }}
  profile.sh: /etc/profile.d/{{ shared_unit }}.sh
  gitconfig: /etc/{{ shared_unit }}.gitconfig
shared_gluster_files:
  guard.service: /etc/systemd/system/{{ shared_unit }}-guard.service
  guard.nft: "{{ shared_state }}/guard.nft"
  glusterd.vol: "{{ shared_state }}/glusterd.vol"
  glusterd.nsswitch: "{{ shared_state }}/glusterd.nsswitch"
  glusterd.conf: /etc/systemd/system/glusterd.service.d/cluster-os.conf
shared_files: "{{ {} if shared_machine.obstacle else shared_mount_files | combine({} if shared_is_nfs else shared_gluster_files) }}"

shared_settings:
  address: "{{ cluster_os_ipv4 }}"
  homes: "{{ shared_name == 'shared' and role_settings.shared_homes }}"
  brick_folder: "{{ role_settings.shared_brick_folder | default('/srv/' ~ shared_unit) }}"
  replace_after_s: "{{ role_settings.shared_replace_after }}"
  reserve: "{{ role_settings.shared_reserve }}"
  home_limit: "{{ role_settings.shared_home_limit }}"
  accept_loss: "{{ role_settings.shared_accept_loss }}"
  abandon: "{{ role_settings.shared_abandon }}"
  mount_flags: "{{ [] if shared_is_nfs else shared_mount_flags }}"
  folder_leases: "{{ shared_has_leases }}"
  nfs: "{{ role_settings.shared_nfs }}"
  nfs_options: "{{ role_settings.shared_nfs_options }}"
