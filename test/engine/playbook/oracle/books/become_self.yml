# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  become: true
  become_user: root
  tasks:
    - command: id -un
      register: r
    - debug: { msg: "{{ r.stdout }}" }
    - command: id -un
      become: false
      register: r
    - debug: { msg: "{{ r.stdout }}" }
