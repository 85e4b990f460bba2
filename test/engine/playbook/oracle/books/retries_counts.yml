- hosts: all
  gather_facts: false
  run_once: true
  tasks:
    - name: retries without until
      shell: echo try >> {{ work }}/plain; test $(wc -l < {{ work }}/plain) -ge 3
      retries: 4
      delay: 0
    - name: no retries
      shell: echo try >> {{ work }}/zero
      until: false
      retries: 0
    - name: failed_when sees attempts
      command: "true"
      register: seen
      failed_when: seen.attempts < 2
      retries: 3
      delay: 0
    - name: break_when
      debug: { msg: "{{ item }}" }
      loop: [1, 2, 3]
      loop_control: { break_when: item == 2 }
