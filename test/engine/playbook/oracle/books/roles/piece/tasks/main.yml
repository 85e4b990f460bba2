- debug: { msg: "piece {{ piece_given }} {{ v | default('-') }}" }
- command: "true"
  notify: piece handler
  when: inventory_hostname != 'h2'
