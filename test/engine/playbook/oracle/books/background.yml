- hosts: all
  gather_facts: false
  tasks:
    - command: echo hello
      async: 10
      poll: 1
      register: r
    - debug: { msg: "{{ r.stdout }} {{ r.rc }} {{ r.changed }} {{ r.finished }}" }
    - shell: echo out; exit 3
      async: 10
      poll: 1
      register: r
      ignore_errors: true
    - debug: { msg: "{{ r.stdout }} {{ r.rc }} {{ r.failed }}" }
    - command: echo later
      async: 10
      poll: 0
      register: job
    - debug: { msg: "{{ job.changed }} {{ job.started }} {{ job.finished }}" }
    - async_status: { jid: "{{ job.ansible_job_id }}" }
      register: st
      until: st.finished
      retries: 20
      delay: 1
    - debug: { msg: "{{ st.stdout }} {{ st.finished }} {{ st.changed }}" }
    - async_status: { jid: "{{ job.ansible_job_id }}", mode: cleanup }
      register: st
    - debug: { msg: "{{ st.changed }}" }
    - async_status: { jid: "j999.1" }
      register: st
      ignore_errors: true
    - debug: { msg: "{{ st.failed }} {{ st.finished }}" }
    - command: "true"
      async: 0
      register: r
    - debug: { msg: "{{ r.changed }}" }
