# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - block:
        - command: "false"
        - debug: { msg: never }
      rescue:
        - debug: { msg: "rescued {{ ansible_failed_task.action }} {{ ansible_failed_result.rc }}" }
      always:
        - debug: { msg: always }
    - debug: { msg: "{{ ansible_failed_task is defined }}" }
    - block:
        - fail: { msg: on one }
          when: inventory_hostname == 'h2'
        - debug: { msg: the others }
      rescue:
        - debug: { msg: "{{ ansible_failed_result.msg }}" }
