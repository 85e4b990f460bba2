# A role that is mentioned again is the same one, with the keywords of the first mention, unless
# parameters, variables, tags or conditions differ.
# args: -f 5
# args: -t b
# args: --skip-tags a
- hosts: all
  gather_facts: false
  roles:
    - { role: plain, ignore_errors: true }
    - { role: plain, become: false }
    - { role: failing, ignore_errors: true }
    - { role: failing }
    - { role: plain, tags: a }
    - { role: plain, tags: b, throttle: 1 }
    - { role: plain, when: inventory_hostname == 'h1', become: false }
    - { role: plain, when: inventory_hostname == 'h1', throttle: 1 }
    - { role: plain, vars: { plain_default: given } }
    - { role: plain, plain_default: given }
