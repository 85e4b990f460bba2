- hosts: h1
  gather_facts: false
  tasks:
    - include_vars: {dir: parts/layered, extensions: ["", yml], ignore_files: [m.yml]}
      register: read
    - debug: {msg: "{{ read.ansible_included_var_files | map('basename') }}"}
    - include_vars: >
        parts/layered/m.yml
    - debug: {var: from}
    - name: a file and a folder exclude each other
      include_vars: {dir: parts/layered/a, file: parts/layered/m.yml}
      ignore_errors: true
