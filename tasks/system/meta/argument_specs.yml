# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      system_window:
        description: The start of the weekly update.
        type: str
        context:
          pattern: '(([Mm][Oo][Nn]|[Tt][Uu][Ee]|[Ww][Ee][Dd]|[Tt][Hh][Uu]|[Ff][Rr][Ii]|[Ss][Aa][Tt]|[Ss][Uu][Nn])[A-Za-z]* ([01]?[0-9]|2[0-3]):[0-5][0-9])?'
          takes: 'a day and a time in UTC, such as Sun 03:00'
          strict: true
      system_window_hours:
        description: After this time no node starts, and one that still waits for a job goes back into service.
        type: int
        default: 6
        context: {unit: hours, min: 1, max: 72}
      system_accept_outage:
        description: The weekly update acts as with `--force`.
        type: bool
        default: false
      system_chrony:
        description: >-
          `false` leaves the clock alone.
        type: bool
        context: {default_text: 'that of `slurm_chrony`'}
      system_update:
        description: The update that the operator has requested.
        type: raw
        context: {set_by: '`cluster-os upgrade --system`'}
