# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      shared_homes:
        description: >-
          `false` keeps the users' homes on each node.
        type: bool
        default: true
        context: {read_by: [users, jupyterhub]}
      shared_folder_leases:
        description: >-
          `false` stops the nodes from caching folders for a quarter of a second. Small files are then slower.
        type: bool
        default: true
      shared_brick_folder:
        description: Where a server puts its copy, outside `/shared`. Existing copies stay where they are.
        type: str
        context:
          pattern: '(/[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}){1,8}'
          takes: an absolute path without spaces or a last slash
          strict: true
          default_text: '`/srv/cluster-os-shared`'
      shared_replace_after:
        description: How long a server may be down before it is replaced.
        type: str
        default: 30m
        context: {units: {s: 1, m: 60, h: 3600}, takes: a time such as 30m, strict: true}
      shared_reserve:
        description: What each server's disk keeps free for the system.
        type: str
        default: 12%
        context:
          pattern: '[1-9][0-9]?%|[1-9][0-9]{0,5}[MGT]B'
          suffixes: [MB, GB, TB]
          takes: 'a share such as 12%, or a size such as 20GB'
          strict: true
      shared_home_limit:
        description: The soft limit of a home. A larger one is reported, to its user too.
        type: str
        default: 50GB
        context:
          pattern: 'none|[1-9][0-9]{0,5}[MGT]B'
          suffixes: [MB, GB, TB]
          takes: 'a size such as 50GB, or none'
          strict: true
      shared_accept_loss:
        description: The word from `status` that gives up a revoked server's only copy.
        type: str
      shared_abandon:
        description: Volumes that the cluster gives up.
        type: list
        elements: str
        context: {pattern: '[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}', takes: a list of volume ids}
      shared_nfs:
        description: An NFS export to mount instead of GlusterFS.
        type: str
        context:
          pattern: '(([A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9a-fA-F:]+\]):/[A-Za-z0-9_./@+-]*)?'
          takes: 'HOST:/PATH'
      shared_nfs_options:
        description: The mount options of that export.
        type: str
        default: 'hard,nosuid,nodev'
        context: {pattern: '[a-z_][A-Za-z0-9_=.,:-]*', takes: mount options with commas and no spaces, strict: true}
