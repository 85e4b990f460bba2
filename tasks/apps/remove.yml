# Ends the ingress, the load balancers and the users' access. Namespaces and volumes stay.
- name: Remove the role apps
  hosts: all
  become: true
  gather_facts: false
  vars_files: [vars.yml]
  tasks:
    - name: Remove its objects, on a server
      command:
        argv: ["{{ apps_tool }}/run", remove]
        removes: "{{ apps_state }}/api.json"

    - name: Remove the files
      file: {path: "{{ item }}", state: absent}
      loop: >-
        {{ apps_files.values() | list + [apps_state ~ '/api.json', '/usr/local/bin/helm', '/opt/cluster-os/apps',
                                         '/var/lib/cluster-os-open-ports/apps.json',
                                         '/usr/local/bin/kubectl-image', '/var/lib/cluster-os-environments/roles/apps.json'] }}
