# The courses' files and grade books stay.
- name: Remove nbgrader
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Remove the command
      command: find /usr/local/bin -maxdepth 1 -lname '*/tasks/nbgrader/*' -print -delete
      register: nbgrader_links
      changed_when: nbgrader_links.stdout != ''

    - name: Remove it from JupyterLab
      file: {path: /opt/cluster-os/jupyter.d/nbgrader, state: absent}

    - name: Release the environment
      file: {path: "{{ item }}", state: absent}
      loop: [/opt/cluster-os/nbgrader, /var/lib/cluster-os-environments/roles/nbgrader.json]

    - name: Remove the sandbox's profile
      file: {path: /etc/apparmor.d/cluster-os-nbgrader, state: absent}
