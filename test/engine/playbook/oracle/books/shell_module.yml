# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - shell: echo a | tr a b && echo "c d"
      register: r
    - debug: { msg: "{{ r.stdout_lines }} {{ r.cmd }}" }
    - shell: |
        for i in 1 2; do
          echo $i
        done
      register: r
    - debug: { msg: "{{ r.stdout_lines }}" }
    - shell: echo $0
      args: { executable: /bin/bash, chdir: "{{ work }}" }
      register: r
    - debug: { msg: "{{ r.stdout }}" }
    - shell: exit 7
      register: r
      failed_when: r.rc not in [0, 7]
    - shell: printf 'no newline'
      register: r
    - debug: { msg: "{{ r.stdout }}" }
    - shell: printf 'a\n\nb\n\n\n'
      register: r
    - debug: { msg: "{{ r.stdout_lines }}" }
