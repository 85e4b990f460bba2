- name: part {{ item }}
  debug: { msg: "part {{ item }} {{ given | default(0) }}" }
