# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      tools_extra_packages:
        description: Further packages from the distribution.
        type: list
        context:
          strict: true
          pattern: '[a-z0-9][a-z0-9+.-]+'
          takes: 'a list of package names, such as [gdb, libfftw3-dev]'
