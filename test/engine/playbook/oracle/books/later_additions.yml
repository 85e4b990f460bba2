- hosts: all
  gather_facts: false
  run_once: true
  debugger: never
  roles:
    - { role: early_inner, early_word: listed, debugger: never }
  handlers:
    - { name: twice, debug: { msg: first }, debugger: never }
    - { name: twice, debug: { msg: second } }
  tasks:
    - debugger: never
      block:
        - import_role: { name: early_inner, public: false }
          vars: { early_word: imported }
        - command: "true"
          debugger: never
          notify: twice
    - set_fact: { size: "{{ item | length }}" }
      with_unvault: [inventory.yml]
    - kernel_blacklist: { name: "{{ item }}", blacklist_file: "{{ work }}/blacklist" }
      loop: [nouveau, floppy, nouveau]
    - yum_repository:
        name: one
        description: One
        reposdir: "{{ work }}"
        baseurl: [http://a.invalid/1, http://a.invalid/2]
        gpgcheck: false
        mode: "0644"
      loop: [1, 2]
    - archive: { path: "{{ work }}/*.repo", dest: "{{ work }}/all.tgz" }
      no_log: true
    - shell: cd {{ work }} && tar -tzf all.tgz && rm all.tgz
