- command: "true"
  notify: plain handler
