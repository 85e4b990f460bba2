layer: group_vars all
deep: { a: 1, b: "{{ layer }}" }
