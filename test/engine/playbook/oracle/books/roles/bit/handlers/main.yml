- name: bit handler
  debug: { msg: "bit handled {{ bit_given }}" }
- name: bit last
  debug: { msg: never notified }
