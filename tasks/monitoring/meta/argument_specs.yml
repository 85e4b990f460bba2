# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      monitoring_mail_to:
        description: The recipients of alerts. They need `monitoring_mail_from` and `monitoring_mail_relay`.
        type: list
        elements: str
        context: {pattern: '[A-Za-z0-9._+-]+@[A-Za-z0-9.-]+', takes: a list of mail addresses}
      monitoring_mail_from:
        description: The sender's address.
        type: str
        context: {pattern: '([A-Za-z0-9._+-]+@[A-Za-z0-9.-]+)?', takes: a mail address}
      monitoring_mail_relay:
        description: The SMTP server.
        type: str
        context: {pattern: '([A-Za-z0-9.-]+(:[0-9]{1,5})?)?', takes: 'HOST or HOST:PORT'}
      monitoring_mail_user:
        description: The login at the relay. Its password is the role's sealed secret `mail_password`.
        type: str
        context: {pattern: '.*', takes: one line of text}
      monitoring_mail_tls:
        description: >-
          `false` allows a relay without STARTTLS.
        type: bool
        default: true
      monitoring_webhook:
        description: >-
          Gets Alertmanager's JSON by POST. For a URL with a token, use the sealed secret `webhook`, which replaces
          it.
        type: str
        context: {pattern: '(https?://[!-~]+)?', takes: an http or https URL}
      monitoring_alert_after:
        description: How long an alert is pending before it is sent. Noticing the cause takes about a minute more.
        type: str
        default: 2m
        context: {pattern: '[0-9]{1,4}[smh]', suffixes: [s, m, h], takes: a time such as 2m}
      monitoring_replace_after:
        description: How long a server may be down before another node replaces it.
        type: int
        default: 600
        context: {unit: seconds, min: 10}
