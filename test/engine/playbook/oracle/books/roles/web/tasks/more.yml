- name: more
  debug: { msg: "more {{ greeting }}" }
  when: greeting is defined
