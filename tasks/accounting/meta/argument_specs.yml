# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      accounting_default_time:
        description: The time limit of a job that names none; less where the user's maximum is less.
        type: str
        default: 1d
        context: &time
          units: {m: 1, h: 60, d: 1440}
          min: 1
          max: 525600
          also: [unlimited]
          takes: 'a time from 1m to 365d, such as 30m, 12h or 7d, or unlimited'
      accounting_max_time:
        description: The longest time limit.
        type: str
        default: 7d
        context: *time
      accounting_limits:
        description: The most that each user has in use at once.
        type: dict
        options: &counts
          jobs: {type: int, context: {min: 0, max: 1000000, also: [unlimited]}}
          cpus: {type: int, context: {min: 0, max: 1000000, also: [unlimited]}}
          gpus: {type: int, context: {min: 0, max: 1000000, also: [unlimited]}}
        context: {strict: true, also: [null]}
      accounting_user_limits:
        description: >-
          By user: `jobs`, `cpus`, `gpus`, `time` and `share`. A key replaces the general one.
        type: dict
        context:
          keys_refer_to: user
          values: &limits
            type: dict
            options:
              <<: *counts
              time: {type: str, context: *time}
              share: {type: int, context: {min: 1, max: 1000000}}
            context: {strict: true, also: [null]}
          strict: true
          also: [null]
      accounting_group_limits:
        description: >-
          The same by group, for the jobs in its account. `jobs`, `cpus` and `gpus` count its members together.
        type: dict
        context: {values: *limits, keys_refer_to: user_group, strict: true, also: [null]}
      accounting_local_users:
        description: Accounts outside the configuration that may submit jobs.
        type: list
        elements: str
        context:
          strict: true
          pattern: '[a-z_][a-z0-9_.-]{0,31}'
          takes: 'a list of lowercase user names, such as [ada]'
      accounting_keep_months:
        description: How long jobs stay in the history, besides the current month.
        type: int
        default: 12
        context: {unit: months, min: 1, max: 240}
      accounting_keep_step_days:
        description: How long the steps of jobs stay. They hold the CPU and memory use that `seff` shows.
        type: int
        context: {unit: days, min: 1, max: 7500, default_text: as long as the jobs}
