- hosts: h1
  gather_facts: false
  tasks:
    - name: gather
      gather_facts:
    - name: gather a subset
      ansible.builtin.gather_facts: {gather_subset: min, parallel: false}
    - debug: {msg: "{{ ansible_facts.system }}"}
- hosts: localhost
  gather_facts: false
  tasks:
    - debug: {msg: "{{ hostvars.localhost.ansible_connection }}"}
    - debug: {msg: "{{ ansible_python_interpreter == ansible_playbook_python }}"}
