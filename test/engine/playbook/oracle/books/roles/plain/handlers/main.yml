- name: plain handler
  debug: { msg: "handled by main" }
