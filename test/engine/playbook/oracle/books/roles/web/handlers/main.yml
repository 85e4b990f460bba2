- name: told
  debug: { msg: "told {{ colour }}" }
- name: second
  listen: topic
  command: echo second
- name: never
  debug: { msg: never }
