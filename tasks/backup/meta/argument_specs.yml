# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      backup_hours:
        description: The hours of the day, in the nodes' time zone.
        type: list
        default: [2]
        elements: int
        context: {min: 0, max: 23, min_items: 1, takes: 'hours from 0 to 23, such as [2, 14]'}
      backup_keep:
        description: How many days, weeks, months and years keep their last backup. All of the last two days stay.
        type: dict
        default: {daily: 14, weekly: 8, monthly: 12, yearly: 0}
        options:
          daily: {type: int, context: {min: 0, strict: true}}
          weekly: {type: int, context: {min: 0, strict: true}}
          monthly: {type: int, context: {min: 0, strict: true}}
          yearly: {type: int, context: {min: 0, strict: true}}
        context: {strict: true}
      backup_versions_share:
        description: How much of one node's disk the hourly versions may take, in percent. 0 deletes them, and keeps none.
        type: int
        default: 25
        context: {min: 0, max: 75, strict: true}
      backup_target:
        description: Where the backups go.
        type: raw
        context: {set_by: '`cluster-os backup setup`', guarded: true}
