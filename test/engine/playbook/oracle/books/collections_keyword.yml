- hosts: h1
  gather_facts: false
  collections: [community.general]
  roles:
    - { role: plain, collections: [ansible.builtin] }
  tasks:
    - ini_file: { path: "{{ work }}/one.ini", section: s, option: o, value: v }
    - block:
        - ini_file: { path: "{{ work }}/one.ini", section: s, option: o, value: v }
          collections: [community.general]
          notify: more
      collections: [ansible.posix]
  handlers:
    - name: more
      ini_file: { path: "{{ work }}/two.ini", section: s, option: o, value: v }
      collections: [community.general]
