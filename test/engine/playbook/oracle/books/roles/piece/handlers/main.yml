- name: piece handler
  debug: { msg: "piece handled {{ piece_given }}" }
- name: piece last
  debug: { msg: never notified }
