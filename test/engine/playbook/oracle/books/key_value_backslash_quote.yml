# A quote behind two backslashes closes none.
- hosts: h1
  gather_facts: false
  tasks:
    - shell: 'echo "a\\"'
