# args: -f 5
# args: -l h1
- hosts: h1:h2
  gather_facts: false
  roles:
    - { name: dep }
    - { name: dep, dep_default: another }
    - { role: plain, name: ignored, when: inventory_hostname == 'h1' }
