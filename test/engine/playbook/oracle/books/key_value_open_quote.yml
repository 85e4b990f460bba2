# A quote that is not closed is refused.
- hosts: h1
  gather_facts: false
  tasks:
    - shell: echo it's
