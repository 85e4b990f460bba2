argument_specs:
  main:
    short_description: what it takes
    options:
      port: { type: int, required: true }
      names: { type: list, elements: str, default: [] }
      mode: { type: str, choices: [fast, slow] }
      nested:
        type: dict
        options:
          depth: { type: int, required: true }
  other:
    options:
      word: { required: true }
