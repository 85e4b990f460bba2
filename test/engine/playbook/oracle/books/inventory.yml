all:
  vars: { where: all, ansible_connection: local, ansible_machine: from the inventory }
  children:
    web:
      hosts: { h1, h2: { where: host h2 } }
      vars: { where: group web }
    db:
      hosts: { h3 }
    empty: {}
