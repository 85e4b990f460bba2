# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      apps_group:
        description: The users of this group get kubectl and helm.
        type: str
        context: {pattern: '([a-z_][a-z0-9_.-]*)?', refers_to: user_group, takes: the name of a group of users}
      apps_quota:
        description: >-
          Changes keys of each user's quota, such as `{pods: 50}`.
        type: dict
      apps_deleted_volume_days:
        description: How long the files of a deleted volume are kept. It also applies to those that are deleted already.
        type: float
        default: 7
        context: {unit: days, min: 0}
