# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      system_timezone:
        description: The nodes' time zone. Without it, each keeps its own.
        type: str
        context:
          pattern: '(UTC|[A-Z][A-Za-z]+(/[A-Za-z0-9_+-]+)+)?'
          refers_to: time_zone
          takes: 'a name such as Europe/Berlin'
          strict: true
      system_window:
        description: The start of the weekly update, in the nodes' time zone.
        type: str
        default: Sun 03:00
        context:
          format: weekly_time
          parsed: true
          also: ['off', false, '']
          takes: 'off, or a day and a time such as Sun 03:00'
          strict: true
      system_window_hours:
        description: For this long, a node with jobs takes no new ones, so that it can update. Later, only idle nodes update.
        type: int
        default: 6
        context: {unit: hours, min: 1, max: 72}
      system_accept_outage:
        description: The weekly update also reboots a node that the services cannot do without, when no job runs in the cluster.
        type: bool
        default: false
      system_chrony:
        description: >-
          `false` leaves the clock alone.
        type: bool
        context: {default_text: 'that of `slurm_chrony`'}
      system_time_servers:
        description: The site's NTP servers, beside the distribution's and those that DHCP names.
        type: list
        elements: str
        context: {max_items: 16, pattern: '[A-Za-z0-9][A-Za-z0-9.:-]{0,252}', takes: a list of names or addresses}
      system_dns_servers:
        description: DNS servers in place of those that DHCP names, on nodes with systemd-resolved.
        type: list
        elements: str
        context: {max_items: 16, pattern: '([0-9]{1,3}\.){3}[0-9]{1,3}|[0-9A-Fa-f]{0,4}(:[0-9A-Fa-f]{0,4}){2,7}', takes: a list of addresses}
      system_proxy:
        description: The site's HTTP proxy. Every user can read it.
        type: str
        context:
          pattern: '(http://[A-Za-z0-9][A-Za-z0-9.-]{0,252}:[0-9]{1,5}/?)?'
          takes: 'http://HOST:PORT, without a password'
      system_no_proxy:
        description: Hosts, domains and networks that are reached without the proxy, beside the cluster's own.
        type: list
        elements: str
        context: {max_items: 200, pattern: '[A-Za-z0-9.][A-Za-z0-9.:/-]{0,252}', takes: 'a list such as [mirror.example.edu, .example.edu, 192.168.0.0/16]'}
      system_authorities:
        description: The site's certificate authorities, which every node then trusts.
        type: str
        context:
          pattern: '\s*(-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----\s*){0,20}'
          takes: up to 20 certificates as PEM text, and no key
      system_update:
        description: The update that the operator has requested.
        type: raw
        context: {set_by: '`cluster-os upgrade --system`'}
