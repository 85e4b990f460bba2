# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      live_until:
        description: All PCs restart at this time, in the nodes' time zone. Without a date, it is the next such time.
        type: str
        context:
          pattern: 'none|(2[0-9]{3}-[01][0-9]-[0-3][0-9] )?([01]?[0-9]|2[0-3]):[0-5][0-9]'
          takes: "a time such as '18:00' or '2027-01-31 18:00' in quotes, or none"
          strict: true
          default_text: "that of the stick"
      live_closing_minutes:
        description: Jobs end this long before the restart, and the last backups are made.
        type: int
        default: 10
        context: {unit: minutes, min: 1, max: 240}
