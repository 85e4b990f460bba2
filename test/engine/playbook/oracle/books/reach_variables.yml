# args: -f 5
# args: -u cliuser --private-key /no/key -T 7
# args: -c ssh
- hosts: web
  gather_facts: false
  vars:
    names:
      - ansible_user
      - ansible_ssh_user
      - ansible_connection
      - ansible_host
      - ansible_ssh_host
      - ansible_port
      - ansible_ssh_port
      - ansible_private_key_file
      - ansible_ssh_private_key_file
      - ansible_timeout
      - ansible_ssh_timeout
      - ansible_shell_executable
      - ansible_become
      - ansible_become_user
    lazy: "{{ ansible_user | default('none') }}"
  tasks:
    - &all
      name: all of them
      debug: { msg: "{% for n in names %}{{ n }}={{ lookup('vars', n, default='none') }} {% endfor %}" }
    - { <<: *all, name: by the task, remote_user: "t{{ 1 }}", port: 99, become_user: me }
    - { <<: *all, name: a port of its own, vars: { ansible_port: 77, ansible_ssh_host: elsewhere } }
    - { <<: *all, name: delegated, delegate_to: h2, remote_user: t }
    - { <<: *all, name: delegated to this machine, delegate_to: localhost }
    - { <<: *all, name: delegated to a stranger, delegate_to: stranger, vars: { ansible_user: own } }
    - name: others
      debug: { msg: "{{ hostvars.h1.ansible_user | default('none') }} {{ hostvars.h1.ansible_host | default('none') }} {{ vars.ansible_user | default('none') }}" }
    - name: the items of a loop do not see them
      debug: { msg: "{{ item }} {{ lazy }}" }
      loop: ["{{ ansible_user | default('none') }}", "{{ ansible_host | default('none') }}"]
      remote_user: looped
    - { name: conditions, debug: { msg: "{{ lazy }}" }, remote_user: t, when: ansible_user == 't' }
    - { name: verdicts, command: echo, remote_user: t, changed_when: ansible_user == 't', failed_when: ansible_host is undefined, until: ansible_user == 't' }
    - { name: the environment of a task, debug: { msg: "{{ environment }}" }, remote_user: t, environment: { A: "{{ lazy }}" } }
    - { name: for a keyword, debug: { msg: "{{ ansible_user }}" }, remote_user: "{{ ansible_user | default('none') }}x" }
    - { name: their second names in a template, template: { src: reach/names.j2, dest: "{{ work }}/names_{{ inventory_hostname }}" }, remote_user: t }
    - { name: what it says, debug: { msg: "{{ lookup('file', work + '/names_' + inventory_hostname) }}" } }
    - { name: in a template of a lookup, debug: { msg: "{{ lookup('template', 'reach/names.j2') }}" }, remote_user: t }
    - { name: in a variable that is shown, debug: { var: ansible_ssh_user }, remote_user: t }
    - { name: in what is asserted, assert: { that: [ansible_user == 't', ansible_ssh_user is undefined] }, remote_user: t }
    - { name: in a condition, debug: { msg: "{{ ansible_ssh_user }}" }, remote_user: t, when: ansible_ssh_user == 't' }
    - { name: in a fact, set_fact: { kept: "{{ ansible_ssh_user }}" }, remote_user: t }
    - { name: the fact, debug: { var: kept } }
    - { name: a set fact, set_fact: { ansible_user: made } }
    - { <<: *all, name: with a set fact, remote_user: t }
    - { name: a register, command: echo, register: ansible_ssh_user }
    - { name: after a register, debug: { msg: "{{ ansible_ssh_user.rc }} {{ ansible_user }}" } }

- hosts: h3
  gather_facts: false
  remote_user: "{{ 'play' }}"
  port: 2222
  tasks:
    - *all
    - { name: included, include_tasks: reach/included.yml, vars: { before: "{{ ansible_user }}" } }
    - block:
        - { name: of the block, debug: { msg: "{{ ansible_user }}" } }
      remote_user: block
    - { name: noted, command: echo, notify: handler }
  handlers:
    - { name: handler, debug: { msg: "{{ ansible_user }}" } }
  vars:
    names: [ansible_user, ansible_ssh_user, ansible_connection, ansible_port]
