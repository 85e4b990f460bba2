# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      slurm_mpi_network:
        description: >-
          Any value but `mesh` sends the data of MPI, UCX, libfabric, gloo and NCCL outside the mesh: faster, but
          **not encrypted**. With `lan`, all but Open MPI take the node's first interface.
        type: str
        default: mesh
        context:
          pattern: 'mesh|lan|[0-9.]{7,15}/[0-9]{1,2}'
          takes: 'mesh, lan, or a network such as 192.168.1.0/24'
      slurm_memory_per_cpu:
        description: The memory for each CPU of a job that asks for none.
        type: raw
        default: 512
        context:
          unit: MiB
          usual_min: 100
          pattern: '[0-9]+[kK]?|unlimited|UNLIMITED|infinite|INFINITE'
          takes: 'a whole number of MiB, or a size such as 2G'
      slurm_reserved_mb:
        description: The memory of each node that neither jobs nor pods get.
        type: float
        context: {unit: MiB, usual_min: 100, default_text: 'the parts of the system and of logins; without `memory_budget` 5 %, at least 256'}
      slurm_max_nodes:
        description: The most nodes that can register.
        type: raw
        default: 1024
        context: {pattern: '[0-9]+[kK]?|unlimited|UNLIMITED|infinite|INFINITE', takes: a whole number}
      slurm_user_jobs:
        description: A user's jobs that wait, run, or ended in the last five minutes. Each task of an array counts.
        type: int
        context:
          min: 1
          max: 99999999
          also: [unlimited]
          default_text: 'half of `MaxJobCount` (5000) with `user_limits`, else `unlimited`'
      slurm_settings:
        description: >-
          More lines for `slurm.conf`, such as `{MaxJobCount: 30000}`. They override the role's.
        type: dict
      slurm_try_settings:
        description: >-
          A change of `slurm_settings` is first tried in a controller of its own. With `false`, only SLURM's parser reads it.
        type: bool
        default: true
      slurm_tmp_disk:
        description: >-
          A local folder, such as `/scratch`. Jobs get their `$TMPDIR` in its `job-tmp`, which is emptied at boot.
        type: str
        default: /var/lib/slurm
        context:
          pattern: '(?!/shared\b)(/[A-Za-z0-9_][A-Za-z0-9_.-]*)+'
          takes: 'an absolute path outside /shared, without spaces or a last slash'
      slurm_private_tmp:
        description: >-
          Each job has its own `/tmp`, `/var/tmp` and `/dev/shm`, which end with it. A node takes a change once it is idle.
        type: bool
        default: true
      slurm_salloc_shell:
        description: '`salloc` without a command opens its shell on the first reserved node, not where it was typed.'
        type: bool
        default: true
      slurm_stop_filling_jobs:
        description: Stops a job that is about to fill `/shared` or its node's scratch space.
        type: bool
        default: true
      slurm_compute_group:
        description: On nodes of this group, SSH admits only users who have a job there.
        type: str
        context: {pattern: '\S+', refers_to: inventory_group, takes: the name of a group}
      slurm_sleep_after:
        description: A node that is idle for this time powers off.
        type: str
        default: 'off'
        context:
          units: &seconds {s: 1, m: 60, h: 3600}
          min: 1
          max: 36000000
          also: ['off', false, 0, '']
          takes: 'off, or one number with a unit, such as 30m'
      slurm_wake_timeout:
        description: The time that a node has to wake and catch up.
        type: str
        default: 10m
        context: {units: *seconds, min: 10, max: 3600, takes: a time from 10s to 1h}
      slurm_timetable:
        description: >-
          Weekly `hours` in which the group `nodes` is kept for a `course`, or without one is closed to jobs.
        type: list
        elements: dict
        options:
          nodes: {type: str, required: true, context: {strict: true, refers_to: node_group, pattern: '\w{1,64}', takes: the name of a group of nodes}}
          course: {type: str, context: {strict: true, refers_to: user_group, pattern: '[a-z_][a-z0-9._-]{0,31}', takes: the name of a group of users}}
          hours:
            type: str
            required: true
            context:
              strict: true
              format: weekly_hours
              parsed: true
              takes: 'days and hours, such as Tue 10:00-12:00 or "Mon-Wed,Fri 8:00-18:00"'
        context:
          strict: true
          max_items: 100
          takes: 'a list of up to 100 entries, such as [{nodes: room, course: physics, hours: Tue 10:00-12:00}]'
      slurm_chrony:
        description: Nodes follow the leader's clock; `false` leaves the clock alone.
        type: bool
        default: true
        context: {read_by: [system]}
      slurm_mail_relay:
        description: The SMTP server for job mail. The port is 25, or 587 with a login; 465 uses TLS from the start.
        type: str
        context: {pattern: '([A-Za-z0-9][A-Za-z0-9.-]{0,252}(:[0-9]{1,5})?)?', takes: 'HOST or HOST:PORT'}
      slurm_mail_from:
        description: The sender's address; required with a relay.
        type: str
        context: {pattern: '([A-Za-z0-9._+-]+@[A-Za-z0-9.-]+)?', takes: a mail address}
      slurm_mail_domain:
        description: Added to a recipient without one, so that mail goes to `USER@DOMAIN` by default.
        type: str
        context: {pattern: '[A-Za-z0-9.-]{0,253}', takes: a domain such as example.org}
      slurm_mail_user:
        description: >-
          The login, if the relay needs one. Its password is the role's secret `mail_password`, and is sent only over
          TLS with a valid certificate.
        type: str
        context: {pattern: '.*', takes: one line of text}
      slurm_controller_address:
        description: Where nodes reach the controller.
        type: str
        context: {set_by: the inventory, default_text: 'its `ansible_host`'}
      slurm_partitions:
        description: Inventory groups that become partitions.
        type: list
        context: {set_by: the inventory}
      slurm_mail_password:
        description: The password of `slurm_mail_user`; keep it in a vault.
        type: str
        context: {set_by: the inventory}
      slurm_munge_key:
        description: At least 32 characters; keep it in a vault.
        type: str
        context: {set_by: the inventory, default_text: 'from the controller''s own key'}
