- command: "true"
  notify: early steps
- include_role: { name: early_inner }
- meta: end_role
- fail: { msg: the role has ended }
