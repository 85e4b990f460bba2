- name: base
  debug: { msg: "base for {{ origin }}" }
