- debug: { msg: "main {{ inc_default }} {{ inc_var }} {{ inc_param | default('none') }} {{ role_name }}" }
- command: "true"
  notify: inc handler
