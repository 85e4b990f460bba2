# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      jupyterhub_title:
        description: The cluster's name on the hub's pages.
        type: str
        default: Cluster-OS
        context: {pattern: '.{1,64}', takes: one line of up to 64 characters}
      jupyterhub_port:
        description: The hub's port on every node, besides 443.
        type: int
        default: 30443
        context: {min: 30000, max: 32767}
      jupyterhub_http:
        description: >-
          Port 80 of every node leads to the hub. Switch it off for a web server of your own; ACME then needs `--dns`.
        type: bool
        default: true
      jupyterhub_names:
        description: Further DNS names for the hub's own certificate. Links have the first, unless `hub_name` is set.
        type: list
        context:
          strict: true
          takes: 'a list such as [hub.example.org]'
          on_change: a new name gets a new authority, which those who installed the old one have to install
      jupyterhub_acme:
        description: The ACME server for the hub's certificate. `cluster-os certificate acme` sets it, and tries it.
        type: dict
        options:
          server: {type: str, required: true, context: {pattern: 'https://\S+', takes: an https URL, strict: true}}
          email: {type: str, context: {pattern: '\S+@\S+', takes: an e-mail address, strict: true}}
          ca: {type: str, context: {strict: true}}
          dns: {type: str, context: {pattern: '[a-z0-9]+', takes: 'a plugin of certbot, such as rfc2136', strict: true}}
          dns_wait: {type: int, context: {unit: seconds, min: 0, max: 1800}}
          request: {type: str, context: {strict: true}}
        context: {strict: true, also: [null]}
      jupyterhub_admins:
        description: >-
          The hub's only admins. They may start and stop everybody's notebooks, and see use and backups. With
          `jupyterhub_domain`, they may also open those notebooks.
        type: list
        context: {takes: 'a list of users, such as [ada]', refers_to: user, strict: true, also: [null]}
      jupyterhub_sizes:
        description: The start form's sizes. The first is preselected.
        type: list
        default:
          - {name: Small, cpus: 1, memory: 1}
          - {name: Medium, cpus: 2, memory: 4}
          - {name: Large, cpus: 4, memory: 16}
          - {name: GPU, cpus: 4, memory: 16, gpus: 1}
        elements: dict
        options:
          name: {type: str, required: true, context: {strict: true, pattern: '.+', takes: one line of text}}
          cpus: {type: float, context: {min: 0.5, max: 1024, pattern: &halves '[0-9]+([.][05]0*)?', takes: 0.5 to 1024 in steps of 0.5}}
          memory: {type: float, context: {unit: GiB, min: 0.5, max: 65536, usual_max: 1000, pattern: *halves, takes: 0.5 to 65536 GiB in steps of 0.5}}
          gpus: {type: int, context: {min: 0, max: 64}}
        context:
          strict: true
          max_items: 20
          takes: 'a list of up to 20 sizes, each with name, cpus, memory in GiB and gpus'
          default_text: 'Small, Medium, Large, GPU'
      jupyterhub_limits:
        description: For all notebooks of one user together. `notebooks` limits their number, which is at most 4.
        type: dict
        options:
          notebooks: {type: float, context: {min: 0}}
          cpus: {type: float, context: {min: 0}}
          memory: {type: float, context: {unit: GiB, min: 0}}
          gpus: {type: float, context: {min: 0}}
        default: {cpus: 8, memory: 32, gpus: 2}
        context: {strict: true}
      jupyterhub_max_hours:
        description: The longest time that a user may ask for.
        type: float
        default: 24
        context: {unit: hours, min: 1}
      jupyterhub_idle_minutes:
        description: An idle notebook stops after this time; 0 for never.
        type: float
        default: 60
        context: {unit: minutes, min: 0}
      jupyterhub_tmp_gib:
        description: A notebook in a pod is stopped when it has written this much outside its home, such as to `/tmp`.
        type: float
        default: 10
        context: {unit: GiB, min: 0.1, max: 100000}
      jupyterhub_vscode:
        description: Offers VS Code, which is the environment `role.vscode`, of about 430 MB on each node.
        type: bool
        default: true
      jupyterhub_vscode_marketplace:
        description: Lets VS Code install extensions from open-vsx.org.
        type: bool
        default: false
      jupyterhub_domain:
        description: A DNS name with a wildcard below it. Each user's notebooks get a subdomain.
        type: str
        context:
          pattern: '([a-z0-9]([a-z0-9-]*[a-z0-9])?[.])+[a-z][a-z0-9-]*'
          takes: 'a DNS name in lowercase, such as hub.example.org'
          on_change: &restart the hub restarts; notebooks keep running, and browsers reconnect
      jupyterhub_oidc:
        description: The site's login. It needs `issuer`, `client_id` and the role's secret `oidc_secret`.
        type: dict
        options:
          issuer: {type: str, required: true, context: {pattern: 'https://.*', takes: an https URL, strict: true}}
          client_id: {type: str, required: true, context: {strict: true}}
          name: {type: str, context: {strict: true}}
          claim: {type: str, context: {strict: true}}
          ca: {type: str, context: {strict: true}}
        context: {strict: true, also: [null], on_change: *restart}
      jupyterhub_oidc_trust_email:
        description: Accepts an address that comes without `email_verified`.
        type: bool
        default: false
        context: {on_change: *restart}
