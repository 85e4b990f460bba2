- debug: { msg: "bit {{ bit_given }} {{ v | default('-') }}" }
- command: "true"
  notify: bit handler
  when: inventory_hostname != 'h2'
