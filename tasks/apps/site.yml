# Volumes, load balancers, ingress and users' namespaces for Kubernetes: docs/operate/kubernetes.md.
- name: Applications in Kubernetes
  hosts: all
  become: true
  gather_facts: false
  vars_files: [vars.yml]
  tasks:
    - name: Check that the roles which it needs are on
      assert:
        that: >-
          'users' in cluster_os_roles and 'shared' in cluster_os_roles
          and 'environments' in cluster_os_roles and 'kubernetes' in cluster_os_roles
        fail_msg: apps needs the roles users, shared, environments and kubernetes; give it the group of kubernetes, if that has one
        quiet: true

    - name: Read the settings
      role_settings: {role: apps, others: [../lib]}

    - name: Create the folders
      file: {path: "{{ item }}", state: directory, owner: root, group: root, mode: '0755'}
      loop: ["{{ apps_state }}", /var/lib/cluster-os-environments/roles]

    - name: Request the environment role.apps
      template: {src: environment.json.j2, dest: /var/lib/cluster-os-environments/roles/apps.json, mode: '0644'}
      notify: Wake the role environments

    - name: Write the manifests and the settings of shells
      template: {src: "{{ item }}.j2", dest: "{{ apps_files[item] }}", mode: '0644'}
      loop: [manifests.yaml, profile.sh]

    - name: Install helm, and the plugin for users' images
      copy: {src: "{{ item }}", dest: "/usr/local/bin/{{ item }}", mode: '0755'}
      loop: [helm, kubectl-image]

    - name: Write the controller's settings
      copy: {content: "{{ apps_settings | to_json }}\n", dest: "{{ apps_state }}/configured.json", mode: '0644'}
  handlers:
    - name: Wake the role environments
      command: systemctl try-reload-or-restart cluster-os-environments.service # noqa command-instead-of-module
