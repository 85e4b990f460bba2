- hosts: h1
  gather_facts: false
  tasks:
    - command: sleep 0.2
      async: 60
      poll: 1
      register: job
    - debug: {msg: "{{ job.start < job.end }} {{ job.delta > '0:00:00.1' }}"}
    - ping: {data: crash}
      ignore_errors: true
    - name: a required argument of any type may be null
      validate_argument_spec:
        argument_spec: {anything: {type: raw, required: true}}
        provided_arguments: {anything: null}
    - name: a required number may not
      validate_argument_spec:
        argument_spec: {count: {type: int, required: true}}
        provided_arguments: {count: null}
      ignore_errors: true
    - file: {src: missing, dest: "{{ work }}/gone.fact", state: link, force: true, follow: false}
    - setup: {fact_path: "{{ work }}", filter: ansible_local}
    - debug: {msg: "{{ ansible_local.gone is string }}"}
