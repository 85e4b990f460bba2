- command: id -un
  register: r
- debug: { msg: "{{ r.stdout }}" }
- command: id -un
  become: false
  register: r
- debug: { msg: "{{ r.stdout }}" }
