- name: inc handler
  debug: { msg: "handled {{ inc_default }} {{ inc_param | default('none') }}" }
- name: second
  debug: { msg: second handled }
