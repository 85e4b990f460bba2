- hosts: all
  gather_facts: false
  serial: "{{ omit }}"
  max_fail_percentage: "{{ omit }}"
  order: "{{ 'reverse_' ~ 'sorted' }}"
  tasks:
    - command: echo "{{ inventory_hostname }}"
      delegate_to: "{{ elsewhere | default(omit) }}"
      become: "{{ omit }}"
      become_user: "{{ omit }}"
      check_mode: "{{ omit }}"
      connection: "{{ omit }}"
      no_log: "{{ omit }}"
      timeout: "{{ omit }}"
      async: "{{ omit }}"
      retries: "{{ omit }}"
    - name: omit inherits
      block:
        - fail: { msg: ignored }
          ignore_errors: "{{ omit }}"
      ignore_errors: true
    - fail: { msg: not ignored }
      ignore_errors: "{{ omit }}"
      when: inventory_hostname == 'h3'
