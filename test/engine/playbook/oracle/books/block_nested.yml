# args: -f 5
# args: -f 1
# args: -l h1:h3
- hosts: all
  gather_facts: false
  tasks:
    - block:
        - block:
            - fail: { msg: inner }
          rescue:
            - debug: { msg: inner rescue }
            - fail: { msg: again }
          always:
            - debug: { msg: inner always }
        - debug: { msg: never }
      rescue:
        - debug: { msg: "outer rescue {{ ansible_failed_result.msg }}" }
      always:
        - debug: { msg: outer always }
    - block:
        - block:
            - block:
                - debug: { msg: deep }
                  when: inventory_hostname == 'h1'
