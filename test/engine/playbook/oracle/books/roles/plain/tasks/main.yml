- command: echo plain
  register: plain
- debug: { msg: "plain {{ plain_default }} {{ plain_var }} {{ plain_given | default('not given') }}" }
