- name: passes what fits
  params:
    {
      argument_spec: { port: { type: int, required: true }, names: { type: list, elements: str } },
      provided_arguments: { port: "80", names: [a, b] },
    }
  expect: { status: ok, result: { msg: The arg spec validation passed } }
- name: names what is missing
  params: { argument_spec: { port: { type: int, required: true } } }
  expect:
    {
      status: failed,
      message: "the arguments are not valid:\nport is missing and required",
      result: { argument_errors: [port is missing and required] },
    }
- name: names what is of another type
  params: { argument_spec: { port: { type: int } }, provided_arguments: { port: x } }
  expect: { status: failed, result: { argument_errors: ["port is not of type int: 'x'"] } }
- name: names what is none of the choices
  params: { argument_spec: { m: { choices: [a, b] } }, provided_arguments: { m: c } }
  expect: { status: failed, result: { argument_errors: ["m is one of a, b, not c"] } }
- name: names an argument that it does not know, with the nearest
  params: { argument_spec: { port: {} }, provided_arguments: { prt: 1 } }
  expect:
    { status: failed, result: { argument_errors: ["prt is not known (did you mean port?)"] } }
- name: looks into dicts and lists
  params:
    {
      argument_spec:
        {
          all:
            {
              type: list,
              elements: dict,
              options: { depth: { type: int, required: true }, live: { type: bool } },
            },
        },
      provided_arguments: { all: [{ depth: 1 }, { live: maybe }] },
    }
  expect:
    {
      status: failed,
      result:
        {
          argument_errors:
            ["all[1].depth is missing and required", "all[1].live is not of type bool: 'maybe'"],
        },
    }
