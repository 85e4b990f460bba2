# The settings that several roles share: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      user_limits:
        description: Switches on the default limits of each user's jobs, logins and builds.
        type: bool
        default: true
        context:
          read_by: [users, slurm, environments]
      memory_budget:
        description: Divides each node's memory between the system, jobs, pods and logins, so that the parts add up.
        type: bool
        default: true
        context:
          read_by: [users, slurm, kubernetes]
      memory_for_logins:
        description: With `memory_budget`, the part of all logins together on a node that also runs jobs or pods.
        type: float
        context: {unit: MiB, min: 256, read_by: [users, slurm, kubernetes], default_text: 'by the node''s size'}
      kubernetes_share:
        description: >-
          A fixed part of the cores and memory for Kubernetes on a node that also runs SLURM; at least one core and 1.5 GiB.
        type: float
        context:
          unit: percent
          min: 1
          max: 90
          read_by: [users, slurm, kubernetes]
          default_text: 'it follows demand; 25 with the role apps, or without jupyterhub'
      hub_name:
        description: >-
          The cluster's name in links, in its certificate and for the site's login. The cluster answers for a name in
          `.local` itself; any other needs the site's DNS.
        type: str
        context:
          pattern: '((?=.{1,253}$)([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?[.])+[a-z][a-z0-9-]{0,62})?'
          takes: a name in lowercase, such as physics.local or hub.example.edu
          on_change: a new name gets a new authority, which those who installed the old one have to install
          read_by: [address, jupyterhub]
      lan_address:
        description: >-
          A free address of the nodes' network, outside the DHCP range, which the role `address` keeps on a live node.
        type: str
        context:
          pattern: '(((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])([.](?!$)|$)){4})?'
          takes: an IPv4 address such as 192.168.1.240
          read_by: [address, apps, jupyterhub]
      lan_name:
        description: A further name that the cluster answers for by mDNS. Links have it unless `hub_name` is set.
        type: str
        context:
          pattern: '([a-z0-9][a-z0-9-]{0,62}[.]local)?'
          takes: a name such as physics.local
          read_by: [address, jupyterhub]
