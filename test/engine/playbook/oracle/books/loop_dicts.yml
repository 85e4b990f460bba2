# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  vars: { d: { one: 1, two: { deep: [x, y] } }, l: [[1, 2], [3]] }
  tasks:
    - debug: { msg: "{{ item.key }} {{ item.value }}" }
      loop: "{{ d | dict2items }}"
    - debug: { msg: "{{ item }}" }
      loop: "{{ l | flatten }}"
    - debug: { msg: "{{ item.0 }} {{ item.1 }}" }
      loop: "{{ [1, 2] | product(['a', 'b']) | list }}"
    - debug: { msg: "{{ item.0 }}-{{ item.1 }}" }
      loop: "{{ [1, 2] | zip(['a', 'b']) | list }}"
    - debug: { msg: "{{ item }}" }
      loop: "{{ query('subelements', [{'n': 'a', 'k': [1, 2]}], 'k') }}"
    - debug: { msg: "{{ item }}" }
      loop: "{{ d.keys() | list }}"
