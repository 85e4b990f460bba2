- hosts: h1:h2
  gather_facts: false
  tasks:
    - command: "true"
      notify: [counting, giving up, judged]
  handlers:
    - name: counting
      shell: "echo x >> {{ work }}/{{ inventory_hostname }}; wc -l < {{ work }}/{{ inventory_hostname }}"
      register: count
      until: count.stdout | int == 3
      retries: 5
      delay: 0
    - name: giving up
      command: "false"
      register: r
      until: r is succeeded
      retries: 2
      delay: 0
      ignore_errors: true
    - name: judged
      command: echo odd
      register: r
      failed_when: r.stdout == 'even' or inventory_hostname == 'h2'
      changed_when: r.stdout == 'odd'
  post_tasks:
    - debug: { msg: "{{ count.attempts }}" }
