# args: -f 5
# args: -f 1
- hosts: all
  gather_facts: true
  tasks:
    - debug: { msg: "{{ ansible_system }}" }
- hosts: h1
  gather_facts: false
  tasks:
    - template: { src: facts.j2, dest: "{{ work }}/t", mode: "0644" }
