- debug: { msg: "other {{ inc_default }} {{ inc_var }} {{ item | default('no item') }}" }
- command: "true"
  notify: [inc handler, "inc : second"]
