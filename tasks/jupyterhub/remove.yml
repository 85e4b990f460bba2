# Stops the hub and its notebook pods, and frees its port. Its database stays in Kubernetes.
- name: Stop JupyterHub
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Close the sockets of the hub and the notebooks
      command: # noqa command-instead-of-module
        cmd: systemctl disable --now cluster-os-jupyterhub-{{ item }}.socket
        removes: /etc/systemd/system/cluster-os-jupyterhub-{{ item }}.socket
      loop: [gate, srun]

    - name: Free the ports 443 and 80
      command: # noqa command-instead-of-module
        cmd: systemctl stop cluster-os-hub-*
        removes: /etc/systemd/system/cluster-os-hub-https.socket

    - name: Delete the hub and the notebooks
      command:
        argv: ["{{ playbook_dir }}/run", remove]
        removes: /var/lib/cluster-os-jupyterhub/settings.json

    - name: Remove its files
      file: {path: "{{ item }}", state: absent}
      loop:
        - /etc/slurm/features.d/jupyterhub
        - /var/lib/cluster-os-environments/roles/jupyter.json
        - /var/lib/cluster-os-environments/roles/vscode.json
        - /var/lib/cluster-os-jupyterhub
        - /var/lib/cluster-os-open-ports/jupyterhub.json
        - /usr/local/lib/cluster-os-notebook
        - /etc/profile.d/cluster-os-notebook.sh
