- hosts: h1:h2
  gather_facts: false
  tasks:
    - command: "true"
      notify: [waited for, left]
    - meta: flush_handlers
    - async_status: { jid: "{{ job.ansible_job_id }}" }
      register: state
      until: state is finished
      retries: 20
      delay: 1
    - debug: { msg: "{{ state.stdout }}" }
  handlers:
    - name: waited for
      shell: sleep 1; echo done
      async: 20
      poll: 1
    - name: left
      shell: echo "{{ inventory_hostname }}"
      async: 20
      poll: 0
      register: job
