# nbgrader for every course, with grading in sandboxed jobs: docs/use/assignments.md.
- name: Set up nbgrader
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Check that the roles which it needs are on
      assert:
        that: >-
          'users' in cluster_os_roles and 'shared' in cluster_os_roles
          and 'slurm' in cluster_os_roles and 'environments' in cluster_os_roles
        fail_msg: nbgrader needs the roles users, shared, slurm and environments
        quiet: true

    - name: Create the folder for requests
      file: {path: /var/lib/cluster-os-environments/roles, state: directory, mode: '0755'}

    - name: Request the environment role.nbgrader
      template: {src: environment.json.j2, dest: /var/lib/cluster-os-environments/roles/nbgrader.json, mode: '0644'}
      notify: Wake the role environments

    - name: Put nbgrader on the PATH
      file: {src: "{{ playbook_dir }}/launch", dest: /usr/local/bin/nbgrader, state: link}

    - name: Create the folder for JupyterLab's configuration
      file: {path: /opt/cluster-os/jupyter.d, state: directory, mode: '0755'}

    - name: Add nbgrader to JupyterLab
      file: {src: "{{ playbook_dir }}/config", dest: /opt/cluster-os/jupyter.d/nbgrader, state: link}

    # Ubuntu denies a program without a profile all capabilities in its user namespaces.
    - name: Read AppArmor's restriction of user namespaces
      command: sysctl --ignore --values kernel.apparmor_restrict_unprivileged_userns
      register: nbgrader_restriction
      changed_when: false
      check_mode: false

    - name: Let the sandbox use user namespaces
      copy: {src: sandbox.apparmor, dest: /etc/apparmor.d/cluster-os-nbgrader, mode: '0644'}
      when: nbgrader_restriction.stdout == '1'
      notify: Load the sandbox's profile
  handlers:
    - name: Load the sandbox's profile
      command: apparmor_parser --replace /etc/apparmor.d/cluster-os-nbgrader

    - name: Wake the role environments
      command: systemctl try-reload-or-restart cluster-os-environments.service # noqa command-instead-of-module
