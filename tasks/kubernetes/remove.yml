# Stops Kubernetes and its pods on a node. The data stays until `cluster-os kubernetes purge`.
- name: Stop Kubernetes
  hosts: all
  become: true
  gather_facts: false
  tasks:
    # Or systemd may not know that its units are enabled: see ../lib/enable.yml.
    - name: Reload systemd
      systemd: {daemon_reload: true}

    - name: Find the service
      stat: {path: /etc/systemd/system/cluster-os-kubernetes.service}
      register: kubernetes_unit

    - name: Stop the service and the pods
      when: kubernetes_unit.stat.exists
      block:
        - name: Stop the service
          systemd: {name: cluster-os-kubernetes.service, state: stopped, enabled: false}

        - name: Stop Kubernetes, and remove its network
          command: "{{ playbook_dir }}/cluster-os-kubernetes stop"
          changed_when: true

        - name: Open the ports' firewall again
          systemd: {name: kube-firewall.service, state: stopped}

    - name: Remove kubectl, and give up the programs
      file: {path: "{{ item }}", state: absent}
      loop:
        - /usr/local/bin/kubectl
        - /var/lib/cluster-os-environments/roles/kubernetes.json
