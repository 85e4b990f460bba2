- hosts: all
  vars:
    security_ssh_permit_root_login: prohibit-password
  roles:
    - geerlingguy.security
