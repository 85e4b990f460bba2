- command: id -un
  register: who
  changed_when: false
- debug: { msg: "{{ who.stdout }}" }
