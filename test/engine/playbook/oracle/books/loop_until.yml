- hosts: h1
  gather_facts: false
  tasks:
    - shell: "echo x >> {{ work }}/n; wc -l < {{ work }}/n"
      register: r
      until: r.stdout | int >= 3
      retries: 5
      delay: 0
    - debug: { msg: "{{ r.attempts }} {{ r.stdout }}" }
    - command: "false"
      register: r
      until: r.rc == 0
      retries: 2
      delay: 0
      ignore_errors: true
    - debug: { msg: "{{ r.attempts }} {{ r.failed }}" }
    - command: "echo {{ item }}"
      loop: [a, b]
      register: r
      until: r.stdout != ''
      retries: 1
      delay: 0
    - debug: { msg: "{{ r.results | map(attribute='attempts') | list }}" }
    - command: "false"
      register: r
      until: r is failed
      retries: 1
      delay: 0
      failed_when: false
    - debug: { msg: "{{ r.attempts | default('none') }} {{ r.failed }}" }
