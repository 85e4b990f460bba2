# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  vars: { play_var: play }
  tasks:
    - include_vars: parts/more.yml
    - debug: { msg: "{{ play_var }} {{ from_more }}" }
    - include_vars: { file: parts/more.yml, name: inside }
    - debug: { msg: "{{ inside }}" }
    - include_vars: nosuch.yml
      ignore_errors: true
    - include_vars: "{{ item }}"
      with_first_found: [nosuch.yml, parts/more.yml]
    - include_vars: { dir: parts, files_matching: "more.*" }
      register: r
    - debug: { msg: "{{ r.ansible_included_var_files | map('basename') | list }}" }
