# needs: root
- hosts: h1
  gather_facts: false
  become_method: su
  become_flags: -s /bin/sh
  become_exe: su
  tasks:
    - command: id -un
      register: r
    - debug: { msg: "{{ r.stdout }}" }
    - command: id -un
      become: true
      become_user: nobody
      register: r
    - debug: { msg: "{{ r.stdout }}" }
    - block:
        - command: id -un
          register: r
        - debug: { msg: "{{ r.stdout }}" }
        - command: id -un
          become: false
          register: r
        - debug: { msg: "{{ r.stdout }}" }
        - command: id -un
          become_user: daemon
          register: r
        - debug: { msg: "{{ r.stdout }}" }
      become: true
      become_user: nobody
    - import_role: { name: plain, tasks_from: who }
      become: true
      become_user: daemon
    - command: "true"
      notify: who
  handlers:
    - name: who
      command: id -un
      become: true
      become_user: nobody
      become_method: su
      become_flags: -s /bin/sh
      become_exe: /usr/bin/su
      changed_when: false
- hosts: h2
  gather_facts: false
  roles:
    - name: becoming
      become: true
      become_user: nobody
      become_method: su
      become_flags: -s /bin/sh
      become_exe: su
  tasks:
    - block:
        - command: id -un
      become: true
      become_user: daemon
      become_method: su
      become_flags: -s /bin/sh
      become_exe: su
    - command: id -un
      become: true
      become_user: daemon
      become_method: su
      become_flags: -s /bin/sh
      become_exe: su
