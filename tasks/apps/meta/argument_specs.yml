# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      apps_group:
        description: The users of this group get kubectl and helm.
        type: str
        context: {pattern: '([a-z_][a-z0-9_.-]*)?', takes: the name of a group of users}
      apps_quota:
        description: >-
          Changes keys of each user's quota, such as `{pods: 50}`.
        type: dict
