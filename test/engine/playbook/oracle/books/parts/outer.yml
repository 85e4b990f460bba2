- debug: { msg: "outer {{ depth }}" }
- include_tasks: inner.yml
  vars: { inner: "{{ depth + 10 }}" }
- import_tasks: inner.yml
  vars: { inner: 0 }
