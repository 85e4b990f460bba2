# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - getent: { database: passwd, key: root }
    - debug: { msg: "{{ ansible_facts.getent_passwd.root[5] }} {{ getent_passwd.root[1] }}" }
    - getent: { database: passwd, key: nosuchuser }
      ignore_errors: true
    - getent: { database: passwd, key: nosuchuser, fail_key: false }
    - package_facts: { manager: auto }
    - debug: { msg: "{{ 'bash' in ansible_facts.packages }} {{ ansible_facts.packages.bash[0].name }}" }
    - wait_for: { path: "{{ work }}", timeout: 2 }
    - wait_for: { path: "{{ work }}/nosuch", timeout: 1 }
      ignore_errors: true
