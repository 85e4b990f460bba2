# The tasks are found, although vars has a file of an earlier name.
- hosts: h1
  gather_facts: false
  roles: [by_system]
