# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      nvidia_packages:
        description: The driver's packages. Debian 13's 550 is too old for the RTX 50 series.
        type: list
        context: {default_text: 'Debian''s default driver, or Ubuntu''s 580'}
      nvidia_mirror:
        description: >-
          Debian's archive, of which the role adds the sections `contrib`, `non-free` and `non-free-firmware`.
        type: str
        default: 'http://deb.debian.org/debian'
        context: {pattern: '.+:.+', takes: a URL}
