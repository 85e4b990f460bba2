- hosts: h1
  gather_facts: false
  vars: { with_one: 1, with_two: 2, greeting: hello }
  tasks:
    - copy: { dest: "{{ work }}/t.j2", content: !unsafe "{{ greeting }} {{ inventory_hostname }}\n" }
    - copy: { dest: "{{ work }}/t.ini", content: "[s]\na=1\nb=2\n" }
    - copy: { dest: "{{ work }}/t.csv", content: "a,1\nb,2\n" }
    - debug: { msg: "{{ item }}" }
      with_file: ["{{ work }}/t.csv", "{{ work }}/t.ini"]
    - debug: { msg: "{{ item }}" }
      with_template: "{{ work }}/t.j2"
    - debug: { msg: "{{ item }}" }
      with_lines: printf 'a\nb\n'
    - debug: { msg: "{{ item }}" }
      with_pipe: echo piped
    - debug: { msg: "{{ item }}" }
      with_cartesian: [[a, b], [1, 2]]
    - debug: { msg: "{{ item }}" }
      with_random_choice: [same, same]
    - debug: { msg: "{{ item }}" }
      with_env: [NOSUCH_VARIABLE_OF_ANYBODY]
    - debug: { msg: "{{ item }}" }
      with_varnames: ["^with_"]
    - debug: { msg: "{{ item }}" }
      with_inventory_hostnames: ["web:!h2", all]
    - debug: { msg: "{{ item }}" }
      with_ini: ["[ab] section=s re=true file={{ work }}/t.ini"]
    - debug: { msg: "{{ item }}" }
      with_csvfile: ["a file={{ work }}/t.csv delimiter=,", "b file={{ work }}/t.csv delimiter=, col=0"]
    - debug: { msg: "{{ item | length }}" }
      with_password: "{{ work }}/password length=12 chars=digits"
    - file: { path: "{{ work }}/password", state: absent }
    - debug: { msg: "{{ item }}" }
      with_url: http://127.0.0.1:9/
      ignore_errors: true
