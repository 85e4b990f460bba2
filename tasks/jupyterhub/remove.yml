# Stops the hub and its notebook pods, and frees its port. Its database stays in Kubernetes.
- name: Stop JupyterHub
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Find its units
      stat: {path: /etc/systemd/system/cluster-os-jupyterhub.path}
      register: jupyterhub_unit

    - name: Stop its units
      systemd: {name: "{{ item }}", state: stopped, enabled: false}
      loop:
        - cluster-os-jupyterhub.path
        - cluster-os-jupyterhub.timer
        - cluster-os-jupyterhub.service
        - cluster-os-jupyterhub-gate.socket
      when: jupyterhub_unit.stat.exists

    - name: Delete the hub and the notebooks
      command: /usr/bin/python3 -IB {{ playbook_dir }}/deploy.py remove
      changed_when: true
      when: jupyterhub_unit.stat.exists

    - name: Remove its files
      file: {path: "{{ item }}", state: absent}
      loop:
        - /etc/slurm/features.d/jupyterhub
        - /var/lib/cluster-os-environments/roles/jupyter.json
        - /var/lib/cluster-os-jupyterhub
