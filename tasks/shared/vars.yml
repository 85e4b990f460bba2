# The configuration's vars may set (docs/cluster/shared.md):
#
#   shared_homes          false keeps the users' homes on each node (default: true)
#   shared_brick_folder   where a server keeps its copy (default: /srv/cluster-os-shared)
#   shared_replace_after  a server that is down for this long is replaced (default: 30m)
#   shared_abandon        ids of volumes that the cluster is to give up
#   shared_nfs            HOST:/PATH of an NFS export to mount instead of GlusterFS
#   shared_nfs_options    its mount options (default: hard,nosuid,nodev)
#
# The group shared_servers, if the configuration has it, limits which nodes keep copies.
shared_run: "{{ playbook_dir }}/run"
shared_is_nfs: "{{ shared_nfs | default('') != '' }}"
shared_packages: "{{ ['python3', 'nfs-common' if shared_is_nfs else 'glusterfs-server'] }}"

# The program checks all of it: program/view.py.
shared_view:
  address: "{{ cluster_os_ipv4 }}"
  nodes: "{{ cluster_os_groups.all + cluster_os_departed }}"
  servers: "{{ cluster_os_groups.shared_servers | default(cluster_os_groups.all) | map(attribute='name') | list }}"
  published: "{{ cluster_os_published | default({}) }}"
  users: "{{ dict(cluster_os_users | map(attribute='name') | zip(cluster_os_users | map(attribute='uid'))) }}"
  homes: "{{ shared_homes | default(true) | bool }}"
  brick_folder: "{{ shared_brick_folder | default('/srv/cluster-os-shared') }}"
  replace_after: "{{ shared_replace_after | default('30m') }}"
  abandon: "{{ shared_abandon | default([]) }}"
  nfs: "{{ shared_nfs | default('') }}"
  nfs_options: "{{ shared_nfs_options | default('hard,nosuid,nodev') }}"
