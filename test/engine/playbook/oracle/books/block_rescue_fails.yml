# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - block:
        - fail: { msg: first }
      rescue:
        - debug: { msg: "{{ ansible_failed_result.msg }}" }
        - fail: { msg: second }
      always:
        - debug: { msg: always }
    - debug: { msg: never }
