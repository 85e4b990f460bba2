# Unmounts /shared and gives the users their local homes back. The volume and its files stay on the
# servers, and return when the role is switched on again.
- name: Stop the shared folder
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Unmount, stop the server and restore the homes
      command:
        argv: ["{{ playbook_dir }}/run", remove]
        removes: /var/lib/cluster-os-shared/view.json
