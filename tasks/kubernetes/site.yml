# Kubernetes that assembles itself: docs/operate/kubernetes.md. The playbook installs packages and
# units. The controller then founds or joins the cluster, and starts them.
# Variables: vars.yml.
- name: Kubernetes
  hosts: all
  become: true
  gather_facts: false
  vars_files:
    - ../lib/node-share.yml
    - vars.yml
  tasks:
    - import_tasks: prepare.yml
    - import_tasks: upstream/main.yml
      when: kubernetes_kind == 'upstream' and not kubernetes_left_out
    - import_tasks: k3s/main.yml
      when: kubernetes_kind == 'k3s' and not kubernetes_left_out
    - import_tasks: start.yml
  handlers:
    - import_tasks: ../lib/reload.yml
      vars: {reload_units: [cluster-os-kubernetes.service, 'kube*', 'k3s*']}

    - name: Reload the firewall
      command: systemctl try-reload-or-restart kube-firewall.service # noqa command-instead-of-module

    - name: Wake the role environments
      command: systemctl try-reload-or-restart cluster-os-environments.service # noqa command-instead-of-module
