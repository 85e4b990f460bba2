# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - copy: { content: "x {{ inventory_hostname }}\n", dest: "{{ work }}/a", mode: "0640" }
    - copy: { content: "x {{ inventory_hostname }}\n", dest: "{{ work }}/a", mode: "0640" }
    - copy: { content: "x {{ inventory_hostname }}\n", dest: "{{ work }}/a", mode: "u=rw,g=r,o=r" }
    - copy: { content: other, dest: "{{ work }}/a", force: false }
    - copy: { content: { k: [1, 2] }, dest: "{{ work }}/j" }
    - copy: { src: parts/said.yml, dest: "{{ work }}/" }
    - copy: { src: "{{ work }}/a", dest: "{{ work }}/b", remote_src: true, mode: preserve }
    - copy: { content: x, dest: "{{ work }}/no/such/folder" }
      ignore_errors: true
    - copy: { src: nosuch, dest: "{{ work }}/z" }
      ignore_errors: true
    - copy: { content: changed, dest: "{{ work }}/a", backup: true }
      register: r
    - debug: { msg: "{{ r.backup_file is defined }}" }
    - command: rm {{ r.backup_file }}
