- include_role: { name: dep }
  vars: { dep_default: nested }
