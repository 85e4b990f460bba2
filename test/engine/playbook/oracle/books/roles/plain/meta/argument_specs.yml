argument_specs:
  main:
    options:
      plain_given: { type: int }
