# JupyterHub in Kubernetes, with notebooks in pods and in SLURM jobs: docs/operate/kubernetes.md.
# Every node gets the hub's environment and its gate, as the hub may run on any. The controller
# deploys it. Variables: vars.yml.
- name: JupyterHub
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - vars.yml
  tasks:
    - name: Check that the roles which it needs are on
      assert:
        that: "'users' in cluster_os_roles and 'environments' in cluster_os_roles"
        fail_msg: jupyterhub needs the roles users, environments and kubernetes
        quiet: true

    - import_tasks: main.yml
      when: "'k8s_node' in group_names"
  handlers:
    - import_tasks: ../lib/reload.yml
      vars: {reload_units: ['cluster-os-jupyterhub*', 'cluster-os-hub-*']}

    - name: Wake the role environments
      command: systemctl try-reload-or-restart cluster-os-environments.service # noqa command-instead-of-module

    - name: Tell SLURM
      shell: test ! -x /usr/local/sbin/cluster-os-slurm || /usr/local/sbin/cluster-os-slurm node-features || true
