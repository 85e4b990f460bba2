# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      environments_user_count:
        description: How many environments of their own a user may have; 0 allows none.
        type: int
        default: 5
        context: {min: 0}
      environments_user_gib:
        description: The size of a user's compressed images together, of both versions.
        type: float
        default: 20
        context: {unit: GiB, min: 0}
      environments_user_limits:
        description: >-
          Other limits by user, such as `{alice: {count: 10, gib: 60}}`.
        type: dict
        context:
          keys_refer_to: user
          values:
            type: dict
            options:
              count: {type: int, context: {min: 0}}
              gib: {type: float, context: {unit: GiB, min: 0}}
            context: {strict: true}
          strict: true
      environments_replaced_days:
        description: How long a version of the operator's stays mounted for queued jobs, after two newer ones have replaced it.
        type: float
        default: 7
        context: {unit: days, min: 0}
      environments_user_build_memory:
        description: The memory of a user's environment build.
        type: str
        context:
          pattern: 'unlimited|[1-9][0-9]?%|[1-9][0-9]{2,6}M|[1-9][0-9]{0,4}G'
          suffixes: [M, G]
          takes: 'a share such as 50%, a size such as 8G (at least 100M), or unlimited'
          default_text: '`50%` with `user_limits`, else `unlimited`'
      environments_user_build_processes:
        description: The processes and threads of a user's build.
        type: int
        context: {min: 10, max: 999999, also: [unlimited], default_text: '4096 with `user_limits`, else `unlimited`'}
      environments_user_build_cpu_weight:
        description: The share of busy CPUs for a user's build, where a service has 100.
        type: int
        context: {min: 1, max: 100, also: [unlimited], default_text: '20 with `user_limits`, else `unlimited`'}
      environments_build_variables:
        description: Environment variables of a build, such as a proxy or a mirror. Every member can read them.
        type: dict
        context: {strict: true, also: [null]}
      environments:
        description: The versions of each environment and data set.
        type: raw
        context: {set_by: '`cluster-os env`', guarded: true}
      environments_removed:
        description: Users' environments that the operator has removed.
        type: raw
        context: {set_by: '`cluster-os env`'}
      environments_removed_from_stick:
        description: Environments of the installer stick that the operator has removed.
        type: raw
        context: {set_by: '`cluster-os env`'}
